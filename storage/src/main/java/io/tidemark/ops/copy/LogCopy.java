package io.tidemark.ops.copy;

import io.tidemark.layout.AclItem;
import io.tidemark.layout.GroupItem;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.layout.ProducerIdBlock;
import io.tidemark.layout.QuotaItem;
import io.tidemark.layout.SchemaItem;
import io.tidemark.layout.StoreLayout;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.layout.UnfinishedCopy.Phase;
import io.tidemark.layout.UserItem;
import io.tidemark.ops.audit.AuditReport;
import io.tidemark.ops.audit.AuditScope;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.migration.LayoutRaisingItemStore;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.store.Fingerprint;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult.ItemWithKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.retry.RetryingItemStore;
import io.tidemark.sweep.BucketOwnership;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/**
 * Copies a log that does not change into an unused one. All stores hold the same items and objects, so each answer stays the same.
 *
 * <p>The process can stop anywhere, and the target's functions run meanwhile. So no client may see a partition before it is whole,
 * and nobody may clean up. The steps:
 *
 * <ol>
 *   <li>Hash the source's items, and mark the target with that hash. Remove its items that the source does not have.
 *   <li>Copy the objects, and then all items but the topics, which wait in purge entries. A second run skips what is there.
 *   <li>Hash the source again. If that differs, the items may not fit together, and the copy fails. It also fails if the target
 *       has lost an item.
 *   <li>Write the topics, audit the target, check that each topic has arrived, and remove the mark.
 * </ol>
 *
 * <p>One instance for each run.
 */
public final class LogCopy {
    /** A deep audit holds records in memory, so it takes only one. */
    private static final int PARTITIONS_AUDITED_AT_ONCE = 4;

    private final Stores to;
    private final BucketOwnership sourceBucket;
    private final LogItems source;
    private final CopyMark mark;
    private final LogItems target;
    private final ObjectStore targetBucket;
    private final ObjectCopier objects;
    private final RuntimeEnvironment environment;
    private final Listener listener;
    private final int maxKeys;

    /** @param bucket the name of the bucket; empty for a directory */
    public record Stores(ObjectStore objects, ItemStore items, String bucket) {}

    /** Is told how far the copy has come. */
    public interface Listener {
        /** Returns what several threads call with each amount that is done. The total is 0 if it is unknown. */
        LongConsumer begin(String step, long total);
    }

    /** The arguments of a command that starts what has arrived paused or disabled. */
    public record NextCommand(List<String> words, boolean isPausedInSource) {}

    public record Summary(
            int topics, long items, long objects, long bytes, List<NextCommand> nextCommands, AuditReport audit) {}

    /**
     * What one reading of the source has found.
     *
     * @param ends the high watermark of each partition, by the key of its head
     */
    private record Survey(
            List<ItemWithKey> topicItems, List<Topic> topics, Fingerprint fingerprint, Map<ItemKey, Long> ends) {
        Map<TopicId, Integer> partitions() {
            return topics.stream().collect(Collectors.toMap(Topic::id, Topic::partitionCount));
        }

        List<ItemWithKey> purgeEntries() {
            return topicItems.stream()
                    .filter(entry ->
                            !TopicItem.decode(entry.key(), entry.item()).topic().deleting())
                    .map(entry -> UnfinishedCopy.waiting(Arrival.of(entry)))
                    .toList();
        }
    }

    public LogCopy(Stores from, Stores to, RuntimeEnvironment environment, Listener listener) {
        this(from, to, environment, listener, UsedObjects.MAX_KEYS);
    }

    LogCopy(Stores from, Stores to, RuntimeEnvironment environment, Listener listener, int maxKeys) {
        ItemStore table = LayoutRaisingItemStore.of(to.items());
        this.to = new Stores(to.objects(), table, to.bucket());
        this.sourceBucket = new BucketOwnership(from.objects(), from.items());
        this.source = new LogItems(from.items(), environment);
        this.mark = new CopyMark(new LogItems(table, environment), to.bucket());
        this.target = new LogItems(mark.guard(table), environment);
        this.targetBucket = mark.guard(SizeRoutingObjectStore.bucketOf(to.objects()));
        this.objects = new ObjectCopier(from.objects(), targetBucket, source, target, listener);
        this.environment = environment;
        this.listener = listener;
        this.maxKeys = maxKeys;
    }

