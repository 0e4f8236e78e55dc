package io.tidemark.copy;

import io.tidemark.audit.AuditReport;
import io.tidemark.audit.AuditScope;
import io.tidemark.audit.DataIntegrityAudit;
import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.layout.ProducerIdBlock;
import io.tidemark.layout.SchemaItem;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.layout.UnfinishedCopy.Phase;
import io.tidemark.layout.UserItem;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult.ItemWithKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RetryingItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.sweep.BucketOwnership;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/**
 * Copies a log that does not change into an unused one. All stores hold the same items and objects, so each answer stays the same.
 *
 * <p>The process can stop anywhere, and the target's functions run meanwhile. So no client may see a partition before it is whole,
 * and nobody may clean up. The steps:
 *
 * <ol>
 *   <li>Hash the source's items, and mark the target with that hash. If it has items of another hash, remove them.
 *   <li>Copy the objects, and then all items but the topics. Nothing is overwritten, so a second run skips what is there.
 *   <li>Hash the source again. If that differs, the items may not fit together, and the copy fails.
 *   <li>Write the topics, audit the target, and remove the mark.
 * </ol>
 *
 * <p>One instance for each run.
 */
public final class LogCopy {
    private final Stores to;
    private final LogItems source;
    private final LogItems target;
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

    /** What one reading of the source has found. */
    private record Survey(List<ItemWithKey> topicItems, List<Topic> topics, Fingerprint fingerprint) {
        Map<TopicId, Integer> partitions() {
            return topics.stream().collect(Collectors.toMap(Topic::id, Topic::partitionCount));
        }

        /** As in the creation of a topic, these entries make partitions known that no topic names yet. */
        List<ItemWithKey> purgeEntries() {
            return topics.stream()
                    .map(topic -> new PendingTopicPurge(
                            topic.id(),
                            topic.name(),
                            topic.partitionCount(),
                            PendingTopicPurge.Cause.CREATING,
                            topic.createdAt()))
                    .map(entry -> new ItemWithKey(PendingTopicPurge.key(entry.topic()), entry.encode()))
                    .toList();
        }
    }

    public LogCopy(Stores from, Stores to, RuntimeEnvironment environment, Listener listener) {
        this(from, to, environment, listener, UsedObjects.MAX_KEYS);
    }

    LogCopy(Stores from, Stores to, RuntimeEnvironment environment, Listener listener, int maxKeys) {
        this.to = to;
        this.source = new LogItems(from.items(), environment);
        this.target = new LogItems(to.items(), environment);
        this.objects = new ObjectCopier(from.objects(), to.objects(), source, target, listener);
        this.environment = environment;
        this.listener = listener;
        this.maxKeys = maxKeys;
    }

