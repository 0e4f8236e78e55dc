package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicCache;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.BatchProduceService;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeRecord;
import io.tidemark.range.RangeSelection;
import io.tidemark.range.RecordFilter;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.TransactionMarkerWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Test environment with one partition of a compacted topic. Remembers all records that a test has appended, to check
 * which of them are still stored.
 */
final class CompactedTopicEnvironment extends SweepEnvironment {
    static final Duration DAY = Duration.ofDays(1);

    static final TopicPartition ORDERS = new TopicPartition(new TopicName("orders"), 0);
    private static final Duration BUDGET = Duration.ofMinutes(10);
    private static final long MAX_TIMESTAMP = -3;

    final Topic topic;
    final PartitionId partition;
    private final List<StoredRecord> sent = new ArrayList<>();
    private final Set<Long> markers = new HashSet<>();
    private final Set<Long> aborted = new HashSet<>();
    private final Map<ProducerEpoch, List<Long>> open = new HashMap<>();
    private final Map<Optional<Bytes>, Long> requests = new HashMap<>();
    private long nextOffset;

    CompactedTopicEnvironment(long seed, String... configs) {
        super(seed);
        Map<String, String> all = new HashMap<>(Map.of(
                "cleanup.policy",
                "compact,delete",
                "retention.ms",
                "-1",
                "message.timestamp.after.max.ms",
                Long.toString(Long.MAX_VALUE)));
        for (int i = 0; i < configs.length; i += 2) {
            all.put(configs[i], configs[i + 1]);
        }
        topic = create("orders", 1, all);
        partition = topic.partition(0);
    }

    /**
     * Appends a batch of records. The text {@code key=value@timestamp} describes a record, and {@code key@timestamp} a
     * tombstone.
     */
    void append(String... records) {
        append(CompressionCodec.UNCOMPRESSED, records);
    }

    void append(CompressionCodec codec, String... records) {
        appendRaw(BatchWriter.write(records(records), codec, Optional.empty(), false), nextOffset);
    }

    private static List<NewRecord> records(String... records) {
        List<NewRecord> batch = new ArrayList<>();
        for (String record : records) {
            String[] parts = record.split("[=@]", -1);
            Optional<Bytes> key = parts[0].isEmpty() ? Optional.empty() : Optional.of(Bytes.utf8(parts[0]));
            Optional<Bytes> value = parts.length == 3 ? Optional.of(Bytes.utf8(parts[1])) : Optional.empty();
            batch.add(new NewRecord(Long.parseLong(parts[parts.length - 1]), key, value, List.of()));
        }
        return batch;
    }

    void appendRaw(Bytes batch, long expectedOffset) {
        produced(batch, expectedOffset, process().produce(request(Optional.empty(), batch)));
    }

    private void produced(Bytes batch, long expectedOffset, List<ResultOrError<BatchAppendResult>> answers) {
        long base = value(answers.get(0)).baseOffset();
        assertThat(base).isEqualTo(expectedOffset);
        if (base == nextOffset) {
            List<StoredRecord> records = StoredBatch.at(base, batch).records();
            sent.addAll(records);
            nextOffset += records.size();
        }
    }

    private ProduceRequest request(Optional<String> transactionalId, Bytes batch) {
        PartitionBatch entry = new PartitionBatch(ORDERS, batch);
        return new ProduceRequest(transactionalId, List.of(entry));
    }