    /**
     * Copies the log, or what an earlier run has left of it. The message of an exception says what to do.
     *
     * @param isDeep whether the audit reads every byte
     * @param confirmErasedBytes learns before the first write until when the source has erased bytes, and throws to
     *     refuse them
     */
    public Summary run(boolean isDeep, Consumer<Instant> confirmErasedBytes) {
        if (source.retry(() -> UnfinishedCopy.isIn(source.store()))) {
            throw new CopyException("The source is itself an unfinished copy. Finish that copy first.");
        }
        mark.load();
        requireUsable();
        Queue<NextCommand> commands = new ConcurrentLinkedQueue<>();
        UsedObjects used = new UsedObjects(source, "", maxKeys);
        Survey survey = survey("reading the source", (partition, page) -> {
            used.addAll(partition, page);
            page.forEach(entry -> Arrival.nextCommand(entry).ifPresent(commands::add));
        });
        if (survey.topics().isEmpty()
                && source.retry(() -> sourceBucket.isAnotherLogs() && sourceBucket.hasOnlyUnknownObjects())) {
            throw new CopyException("The source's DynamoDB table has no topics, and its bucket holds the records of "
                    + sourceBucket.otherOwner().orElse("another log") + ". Check --table.");
        }
        long fingerprint = survey.fingerprint().value();
        boolean isSameSource = mark.get()
                .filter(earlier -> earlier.fingerprint() == fingerprint)
                .isPresent();
        Phase phase = mark.get().map(UnfinishedCopy::phase).orElse(Phase.CLEAR);
        if (phase == Phase.TOPICS) {
            // The earlier run may only be suspended.
            mark.set(mark.get().orElseThrow().fingerprint(), phase);
        } else {
            used.erasedBytesUntil().ifPresent(confirmErasedBytes);
            // Reading the source has taken time.
            requireUsable();
            if (phase == Phase.CLEAR || !isSameSource) {
                begin(survey);
            }
            mark.set(fingerprint, Phase.CONTENT);
            for (Optional<UsedObjects> round = Optional.of(used); round.isPresent(); ) {
                mark.requireUnchanged();
                objects.copy(round.get());
                round = round.get().nextRound();
                round.ifPresent(next -> source.read(survey.partitions(), next::addAll));
            }
            copyItems(survey);
        }
        AuditReport audit = finish(isDeep);
        List<String> lost = lostTopics(survey);
        mark.requireUnchanged();
        mark.remove();
        if (phase == Phase.TOPICS && !isSameSource) {
            throw new CopyException("The target already had all the data of an earlier copy, and that copy is now"
                    + " finished. However, this source differs from what was copied then, and the"
                    + " target does not have the changes. To get them, copy into a new target.\n" + audit.text());
        }
        if (!lost.isEmpty()) {
            throw CopyException.topicsLost(lost);
        }
        return new Summary(
                survey.topics().size(),
                survey.fingerprint().count(),
                objects.objects(),
                objects.bytes(),
                commands.stream()
                        .sorted(Comparator.comparing(command -> command.words().toString()))
                        .toList(),
                audit);
    }

    private void requireUsable() {
        if (mark.get().isEmpty()) {
            requireUnused();
        } else if (mark.get().get().phase() != Phase.TOPICS && !target.topics().isEmpty()) {
            // A late request has stored a topic, or the first mark. Clients may have written records, so the log must
            // go on.
            mark.remove();
            throw new CopyException("The target has topics, so its unfinished copy was abandoned."
                    + " Everything that was already copied is kept, including users and schemas."
                    + " Copy into a new target.");
        }
    }

