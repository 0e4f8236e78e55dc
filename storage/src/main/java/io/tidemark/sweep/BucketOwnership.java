package io.tidemark.sweep;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.BucketMark;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.OrphanSweepCursor;
import io.tidemark.layout.SweepItem;
import io.tidemark.layout.TableIdItem;
import io.tidemark.layout.TopicItem;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoredObject;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Decides whether a bucket belongs to a table. To any other table, such as an empty or a restored one, live objects look
 * like orphans. A store without a {@linkplain ItemStore#tableName name}, such as a directory, needs no mark. Thread-safe.
 */
public final class BucketOwnership {
    private static final int ITEMS_PER_QUERY = 100;

    private final ObjectStore bucket;
    private final ItemStore items;

    public BucketOwnership(ObjectStore objects, ItemStore items) {
        this.bucket = SizeRoutingObjectStore.bucketOf(objects);
        this.items = items;
    }

    /**
     * Checks that the bucket belongs to this table, and notes its name there. Marks a bucket that has no mark yet, unless it is another log's.
     *
     * @throws IllegalStateException if the bucket belongs to another table
     */
    public void require(RandomGenerator random) {
        if (items.tableName().isEmpty()) {
            return;
        }
        Optional<BucketMark> mark = readMark().or(() -> markIfOwn(random));
        if (mark.filter(this::namesThisTable).isEmpty()) {
            throw refusal(mark);
        }
        bucket.bucketName()
                .filter(name -> !TableIdItem.readBucket(items).equals(Optional.of(name)))
                .ifPresent(name -> items.update(TableIdItem.KEY, TableIdItem.noteBucket(name)));
    }

    /** Works like {@link #require}, but accepts a bucket without a mark, and leaves it so. Only reads. */
    public void requireNoOtherOwner() {
        Optional<BucketMark> other = otherMark();
        if (other.isPresent()) {
            throw refusal(other);
        }
    }

    /** Describes the table that the bucket names, if that is not this one. Only reads. */
    public Optional<String> otherOwner() {
        return otherMark().map(this::describe);
    }

    /** Returns the name of that table, if it is known and is not the name of this one. Only reads. */
    public Optional<String> otherOwnerName() {
        return otherMark().map(BucketMark::tableName).filter(other -> !other.isEmpty() && !other.equals(name()));
    }

    /**
     * Returns whether another table may use the bucket although no mark names it: the mark is damaged, or neither the
     * bucket nor this table has seen a run of maintenance. Only reads.
     */
    public boolean mayHaveUnknownOwner() {
        return readMark()
                .map(mark -> mark.tableName().isEmpty())
                .orElseGet(() -> TableIdItem.read(items).isEmpty());
    }

    /** Returns whether the bucket's mark names this table. Only reads. */
    public boolean isOwner() {
        return readMark().filter(this::namesThisTable).isPresent();
    }

    private Optional<BucketMark> otherMark() {
        return items.tableName().flatMap(_ -> readMark()).filter(mark -> !namesThisTable(mark));
    }

    /** Returns whether the bucket has the mark of another table, or no mark and only unknown objects. Only reads. */
    public boolean isAnotherLogs() {
        return items.tableName().isPresent()
                && readMark().map(mark -> !namesThisTable(mark)).orElseGet(this::hasOnlyUnknownObjects);
    }

    /** Hands the bucket to this table. Its new id voids all notes, and a new sweep begins. After a failure, call it again. */
    public void adopt(RuntimeEnvironment environment) {
        String id = newId(environment.random());
        Instant now = items.now(environment.clock());
        items.put(
                TableIdItem.KEY,
                TableIdItem.encode(id, now),
                ItemFormatVersion.unchangedConditions(items.get(TableIdItem.KEY)));
        SweepItem sweep = new SweepItem(OrphanSweepCursor.begin(now), Optional.of(0L));
        items.put(OrphanSweepCursor.key(), sweep.encode(), List.of());
        putMark(highestNumber() + 1, id);
        // Another process may have taken that number.
        require(environment.random());
    }

    /** Returns whether the bucket has objects of a log, and the table refers to none of them. */
    public boolean hasOnlyUnknownObjects() {
        return (hasObjectsOfALog(ObjectId.KEY_PREFIX) || hasObjectsOfALog(LogSegment.KEY_PREFIX))
                && !refersToAnObject();
    }

    /** Returns whether a mark has the id of this table. A table without an id has marked no bucket, so its objects decide. */
    public boolean hasEverOwned() {
        return TableIdItem.read(items)
                .map(id ->
                        readAllMarks().stream().anyMatch(mark -> mark.tableId().equals(id)))
                .orElseGet(() -> !hasOnlyUnknownObjects());
    }

    /** Returns the marks of all tables that have owned the bucket. The last one is the mark of its owner. */
    public List<BucketMark> readAllMarks() {
        return keys(BucketMark.KEY_PREFIX)
                .filter(key -> BucketMark.numberOf(key) > 0)
                .flatMap(key -> bucket.get(key, 0, BucketMark.MAX_BYTES).stream())
                .map(BucketMark::decode)
                .toList();
    }

    private Optional<BucketMark> markIfOwn(RandomGenerator random) {
        if (SweepItem.read(items).filter(SweepItem::isFromEarlierSweep).isPresent() || !hasOnlyUnknownObjects()) {
            items.put(TableIdItem.KEY, TableIdItem.encode(newId(random)), List.of(ItemFormatVersion.absentCondition()));
            putMark(1, TableIdItem.read(items).orElseThrow());
        }
        // Another run may have been faster.
        return readMark();
    }

    private static String newId(RandomGenerator random) {
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    private void putMark(long number, String id) {
        bucket.putIfAbsent(BucketMark.key(number), new BucketMark(id, name()).encode());
    }

    private Optional<BucketMark> readMark() {
        long number = highestNumber();
        return number == 0
                ? Optional.empty()
                : bucket.get(BucketMark.key(number), 0, BucketMark.MAX_BYTES).map(BucketMark::decode);
    }

    private long highestNumber() {
        return keys(BucketMark.KEY_PREFIX).mapToLong(BucketMark::numberOf).max().orElse(0);
    }

    private boolean namesThisTable(BucketMark mark) {
        return mark.tableName().equals(name()) && TableIdItem.read(items).equals(Optional.of(mark.tableId()));
    }

    private String name() {
        return items.tableName().orElseThrow();
    }

    private String describe(BucketMark mark) {
        if (mark.tableName().isEmpty()) {
            return "an unknown table (the ownership marker is damaged)";
        }
        return (mark.tableName().equals(name()) ? "an earlier table named " : "the table ") + mark.tableName();
    }

    private IllegalStateException refusal(Optional<BucketMark> mark) {
        return new IllegalStateException("The bucket belongs to "
                + mark.map(this::describe).orElse("an unknown table, whose objects it contains")
                + ", and not to this DynamoDB table, " + name()
                + ". Maintenance therefore does nothing except end transactions, and the other"
                + " table's maintenance can delete this table's writes of more than 4,000 bytes."
                + " Correct the table name or the bucket name."
                + " If this table replaces the other one, run `tidemark adopt-bucket --table " + name()
                + " --bucket BUCKET` instead. For a restored table, run `tidemark repair` first; see"
                + " docs/backup-and-restore.md.");
    }

    private boolean hasObjectsOfALog(String prefix) {
        return keys(prefix)
                .anyMatch(key -> ObjectId.ofKey(key).isPresent()
                        || LogSegment.objectOfKey(key).isPresent());
    }

    private Stream<String> keys(String prefix) {
        return Stream.iterate(
                        bucket.list(prefix, "", ObjectStore.MAX_LISTED),
                        page -> !page.isEmpty(),
                        page -> page.size() < ObjectStore.MAX_LISTED
                                ? List.of()
                                : bucket.list(prefix, page.getLast().key(), ObjectStore.MAX_LISTED))
                .flatMap(List::stream)
                .map(StoredObject::key);
    }

    private boolean refersToAnObject() {
        return anyItem(TopicItem.range(Optional.empty(), ITEMS_PER_QUERY), (key, item) -> {
            Topic topic = TopicItem.decode(key, item).topic();
            return topic.partitions().stream().anyMatch(this::refersToAnObject);
        });
    }

    private boolean refersToAnObject(PartitionId partition) {
        return new PartitionHeadStore(items)
                        .read(partition)
                        .filter(head -> hasOneOf(head.tail()))
                        .isPresent()
                || anyItem(
                        BatchReferencePage.between(partition, 0, Long.MAX_VALUE, ITEMS_PER_QUERY),
                        (key, item) ->
                                hasOneOf(BatchReferencePage.decode(key, item).references()))
                || anyItem(
                        LogSegment.between(partition, 0, Long.MAX_VALUE, ITEMS_PER_QUERY),
                        (key, item) -> bucket.get(LogSegment.decode(key, item).objectKey(partition), 0, 1)
                                .isPresent());
    }

    private boolean anyItem(ItemRangeQuery range, BiPredicate<ItemKey, Item> matches) {
        return ItemIterator.stream(items, range, matches::test).anyMatch(isMatch -> isMatch);
    }

    private boolean hasOneOf(List<BatchReference> references) {
        return references.stream()
                .anyMatch(reference -> reference instanceof BatchReference.InObject batch
                        && !batch.object().isSmall()
                        && bucket.get(batch.object().objectKey(), 0, 1).isPresent());
    }
}
