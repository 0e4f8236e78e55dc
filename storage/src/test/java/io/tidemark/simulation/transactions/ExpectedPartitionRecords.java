package io.tidemark.simulation.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.AbortedTransaction;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.layout.PartitionHead;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.record.TransactionResult;
import io.tidemark.simulation.ReferencedBatches;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.run.ModelHistory;
import io.tidemark.topic.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Remembers all records that one simulated partition must contain. Checks each change of the partition's head. */
final class ExpectedPartitionRecords {
    private final TopicEnvironment env;
    private final PartitionId partition;
    private final CoordinatorItemCheck coordinator;
    private final ModelHistory<TransactionalLogBounds> states = new ModelHistory<>(new TransactionalLogBounds(0, 0, 0));
    private final List<BatchOrMarker> entries = new ArrayList<>();
    private final Map<String, Long> offsets = new HashMap<>();
    private final Map<String, Integer> newestOfSender = new HashMap<>();
    private final Map<ProducerAndTransactionNumber, Long> open = new HashMap<>();
    private final Map<ProducerAndTransactionNumber, Long> markers = new HashMap<>();

    /**
     * State of the log at one moment: log start ({@code low}), high watermark ({@code high}) and last stable offset
     * ({@code stable}).
     */
    record TransactionalLogBounds(long low, long high, long stable) {}

    /**
     * One batch or marker of the partition.
     *
     * @param transaction the transaction of the batch, or the transaction that the marker ends; empty for other batches
     * @param records records of the batch; empty for a marker
     */
    record BatchOrMarker(
            long baseOffset,
            long lastOffset,
            Optional<ProducerAndTransactionNumber> transaction,
            List<StoredRecord> records) {}

    ExpectedPartitionRecords(TopicEnvironment env, PartitionId partition, CoordinatorItemCheck coordinator) {
        this.env = env;
        this.partition = partition;
        this.coordinator = coordinator;
    }

    /**
     * Validates a new version of the partition head, and adds its records and transactions to the expected state.
     *
     * @return true if a transaction has ended or the last stable offset has moved. Both can change the result of a
     *     READ_COMMITTED fetch.
     */
    boolean observe(PartitionHead head) {
        TransactionalLogBounds last = now();
        TransactionalLogBounds next =
                new TransactionalLogBounds(head.offsets().low(), head.offsets().high(), head.lastStableOffset());
        assertThat(next.low()).as("log start").isBetween(last.low(), next.high());
        assertThat(next.high()).as("high watermark").isGreaterThanOrEqualTo(last.high());
        assertThat(next.stable()).as("last stable offset").isBetween(Math.max(last.stable(), next.low()), next.high());
        head.tailWithOffsets().stream()
                .filter(batch -> batch.baseOffset() >= last.high())
                .forEach(batch -> take(batch, head));
        Map<ProducerAndTransactionNumber, Long> ended = new HashMap<>(open);
        ended.keySet().removeAll(head.transactions().open().keySet());
        ended.forEach(this::checkEnded);
        open.keySet().removeAll(ended.keySet());
        assertThat(head.transactions().open()).as("open transactions").isEqualTo(open);
        assertThat(open.keySet())
                .as("the coordinator knows every open transaction")
                .allMatch(this::isWatched);
        states.add(next);
        return !ended.isEmpty() || next.stable() != last.stable();
    }

    private boolean isWatched(ProducerAndTransactionNumber transaction) {
        return coordinator.watches(transaction, partition);
    }

    private void take(BatchReferenceWithOffset batch, PartitionHead head) {
        long next = entries.isEmpty() ? 0 : entries.getLast().lastOffset() + 1;
        assertThat(batch.baseOffset()).as("offsets have no gap").isEqualTo(next);
        if (batch.reference() instanceof BatchReference.Marker marker) {
            takeMarker(batch.baseOffset(), marker);
            return;
        }
        ReferencedBatches.read(env.objects(), batch).forEach(stored -> takeBatch(stored, head));
    }

    private void takeBatch(StoredBatch stored, PartitionHead head) {
        Optional<ProducerAndTransactionNumber> transaction = stored.isTransactional()
                ? stored.producer().map(idAndSequence -> openOf(idAndSequence, head))
                : Optional.empty();
        transaction.ifPresent(k -> takeInTransaction(k, stored.baseOffset()));
        List<StoredRecord> records = stored.records();
        records.forEach(found -> addRecord(found, stored.producer().isPresent()));
        entries.add(new BatchOrMarker(stored.baseOffset(), stored.lastOffset(), transaction, records));
    }

    private static ProducerAndTransactionNumber openOf(ProducerIdAndSequence idAndSequence, PartitionHead head) {
        ProducerAndTransactionNumber transaction = head.transactions()
                .openOf(idAndSequence.producerId())
                .orElseThrow(() -> new AssertionError("a batch outside of a transaction: " + idAndSequence));
        assertThat(transaction.producer().epoch()).isEqualTo(idAndSequence.producerEpoch());
        return transaction;
    }

