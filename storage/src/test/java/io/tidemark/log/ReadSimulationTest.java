package io.tidemark.log;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.log.ListOffsetsRequest.OffsetQuery;
import io.tidemark.range.RandomLog;
import io.tidemark.range.RandomLog.Timestamps;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Compares lookups and limited fetches with a full scan, while another process merges, compacts and deletes. The topic
 * becomes compacted late, so that compaction replaces objects which index entries still name.
 */
@Exhaustive
final class ReadSimulationTest {
    private static final int ROUNDS = 3;
    private static final int CHANGES_PER_ROUND = 70;
    private static final int READS_PER_STATE = 6;
    private static final int ANY_SIZE = 50 << 20;

    @Test
    void readsEqualAFullScanAfterEachWriteOfMaintenance() throws InterruptedException {
        SeededTestRunner.forEach(8, 50, seed -> {
            Run run = new Run(seed);
            for (int round = 0; round < ROUNDS; round++) {
                run.change(round);
                run.compareReads();
                run.log.maintain(afterEachItemWrite(run::compareReads));
            }
            run.log.assertAudited("seed " + seed);
        });
    }

    @Test
    void lookupsDuringMaintenanceEqualAFullScanAtOneOfTheirMoments() throws InterruptedException {
        SeededTestRunner.forEach(12, 150, seed -> {
            Run run = new Run(seed);
            for (int round = 0; round < ROUNDS; round++) {
                run.change(round);
                run.compareInterruptedLookups();
            }
        });
    }

    private static StoreInterceptor afterEachItemWrite(Runnable action) {
        return new FaultInjector().afterEach(call -> {
            if (call.isWrite() && call.key().startsWith("P#")) {
                action.run();
            }
        });
    }

    /** All records of a partition at one moment, also markers and aborted records. */
    private record Scan(PartitionOffsets offsets, List<StoredRecord> records) {
        Optional<Long> firstAtOrAfter(long timestampMs, IsolationLevel isolation) {
            return records.stream()
                    .filter(record -> record.timestampMs() >= timestampMs)
                    .findFirst()
                    .map(StoredRecord::offset)
                    .filter(offset -> offset < offsets.end(isolation));
        }
    }

    private static final class Run {
        final RandomLog log;
        final Random random;

        Run(long seed) {
            this.random = new Random(seed);
            List<Timestamps> kinds = List.of(Timestamps.values());
            this.log = new RandomLog(seed, kinds.get(Math.floorMod(seed, kinds.size())));
        }

        void change(int round) {
            log.change(CHANGES_PER_ROUND);
            if (round == 1) {
                log.startCompacting();
            }
        }

        void compareReads() {
            List<Scan> scans = scanAll();
            TestProcess reader = log.process();
            IsolationLevel isolation = anyIsolation();
            List<OffsetQuery> queries = anyQueries(scans);
            List<ResultOrError<OffsetLookupResult>> answers =
                    reader.listSeveralOffsets(new ListOffsetsRequest(isolation, false, queries));
            for (int i = 0; i < queries.size(); i++) {
                OffsetQuery query = queries.get(i);
                Scan scan = scans.get(query.partition().partition());
                assertThat(value(answers.get(i)).offset())
                        .as("%s", query)
                        .isEqualTo(scan.firstAtOrAfter(query.timestamp(), isolation));
            }
            compareFetches(
                    reader, queries.get(0), scans.get(queries.get(0).partition().partition()), isolation);
        }

        /** A limit must not change which records a reader gets first. */
        private void compareFetches(TestProcess reader, OffsetQuery query, Scan scan, IsolationLevel isolation) {
            long start = scan.firstAtOrAfter(query.timestamp(), isolation)
                    .orElse(scan.offsets().end(isolation));
            int limit = random.nextBoolean() ? 1 : 1 + random.nextInt(40);
            FetchRequest all = request(query.partition(), start, isolation);
            List<StoredRecord> expected = visible((FetchedBatches) reader.fetch(all), all);

            FetchedFromTime fromTime = value(
                    reader.fetchFromTime(query.timestamp(), all.withOffset(0).wanting(limit)));

            assertThat(fromTime.offset()).as("%s", query).isEqualTo(start);
            for (FetchedBatches limited :
                    List.of(fromTime.batches(), (FetchedBatches) reader.fetch(all.wanting(limit)))) {
                assertThat(visible(limited, all))
                        .as("%d records from %d", limit, start)
                        .hasSizeGreaterThanOrEqualTo(Math.min(limit, expected.size()))
                        .isEqualTo(expected.stream()
                                .filter(record -> record.offset() < limited.nextOffset())
                                .toList());
            }
        }