    /** Appends a batch as part of this transaction. The first batch starts the transaction. */
    void appendIn(ProducerEpoch transaction, String... records) {
        List<Long> offsets = open.computeIfAbsent(transaction, _ -> new ArrayList<>());
        ProducerIdAndSequence idAndSequence =
                new ProducerIdAndSequence(transaction.producerId(), transaction.epoch(), offsets.size());
        Bytes batch =
                BatchWriter.write(records(records), CompressionCodec.UNCOMPRESSED, Optional.of(idAndSequence), true);
        long base = nextOffset;
        BatchProduceService append = new BatchProduceService(
                objects(),
                new TopicAndPartitionFinder(topics()),
                new TailWriter(new PartitionHeadStore(items()), environment()),
                TransactionWritingProcess.ALLOW_ALL,
                BatchProduceService.NO_REGISTRY,
                environment());
        produced(batch, base, append.produce(request(Optional.of("t"), batch)));
        LongStream.range(base, nextOffset).forEach(offsets::add);
    }

    /** Commits or aborts an open transaction, and returns the offset of its marker. */
    long end(ProducerEpoch transaction, boolean committed) {
        new TransactionMarkerWriter(
                        topics(), new TailWriter(new PartitionHeadStore(items()), environment()), environment())
                .end(topic.name(), partition, TransactionWritingProcess.numbered(transaction), committed, true);
        List<Long> offsets = Optional.ofNullable(open.remove(transaction)).orElseThrow();
        if (!committed) {
            aborted.addAll(offsets);
        }
        markers.add(nextOffset);
        return nextOffset++;
    }

    /** Requests the erasure of a key's history, and returns the offset of the tombstone. */
    long erase(String key) {
        long offset = value(process().erasures().erase(ORDERS, Bytes.utf8(key), RequestDeadline.NONE));
        assertThat(offset).isEqualTo(nextOffset++);
        sent.addAll(fetchAll(offset, 1 << 20));
        requests.put(Optional.of(Bytes.utf8(key)), offset);
        return offset;
    }

    /** Returns whether an erasure must remove this record. */
    boolean isRequested(StoredRecord record) {
        return record.offset() <= requests.getOrDefault(record.key(), -1L);
    }

    Set<ProducerEpoch> open() {
        return Set.copyOf(open.keySet());
    }

    private TopicCache topics() {
        return new TopicCache(items(), environment().clock());
    }

    void setPolicy(String policy) {
        configure("cleanup.policy", policy);
    }

    void configure(String name, String setting) {
        value(process().topics().alterConfigs(topic.name(), List.of(TopicConfigChange.set(name, setting))));
    }