    private void takeInTransaction(ProducerAndTransactionNumber transaction, long offset) {
        assertThat(isWatched(transaction))
                .as("%s may write to %s", transaction, partition)
                .isTrue();
        assertThat(markers).as("no batch follows the end of %s", transaction).doesNotContainKey(transaction);
        open.putIfAbsent(transaction, offset);
    }

    /**
     * Remembers a new record, and checks that it was not stored before. Each record has a unique value,
     * {@code <producer>:<number>}.
     *
     * @param ordered whether to also check that the producer's records are stored in the order of their numbers. Only
     *     idempotent and transactional producers have this guarantee.
     */
    private void addRecord(StoredRecord found, boolean ordered) {
        String value = value(found);
        assertThat(offsets.put(value, found.offset()))
                .as("%s is stored once", value)
                .isNull();
        String sender = value.substring(0, value.indexOf(':'));
        int number = Integer.parseInt(value.substring(value.indexOf(':') + 1));
        int before = newestOfSender.getOrDefault(sender, -1);
        newestOfSender.put(sender, number);
        assertThat(!ordered || before < number)
                .as("%s was stored after %d", value, before)
                .isTrue();
    }

    private void takeMarker(long offset, BatchReference.Marker marker) {
        ProducerAndTransactionNumber transaction = open.keySet().stream()
                .filter(each -> each.producerId() == marker.producer().producerId())
                .findFirst()
                .orElseThrow(() -> new AssertionError("no open transaction for " + marker));
        assertThat(markers.put(transaction, offset))
                .as("%s ends once", transaction)
                .isNull();
        assertThat(coordinator.decision(transaction))
                .as("result of %s", transaction)
                .hasValue(marker.result() == TransactionResult.COMMIT);
        entries.add(new BatchOrMarker(offset, offset, Optional.of(transaction), List.of()));
    }

    /**
     * Checks that an ended transaction has its commit or abort marker. An aborted transaction must also have an
     * {@link AbortedTransaction} item, which lets READ_COMMITTED consumers skip its records.
     */
    private void checkEnded(ProducerAndTransactionNumber transaction, long firstOffset) {
        assertThat(markers).as("%s has its marker", transaction).containsKey(transaction);
        if (!coordinator.decision(transaction).orElseThrow()) {
            long marker = Optional.ofNullable(markers.get(transaction)).orElseThrow();
            assertThat(env.items()
                            .get(AbortedTransaction.key(partition, marker))
                            .map(item -> AbortedTransaction.decode(AbortedTransaction.key(partition, marker), item))
                            .map(AbortedTransaction::firstOffset))
                    .as("first offset in the index of aborted transactions, for %s", transaction)
                    .hasValue(firstOffset);
        }
    }

    TransactionalLogBounds now() {
        return states.now();
    }

    int mark() {
        return states.mark();
    }

    List<TransactionalLogBounds> during(int mark) {
        return states.during(mark);
    }

    /**
     * Returns the records that a consumer must get if it reads this range of offsets.
     *
     * @param from first offset of the range
     * @param end offset after the last one of the range
     * @param committed whether the consumer uses READ_COMMITTED
     */
    List<String> records(long from, long end, boolean committed) {
        List<String> records = new ArrayList<>();
        if (from == end) {
            return records;
        }
        for (BatchOrMarker entry : entries) {
            if (entry.lastOffset() >= from && entry.baseOffset() < end && (!committed || isCommitted(entry))) {
                entry.records().stream()
                        .filter(found -> found.offset() >= from && found.offset() < end)
                        .forEach(found -> records.add(shown(found)));
            }
        }
        return records;
    }

    private boolean isCommitted(BatchOrMarker entry) {
        return entry.transaction()
                .map(k -> coordinator
                        .decision(k)
                        .orElseThrow(() -> new AssertionError("below the last stable offset, " + k + " is undecided")))
                .orElse(true);
    }

    /**
     * Checks a record that Tidemark has acknowledged. It must be stored at this offset, and belong to this transaction.
     */
    void acknowledged(String value, long offset, Optional<ProducerAndTransactionNumber> transaction) {
        assertThat(offsets).as("acknowledged").containsEntry(value, offset);
        BatchOrMarker entry = entries.stream()
                .filter(each -> each.baseOffset() <= offset && each.lastOffset() >= offset)
                .findFirst()
                .orElseThrow();
        assertThat(entry.transaction()).as("transaction of %s", value).isEqualTo(transaction);
    }

    /** Returns the transactions that are open in this partition. */
    List<ProducerAndTransactionNumber> open() {
        return List.copyOf(open.keySet());
    }

    /** Formats a record as {@code <offset>=<value>}. */
    static String shown(StoredRecord found) {
        return found.offset() + "=" + value(found);
    }

    private static String value(StoredRecord found) {
        return found.value().orElseThrow().utf8();
    }
}
