package io.tidemark.layout;

import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.producer.TransactionalId;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The stored state of a transactional id. Each change replaces the whole item, with optimistic locking.
 *
 * <p>The sort key is the transactional id. The items are spread over {@link #SHARDS} partition keys, because DynamoDB
 * limits the write rate per key.
 *
 * @param next the producer id and epoch of the open transaction. If no transaction is open, these are the values for
 *     the next transaction.
 * @param number number of transactions that this transactional id has begun so far, including the open one
 * @param timeout how long a transaction may stay open, with millisecond precision
 * @param changedAt when the item was last changed, with millisecond precision
 * @param revision a new random number for each write. After a lost response, it shows whether the write was applied.
 */
public record TransactionItem(
        TransactionalId id,
        ProducerEpoch next,
        long number,
        Duration timeout,
        TransactionState state,
        Instant changedAt,
        long revision) {
    private static final int SHARDS = 16;

    private static final String PARTITION_KEY_PREFIX = "X#";
    private static final String LOWEST_SORT_KEY = "\u0000";
    private static final String HIGHEST_SORT_KEY = "\uDBFF\uDFFF".repeat(TransactionalId.MAX_SIZE_BYTES / 4);
    private static final AttributePath REVISION = AttributePath.of("rev");
    private static final String PRODUCER = "pid";
    private static final String EPOCH = "epoch";
    private static final String NUMBER = "number";
    private static final String TIMEOUT = "timeout";
    private static final String CHANGED = "changed";

    /**
     * Returns a copy with a new state, and with a new producer id and epoch. The copy keeps the old change time and
     * revision, so call {@link #withRevision} before you store it.
     */
    public TransactionItem with(ProducerEpoch epoch, TransactionState newState) {
        return new TransactionItem(id, epoch, number, timeout, newState, changedAt, revision);
    }

    /** Returns a copy in which a new transaction is open, and the transaction counter is one higher. */
    public TransactionItem withNext(TransactionState.Ongoing begun) {
        return new TransactionItem(id, next, number + 1, timeout, begun, changedAt, revision);
    }

    public TransactionItem withRevision(Instant time, long newRevision) {
        return new TransactionItem(id, next, number, timeout, state, time, newRevision);
    }

    /** Returns the producer and number of the open transaction, or of the next transaction if none is open. */
    public ProducerAndTransactionNumber openOrNext() {
        return new ProducerAndTransactionNumber(next, state instanceof TransactionState.Ongoing ? number : number + 1);
    }

    /** Returns the time at which the open transaction times out; empty if no transaction is open. */
    public Optional<Instant> deadline() {
        return state instanceof TransactionState.Ongoing ongoing
                ? Optional.of(ongoing.startedAt().plus(timeout))
                : Optional.empty();
    }

    public static ItemKey key(TransactionalId id) {
        int shard = Math.floorMod(id.value().hashCode(), SHARDS);
        return new ItemKey(PARTITION_KEY_PREFIX + shard, id.value());
    }

    /**
     * Returns the queries that together find all transactional ids. The ids are spread over several DynamoDB partition
     * keys, and each key needs its own query.
     *
     * @param limit maximum number of items that one query returns
     */
    public static List<ItemRangeQuery> ranges(int limit) {
        return IntStream.range(0, SHARDS)
                .mapToObj(shard -> ItemRangeQuery.ascending(
                        PARTITION_KEY_PREFIX + shard, LOWEST_SORT_KEY, HIGHEST_SORT_KEY, limit))
                .toList();
    }

    /** Returns the write conditions for optimistic locking. They fail if the stored item is no longer this version. */
    public List<ItemCondition> unchangedConditions() {
        return List.of(ItemFormatVersion.currentCondition(), ItemCondition.equal(REVISION, ItemValue.of(revision)));
    }

    public Item encode() {
        ItemBuilder item = new ItemBuilder()
                .set(PRODUCER, ItemValue.of(next.producerId()))
                .set(EPOCH, ItemValue.of(next.epoch()))
                .set(NUMBER, ItemValue.of(number))
                .set(TIMEOUT, ItemValue.of(timeout.toMillis()))
                .set(CHANGED, ItemValue.of(changedAt.toEpochMilli()))
                .set(REVISION, ItemValue.of(revision));
        TransactionStateCodec.encode(state, item);
        return item.build();
    }

    public static TransactionItem decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read("transactional id " + key.sortKey(), item);
        return new TransactionItem(
                new TransactionalId(key.sortKey()),
                epoch(attributes),
                attributes.number(NUMBER),
                Duration.ofMillis(attributes.number(TIMEOUT)),
                TransactionStateCodec.decode(attributes),
                Instant.ofEpochMilli(attributes.number(CHANGED)),
                attributes.number(REVISION));
    }

    private static ProducerEpoch epoch(AttributeReader attributes) {
        long epoch = attributes.number(EPOCH);
        if (epoch < 0 || epoch > Short.MAX_VALUE || attributes.number(PRODUCER) < 0) {
            throw attributes.damaged(EPOCH, "a producer epoch");
        }
        return new ProducerEpoch(attributes.number(PRODUCER), (short) epoch);
    }
}