    private void requireUnused() {
        requireNone("topics, possibly from a finished copy", TopicItem.range(Optional.empty(), 1));
        requireNone("schemas", ItemRangeQuery.allOf(SchemaItem.PARTITION_KEY, 1));
        requireNone("users", UserItem.range(1));
        requireNone("ACLs", AclItem.range(1));
        requireNone("quotas", only(QuotaItem.key()));
        requireNone("group configs or queues", GroupItem.range(1));
        String producers = "already assigned producer ids, for example to `tidemark check`";
        requireNone(producers, only(ProducerIdBlock.key()));
        TransactionItem.ranges(1).forEach(range -> requireNone(producers, range));
        BucketOwnership bucket = new BucketOwnership(to.objects(), to.items());
        if (target.retry(bucket::isAnotherLogs)) {
            throw new CopyException("The target's bucket belongs to "
                    + bucket.otherOwner().orElse("another log") + ". The target needs its own bucket.");
        }
    }

    private static ItemRangeQuery only(ItemKey key) {
        return ItemRangeQuery.ascending(key.partitionKey(), key.sortKey(), key.sortKey(), 1);
    }

    private void requireNone(String what, ItemRangeQuery range) {
        if (target.retry(() -> ItemIterator.first(to.items(), range)).isPresent()) {
            throw new CopyException("The target has " + what
                    + ". Copy into a new directory, or into a new deployment without the `topics` and"
                    + " `server` inputs.");
        }
    }

    private Survey survey(String step, LogItems.PageVisitor visitor) {
        LongConsumer read = listener.begin(step, 0);
        List<ItemWithKey> topicItems = source.topics();
        Survey survey = new Survey(
                topicItems,
                topicItems.stream()
                        .map(entry ->
                                TopicItem.decode(entry.key(), entry.item()).topic())
                        .filter(topic -> !topic.deleting())
                        .toList(),
                new Fingerprint(),
                new ConcurrentHashMap<>());
        LogItems.PageVisitor counting = (partition, page) -> {
            survey.fingerprint().add(page);
            page.stream()
                    .filter(entry -> PartitionHead.partitionOf(entry.key()).isPresent())
                    .forEach(head -> survey.ends().put(head.key(), endOf(head.key(), head.item())));
            visitor.visit(partition, page);
            read.accept(page.size());
        };
        counting.visit(Optional.empty(), topicItems);
        source.read(survey.partitions(), counting);
        return survey;
    }

    private void begin(Survey survey) {
        mark.set(survey.fingerprint().value(), Phase.CLEAR);
        // The condition of a first mark also holds if another run has begun and finished since the last check.
        requireUsable();
        if (to.items().tableName().isPresent()) {
            adoptBucket();
        }
        // The purge entries name the partitions of an earlier run, so they go last.
        List<ItemWithKey> purges = target.purgeEntries();
        target.readToWrite(
                purges.stream()
                        .map(entry -> PendingTopicPurge.decode(entry.key(), entry.item()))
                        .collect(Collectors.toMap(PendingTopicPurge::topic, PendingTopicPurge::partitionCount)),
                (_, page) -> deleteUnlessInSource(page));
        Set<ItemWithKey> wanted = Set.copyOf(survey.purgeEntries());
        mark.requireUnchanged();
        target.delete(purges.stream().filter(entry -> !wanted.contains(entry)).toList());
    }

    /** The table's new id stops a sweep that began before the mark. */
    private void adoptBucket() {
        try {
            target.retry(() -> {
                new BucketOwnership(targetBucket, target.store()).adopt(environment);
                return true;
            });
        } catch (IllegalStateException e) {
            // If another run has adopted the bucket meanwhile, the advice to adopt it would be wrong.
            mark.requireUnchanged();
            throw e;
        }
    }

    /** An item that would be written again must stay, because a late deletion could not tell the two apart. */
    private void deleteUnlessInSource(List<ItemWithKey> entries) {
        for (List<ItemWithKey> part : LogItems.inRequests(entries)) {
            List<ItemWithKey> stale = new ArrayList<>(part);
            // A source of layout 2 lacks this item.
            stale.removeIf(entry -> entry.key().equals(StoreLayout.key()));
            source.getAll(part.stream().map(ItemWithKey::key).toList())
                    .forEach((key, item) -> stale.remove(Arrival.of(new ItemWithKey(key, item))));
            mark.requireUnchanged();
            target.delete(stale);
        }
    }