    /**
     * Copies the log, or what an earlier run has left of it. The message of an exception says what to do.
     *
     * @param isDeep whether the audit reads every byte
     */
    public Summary run(boolean isDeep) {
        Optional<UnfinishedCopy> earlier = target.retry(this::checkStores);
        Queue<NextCommand> commands = new ConcurrentLinkedQueue<>();
        UsedObjects used = new UsedObjects(source, "", maxKeys);
        Survey survey = survey("reading the source", (partition, page) -> {
            used.addAll(partition, page);
            page.forEach(entry -> Arrival.nextCommand(entry).ifPresent(commands::add));
        });
        Phase phase = earlier.filter(
                        mark -> mark.fingerprint() == survey.fingerprint().value())
                .map(UnfinishedCopy::phase)
                .orElse(Phase.CLEAR);
        if (phase == Phase.CLEAR) {
            begin(survey);
        }
        if (phase != Phase.TOPICS) {
            for (Optional<UsedObjects> round = Optional.of(used); round.isPresent(); ) {
                objects.copy(round.get());
                round = round.get().nextRound();
                round.ifPresent(next -> source.read(survey.partitions(), next::addAll));
            }
            copyItems(survey);
        }
        AuditReport audit = finish(survey, isDeep);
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

    /** Returns the mark of an earlier run. */
    private Optional<UnfinishedCopy> checkStores() {
        if (UnfinishedCopy.isIn(source.store())) {
            throw new CopyException("The source is itself an unfinished copy. Finish that one first.");
        }
        Optional<UnfinishedCopy> earlier = to.items().get(UnfinishedCopy.KEY).map(UnfinishedCopy::decode);
        if (earlier.isEmpty()) {
            requireUnused();
        } else if (!earlier.get().bucket().equals(to.bucket())) {
            throw new CopyException("The unfinished copy into this table uses the bucket "
                    + earlier.get().bucket() + ". Give that one.");
        }
        return earlier;
    }

    private void requireUnused() {
        requireNone("topics", TopicItem.range(Optional.empty(), 1));
        requireNone("schemas", ItemRangeQuery.allOf(SchemaItem.PARTITION_KEY, 1));
        requireNone("users", UserItem.range(1));
        ItemKey ids = ProducerIdBlock.key();
        requireNone(
                "given out producer ids, as `tidemark check` makes it do",
                ItemRangeQuery.ascending(ids.partitionKey(), ids.sortKey(), ids.sortKey(), 1));
        BucketOwnership bucket = new BucketOwnership(to.objects(), to.items());
        if (bucket.isAnotherLogs()) {
            throw new CopyException("The target's bucket belongs to "
                    + bucket.otherOwner().orElse("another log") + ". A copy needs a bucket of its own.");
        }
    }

    private void requireNone(String what, ItemRangeQuery range) {
        if (target.retry(() -> ItemIterator.first(to.items(), range)).isPresent()) {
            throw new CopyException("The target has " + what
                    + ". A copy needs a new directory, or a new deployment without `topics` and `server`.");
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
                new Fingerprint());
        LogItems.PageVisitor counting = (partition, page) -> {
            survey.fingerprint().add(page);
            visitor.visit(partition, page);
            read.accept(page.size());
        };
        counting.visit(Optional.empty(), topicItems);
        source.read(survey.partitions(), counting);
        return survey;
    }

    private void begin(Survey survey) {
        // Reading the source has taken time.
        target.retry(this::checkStores);
        // Clients may have written to a topic, so that is never removed.
        requireNone(
                "topics of another source, or of an earlier state of this one", TopicItem.range(Optional.empty(), 1));
        mark(survey, Phase.CLEAR);
        if (to.items().tableName().isPresent()) {
            // The new id stops a sweep that began before the mark.
            target.retry(() -> {
                new BucketOwnership(to.objects(), to.items()).adopt(environment);
                return true;
            });
        }
        target.clear();
        mark(survey, Phase.CONTENT);
    }

    private void copyItems(Survey survey) {
        target.putMissing(survey.purgeEntries());
        LongConsumer copied = listener.begin(
                "items", survey.fingerprint().count() - survey.topicItems().size());
        Fingerprint written = new Fingerprint();
        written.add(survey.topicItems());
        AtomicBoolean hasOtherWriter = new AtomicBoolean();
        source.readToWrite(survey.partitions(), (partition, page) -> {
            written.add(page);
            if (!target.putMissing(page.stream().map(Arrival::of).toList()).isEmpty()) {
                hasOtherWriter.set(true);
            }
            copied.accept(page.size());
        });
        long expected = survey.fingerprint().value();
        if (written.value() != expected
                || survey("comparing the source", (partition, page) -> {})
                                .fingerprint()
                                .value()
                        != expected) {
            mark(survey, Phase.CLEAR);
            throw CopyException.sourceChanged();
        }
        if (hasOtherWriter.get() || !target.topics().isEmpty()) {
            mark(survey, Phase.CLEAR);
            throw new CopyException(
                    "A client has written to the target during the copy. Stop its clients, and run this again."
                            + " That removes their schemas, users and settings.");
        }
        mark(survey, Phase.TOPICS);
    }

    private AuditReport finish(Survey survey, boolean isDeep) {
        target.putMissing(survey.topicItems().stream().map(Arrival::of).toList());
        target.delete(survey.purgeEntries());
        listener.begin("auditing the target", 0).accept(0);
        // No sweep could delete the objects of a failed run yet, so their age is no finding.
        AuditScope scope =
                new AuditScope(isDeep, Duration.ofMillis(environment.clock().millis()));
        AuditReport audit = target.retry(() -> new DataIntegrityAudit(
                        to.objects(),
                        new RetryingItemStore(to.items(), environment),
                        environment.clock(),
                        environment.executor())
                .runAtEndOfCopy(scope));
        target.retry(() -> to.items().delete(UnfinishedCopy.KEY, List.of()));
        return audit;
    }

    private void mark(Survey survey, Phase phase) {
        Item mark = new UnfinishedCopy(to.bucket(), survey.fingerprint().value(), phase).encode();
        target.retry(() -> to.items().put(UnfinishedCopy.KEY, mark, List.of()));
    }
}
