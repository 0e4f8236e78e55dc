package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.KafkaError;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A lookup or fetch for tests that read a partition while maintenance moves or deletes its data. Each request can check
 * whether its response is correct.
 */
sealed interface LookupOrFetch {
    /** Returns lookups and fetches for each part of the log: the segments, the pages and the tail. */
    static List<LookupOrFetch> all(LogWithPendingMaintenance log) {
        long high = log.offsets().high();
        List<LookupOrFetch> requests = new ArrayList<>(List.of(
                new Lookup(-1),
                new Lookup(-2),
                new Lookup(-3),
                new Lookup(0),
                new Lookup(log.timestampMs(LogWithPendingMaintenance.LOG_START)),
                new Lookup(log.timestampMs(LogWithPendingMaintenance.PAGED) + 1),
                new Lookup(log.timestampMs(high - 2)),
                new Lookup(log.timestampMs(
                        log.scanMaximum(LogWithPendingMaintenance.PAGED).orElseThrow())),
                new Lookup(log.timestampMs(log.scanMaximum(0).orElseThrow()))));
        for (long offset : new long[] {
            LogWithPendingMaintenance.LOG_START,
            LogWithPendingMaintenance.PAGED - 1,
            LogWithPendingMaintenance.PAGED + 50,
            high - 1
        }) {
            requests.add(new FetchFromOffset(offset));
        }
        return requests;
    }

    /**
     * Sends this request and checks the response. If the log changes meanwhile, the response may match either the old
     * or the new state.
     */
    void check(LogWithPendingMaintenance log, TestProcess tidemark, String where);

    /**
     * A lookup by timestamp.
     *
     * @param timestamp a time in epoch milliseconds, or one of Kafka's special values, such as -1 for the latest offset
     */
    record Lookup(long timestamp) implements LookupOrFetch {
        @Override
        public void check(LogWithPendingMaintenance log, TestProcess tidemark, String where) {
            long lowBefore = log.offsets().low();
            OffsetLookupResult answer = SweepEnvironment.value(tidemark.listOffsets(new ListOffsetsRequest(
                            IsolationLevel.READ_UNCOMMITTED,
                            false,
                            List.of(new ListOffsetsRequest.OffsetQuery(
                                    new TopicPartition(log.topic.name(), 0), timestamp, Optional.empty()))))
                    .get(0));
            long lowAfter = log.offsets().low();
            assertThat(answer.offset())
                    .as("%s, %s", this, where)
                    .isIn(expected(log, lowBefore), expected(log, lowAfter));
            if (timestamp >= 0) {
                assertThat(answer.timestampMs()).isEqualTo(answer.offset().map(log::timestampMs));
            }
        }

        private Optional<Long> expected(LogWithPendingMaintenance log, long low) {
            if (timestamp == -1) {
                return Optional.of(log.offsets().high());
            }
            if (timestamp == -2) {
                return Optional.of(low);
            }
            return timestamp == -3 ? log.scanMaximum(low) : log.scan(low, timestamp);
        }
    }

    /** A fetch that begins at this offset. */
    record FetchFromOffset(long offset) implements LookupOrFetch {
        private static final int SIZE_BYTES = 2_000;

        @Override
        public void check(LogWithPendingMaintenance log, TestProcess tidemark, String where) {
            FetchResult answer = tidemark.fetch(new FetchRequest(
                    new TopicPartition(log.topic.name(), 0),
                    offset,
                    SIZE_BYTES,
                    IsolationLevel.READ_UNCOMMITTED,
                    Duration.ZERO,
                    Optional.empty()));
            if (answer instanceof FetchResult.OutOfRange out) {
                assertThat(out.details().error()).isEqualTo(KafkaError.OFFSET_OUT_OF_RANGE);
                assertThat(offset)
                        .as("%s, %s", this, where)
                        .isLessThan(log.offsets().low());
                return;
            }
            assertThat(answer).as("%s, %s", this, where).isInstanceOf(FetchedBatches.class);
            checkRecords(log, ((FetchedBatches) answer).batches(), where);
        }

        private void checkRecords(LogWithPendingMaintenance log, List<StoredBatch> batches, String where) {
            assertThat(batches).as("%s, %s", this, where).isNotEmpty();
            long base = offset - offset % LogWithPendingMaintenance.RECORDS_A_BATCH;
            long next = batches.get(0).records().get(0).offset();
            assertThat(next)
                    .as("%s, %s: only a trim cuts a batch", this, where)
                    .isIn(base, Math.max(base, log.offsets().low()))
                    .isLessThanOrEqualTo(offset);
            for (StoredBatch batch : batches) {
                for (StoredRecord record : batch.verified().records()) {
                    assertThat(record.offset()).as("%s, %s", this, where).isEqualTo(next);
                    assertThat(record.timestampMs()).isEqualTo(log.timestampMs(next));
                    next++;
                }
            }
        }
    }
}