    private void copyItems(Survey survey) {
        mark.requireUnchanged();
        LongConsumer copied = listener.begin(
                "items", survey.fingerprint().count() - survey.topicItems().size());
        Fingerprint written = new Fingerprint();
        written.add(survey.topicItems());
        AtomicBoolean hasOtherWriter =
                new AtomicBoolean(!target.putMissing(survey.purgeEntries()).isEmpty());
        source.readToWrite(survey.partitions(), (_, page) -> {
            written.add(page);
            if (!page.isEmpty()) {
                mark.requireUnchanged();
            }
            if (!target.putMissing(page.stream().map(Arrival::of).toList()).isEmpty()) {
                hasOtherWriter.set(true);
            }
            copied.accept(page.size());
        });
        long expected = survey.fingerprint().value();
        AtomicBoolean lacksItems = new AtomicBoolean();
        LogItems.PageVisitor compare = (_, page) -> {
            // The first page has the topics, which are still in their purge entries.
            if (!page.equals(survey.topicItems())
                    && !target.hasAll(page.stream().map(Arrival::of).toList())) {
                lacksItems.set(true);
            }
        };
        if (written.value() != expected
                || survey("comparing the source", compare).fingerprint().value() != expected) {
            mark.set(expected, Phase.CLEAR);
            throw CopyException.sourceChanged();
        }
        if (hasOtherWriter.get() || !target.topics().isEmpty()) {
            mark.set(expected, Phase.CLEAR);
            throw new CopyException("A client wrote to the target during the copy."
                    + " Stop the target's clients, and run this command again, which removes the"
                    + " schemas, users and settings that they created.");
        }
        if (lacksItems.get() || !target.hasAll(survey.purgeEntries())) {
            mark.set(expected, Phase.CLEAR);
            throw CopyException.itemsLost();
        }
        mark.set(expected, Phase.TOPICS);
    }

    private AuditReport finish(boolean isDeep) {
        // The deletion of a topic that has arrived replaces its entry, so it does not come back.
        List<ItemWithKey> waiting = target.purgeEntries().stream()
                .filter(entry -> UnfinishedCopy.topicIn(entry).isPresent())
                .toList();
        mark.requireUnchanged();
        target.putMissing(waiting.stream()
                .flatMap(entry -> UnfinishedCopy.topicIn(entry).stream())
                .toList());
        target.delete(waiting);
        listener.begin("auditing the target", 0).accept(0);
        // No sweep could delete the objects of a failed run yet, so their age is no finding.
        AuditScope scope =
                new AuditScope(isDeep, Duration.ofMillis(environment.clock().millis()));
        Map<String, Long> sizes = isDeep ? Map.of() : objects.sizesInTarget(maxKeys);
        return target.retry(() -> new DataIntegrityAudit(
                        to.objects(),
                        new RetryingItemStore(to.items(), environment),
                        environment.clock(),
                        environment.executor(),
                        isDeep ? 1 : PARTITIONS_AUDITED_AT_ONCE,
                        sizes)
                .runAtEndOfCopy(scope));
    }

    /** The audit does not notice a topic that is gone as a whole. Clients may already have written, so an end may be higher. */
    private List<String> lostTopics(Survey survey) {
        Set<TopicId> whole = target.topics().stream()
                .map(entry ->
                        TopicItem.decode(entry.key(), entry.item()).topic().id())
                .collect(Collectors.toCollection(HashSet::new));
        for (List<ItemKey> keys : LogItems.inRequests(List.copyOf(survey.ends().keySet()))) {
            Map<ItemKey, Item> heads = target.getAll(keys);
            for (ItemKey key : keys) {
                Item head = heads.get(key);
                if (head == null || endOf(key, head) < survey.ends().getOrDefault(key, 0L)) {
                    whole.remove(PartitionHead.partitionOf(key).orElseThrow().topic());
                }
            }
        }
        return survey.topics().stream()
                .filter(topic -> !whole.contains(topic.id()))
                .map(topic -> topic.name().value())
                .toList();
    }

    private static long endOf(ItemKey key, Item head) {
        return PartitionHead.decode(key, head).offsets().high();
    }
}