    /** Moves all batches into segments, without compacting these segments. */
    void merge() {
        passes(Duration.ofHours(25));
        run(EnumSet.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE));
    }

    MaintenanceReport compact() {
        return run(EnumSet.of(MaintenanceStepName.COMPACT));
    }

    MaintenanceReport run(Set<MaintenanceStepName> steps) {
        MaintenanceReport report =
                maintain(StoreInterceptor.NONE, new MaintenanceRequest(BUDGET, steps, Set.of(topic.name())));
        assertThat(report.failed()).isEmpty();
        return report;
    }

    MaintenanceReport run(StoreInterceptor faults, MaintenanceStepName... steps) {
        return maintain(faults, new MaintenanceRequest(BUDGET, Set.of(steps), Set.of(topic.name())));
    }

    /** Runs the scheduled maintenance each hour. */
    void live(Duration time) {
        for (long hour = 0; hour < time.toHours(); hour++) {
            passes(Duration.ofHours(1));
            assertThat(runDue(StoreInterceptor.NONE).failed()).isEmpty();
        }
    }

    /** Returns all pages of a read of the committed records. */
    List<RangePage> readPages(TestProcess reader, RangeQuery.Order order, int pageRecords) {
        return readPages(reader, order, pageRecords, Optional.empty());
    }

    List<RangePage> readPages(TestProcess reader, RangeQuery.Order order, int pageRecords, Optional<Bytes> key) {
        RangeQuery query = new RangeQuery(
                new RangeSelection(
                        topic.name(), Set.of(), Optional.empty(), Optional.empty(), IsolationLevel.READ_COMMITTED),
                key.map(RecordFilter::ofKey),
                order,
                false);
        List<RangePage> pages = new ArrayList<>();
        Optional<String> token = Optional.empty();
        do {
            RangePage page = value(reader.readRange(
                    query, token, new PageLimits(pageRecords, 1 << 20, _ -> 100, RequestDeadline.NONE)));
            pages.add(page);
            token = page.nextToken();
        } while (token.isPresent());
        return pages;
    }

    static List<StoredRecord> recordsOf(List<RangePage> pages) {
        return pages.stream()
                .flatMap(page -> page.records().stream())
                .map(RangeRecord::record)
                .toList();
    }

    /** Returns the stored records that a committed read must give. */
    List<StoredRecord> visibleRecords() {
        long stable = head(partition).lastStableOffset();
        return fetchAll(offsets().low(), 1 << 20).stream()
                .filter(record -> record.offset() < stable && !markers.contains(record.offset()) && isCommitted(record))
                .toList();
    }

    /** Returns all records from the log start on that were ever appended. */
    List<StoredRecord> sentRecords() {
        long low = offsets().low();
        return sent.stream().filter(record -> record.offset() >= low).toList();
    }

    /** Returns the committed records that a new process reads from this table or a copy of it. */
    List<StoredRecord> readFrom(TestEnvironment table) {
        return recordsOf(readPages(table.process(), RangeQuery.Order.TIME, 20));
    }

    List<String> keyFiles() {
        return keys("segments/").stream().filter(key -> key.endsWith(".keys")).toList();
    }

    void assertRangesEqualAScan(String where) {
        List<StoredRecord> expected = new ArrayList<>(visibleRecords());
        assertThat(recordsOf(readPages(process(), RangeQuery.Order.TIME, 7)))
                .as(where)
                .isEqualTo(expected);
        Collections.reverse(expected);
        assertThat(recordsOf(readPages(process(), RangeQuery.Order.NEWEST, 7)))
                .as(where)
                .isEqualTo(expected);
    }

    void deleteBefore(long offset) {
        deleteBefore(ORDERS, offset);
    }

    PartitionHead.Offsets offsets() {
        return head(partition).offsets();
    }

    List<LogSegment> segments() {
        return itemsOf(partition).stream()
                .filter(entry -> entry.key().sortKey().startsWith("S#"))
                .map(entry -> LogSegment.decode(entry.key(), entry.item()))
                .toList();
    }

    /**
     * Reads all records and markers from this offset to the end of the log. Each fetch is limited to {@code sizeBytes}.
     */
    List<StoredRecord> fetchAll(long from, int sizeBytes) {
        List<StoredRecord> records = new ArrayList<>();
        long high = offsets().high();
        TestProcess reader = process();
        for (long next = from; next < high; ) {
            FetchedBatches fetched =
                    (FetchedBatches) fetch(reader, ORDERS, next, sizeBytes, IsolationLevel.READ_UNCOMMITTED);
            assertThat(fetched.nextOffset()).as("next offset after %d", next).isGreaterThan(next);
            for (StoredBatch batch : fetched.batches()) {
                assertThat(batch.lastOffset()).isGreaterThanOrEqualTo(next);
                batch.verified().records().stream()
                        .filter(record -> record.offset() >= from)
                        .forEach(records::add);
            }
            next = fetched.nextOffset();
        }
        return records;
    }

    FetchedBatches fetch(long offset, int sizeBytes) {
        return fetch(offset, sizeBytes, IsolationLevel.READ_UNCOMMITTED);
    }

    FetchedBatches fetch(long offset, int sizeBytes, IsolationLevel isolation) {
        return (FetchedBatches) fetch(process(), ORDERS, offset, sizeBytes, isolation);
    }

    boolean wasAborted(StoredRecord record) {
        return aborted.contains(record.offset());
    }

    /** Returns the offsets of all records that are still stored. Transaction markers are not records. */
    List<Long> existingOffsets() {
        return fetchAll(offsets().low(), 1 << 20).stream()
                .map(StoredRecord::offset)
                .filter(offset -> !markers.contains(offset))
                .toList();
    }

    /**
     * Returns the records that compaction must not remove: the newest committed record of each key, unless it is a
     * tombstone.
     */
    List<StoredRecord> requiredRecords() {
        return newest().stream()
                .filter(record -> record.key().isPresent() && record.value().isPresent())
                .toList();
    }

    /** Returns the newest committed record or tombstone of each key. Leaves out records below the log start. */
    private List<StoredRecord> newest() {
        Map<Optional<Bytes>, StoredRecord> newest = new HashMap<>();
        sent.stream().filter(this::isCommitted).forEach(record -> newest.put(record.key(), record));
        long low = offsets().low();
        return newest.values().stream().filter(record -> record.offset() >= low).toList();
    }

    /**
     * Returns whether the record is committed. This is also true for a record that was written without a transaction.
     */
    private boolean isCommitted(StoredRecord record) {
        return !aborted.contains(record.offset())
                && open.values().stream().noneMatch(offsets -> offsets.contains(record.offset()));
    }

    /**
     * Checks that an old committed value of a key never outlives the newest value. Otherwise consumers would treat the
     * old value as current.
     */
    private void assertNoOldRecords(List<StoredRecord> existing, String where) {
        Set<Optional<Bytes>> keys = existing.stream()
                .filter(record -> !markers.contains(record.offset()) && isCommitted(record))
                .map(StoredRecord::key)
                .filter(Optional::isPresent)
                .collect(Collectors.toSet());
        assertThat(existing)
                .as(where)
                .containsAll(newest().stream()
                        .filter(record -> keys.contains(record.key()))
                        .toList());
    }

    void assertConsistent(String where) {
        assertAudited(where);
        assertNoRecordLost(where);
    }

    /**
     * Checks that no record is missing or wrong. Fetches and lookups by timestamp must give the same results as a
     * search through all stored records.
     */
    void assertNoRecordLost(String where) {
        long low = offsets().low();
        List<StoredRecord> existing = fetchAll(low, 1 << 20);
        assertThat(existing)
                .as(where)
                .filteredOn(record -> !markers.contains(record.offset()))
                .containsAll(requiredRecords())
                .isSubsetOf(sent);
        assertNoOldRecords(existing, where);
        assertThat(existing).as(where).isSortedAccordingTo((a, b) -> Long.compare(a.offset(), b.offset()));
        for (long from = low; from <= offsets().high(); from += 1 + (offsets().high() - low) / 4) {
            long first = from;
            assertThat(fetchAll(from, from % 2 == 0 ? 0 : 90))
                    .as(where + ", from " + from)
                    .isEqualTo(existing.stream()
                            .filter(record -> record.offset() >= first)
                            .toList());
        }
        TestProcess reader = process();
        sent.stream()
                .map(StoredRecord::timestampMs)
                .distinct()
                .forEach(asked -> assertThat(offsetAt(reader, asked))
                        .as(where + ", timestamp " + asked)
                        .isEqualTo(firstAtOrAfter(existing, asked)));
        assertThat(offsetAt(MAX_TIMESTAMP))
                .as(where)
                .isEqualTo(existing.stream().mapToLong(StoredRecord::timestampMs).max().stream()
                        .boxed()
                        .findFirst()
                        .flatMap(max -> firstAtOrAfter(existing, max)));
    }

    static Optional<Long> firstAtOrAfter(List<StoredRecord> existing, long timestampMs) {
        return existing.stream()
                .filter(record -> record.timestampMs() >= timestampMs)
                .map(StoredRecord::offset)
                .findFirst();
    }

    Optional<Long> offsetAt(long timestampMs) {
        return offsetAt(process(), timestampMs);
    }

    Optional<Long> offsetAt(TestProcess process, long timestampMs) {
        return value(list(process, ORDERS, timestampMs)).offset();
    }
}