        /** Lets maintenance run between two store calls of one request. */
        void compareInterruptedLookups() {
            List<List<Scan>> moments = new ArrayList<>(List.of(scanAll()));
            List<OffsetQuery> queries = anyQueries(moments.get(0));
            IsolationLevel isolation = anyIsolation();
            Runnable scan = () -> moments.add(scanAll());
            TestProcess reader = log.process(new StoreInterceptor() {
                private int callsLeft = 1 + random.nextInt(queries.size() + 4);

                @Override
                public <T> T intercept(StoreCall call, Supplier<T> action) {
                    if (callsLeft-- == 0) {
                        log.maintain(afterEachItemWrite(scan));
                    }
                    return action.get();
                }
            });

            List<ResultOrError<OffsetLookupResult>> answers =
                    reader.listSeveralOffsets(new ListOffsetsRequest(isolation, false, queries));

            scan.run();
            for (int i = 0; i < queries.size(); i++) {
                OffsetQuery query = queries.get(i);
                assertThat(moments.stream()
                                .map(scans -> scans.get(query.partition().partition()))
                                .map(moment -> moment.firstAtOrAfter(query.timestamp(), isolation)))
                        .as("%s", query)
                        .contains(value(answers.get(i)).offset());
            }
        }

        private IsolationLevel anyIsolation() {
            return random.nextBoolean() ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
        }

        /** Asks for times at and beside those of the records. */
        private List<OffsetQuery> anyQueries(List<Scan> scans) {
            List<OffsetQuery> queries = new ArrayList<>();
            for (int i = 0; i < READS_PER_STATE; i++) {
                int number = random.nextInt(scans.size());
                List<StoredRecord> records = scans.get(number).records();
                long nearMs = records.isEmpty() || random.nextBoolean()
                        ? random.nextInt(RandomLog.TIME_SPAN_MS)
                        : records.get(random.nextInt(records.size())).timestampMs();
                queries.add(new OffsetQuery(
                        partition(number), Math.max(0, nearMs + random.nextInt(3) - 1), Optional.empty()));
            }
            return queries;
        }

        private List<Scan> scanAll() {
            return IntStream.range(0, log.topic.partitionCount())
                    .mapToObj(this::scan)
                    .toList();
        }

        private Scan scan(int number) {
            PartitionHead head = log.head(log.topic.partition(number));
            long low = head.offsets().low();
            FetchedBatches all = log.fetch(partition(number), low, ANY_SIZE);
            assertThat(all.nextOffset()).isLessThanOrEqualTo(head.offsets().high());
            List<StoredRecord> records = new ArrayList<>();
            for (StoredBatch batch : all.batches()) {
                batch.readTimestamps(found -> {
                    if (found.offset() >= low) {
                        records.add(StoredRecord.withoutContent(found.offset(), found.timestampMs()));
                    }
                });
            }
            return new Scan(PartitionOffsets.of(head), records);
        }

        private TopicPartition partition(int number) {
            return new TopicPartition(log.topic.name(), number);
        }
    }

    private static FetchRequest request(TopicPartition partition, long offset, IsolationLevel isolation) {
        return new FetchRequest(partition, offset, ANY_SIZE, isolation, Duration.ZERO, Optional.empty());
    }

    private static List<StoredRecord> visible(FetchedBatches fetched, FetchRequest request) {
        return fetched.visibleBatches(request.isolation()).stream()
                .flatMap(batch -> batch.records().stream())
                .filter(record -> record.offset() >= request.offset())
                .toList();
    }
}
