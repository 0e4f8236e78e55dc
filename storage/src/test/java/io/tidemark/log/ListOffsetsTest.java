package io.tidemark.log;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.list;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.ListOffsetsRequest.OffsetQuery;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ListOffsetsTest {
    private static final long LATEST = org.apache.kafka.common.requests.ListOffsetsRequest.LATEST_TIMESTAMP;
    private static final long EARLIEST = org.apache.kafka.common.requests.ListOffsetsRequest.EARLIEST_TIMESTAMP;
    private static final long MAX_TIMESTAMP = org.apache.kafka.common.requests.ListOffsetsRequest.MAX_TIMESTAMP;
    private static final long EARLIEST_LOCAL =
            org.apache.kafka.common.requests.ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP;
    private static final long LATEST_TIERED =
            org.apache.kafka.common.requests.ListOffsetsRequest.LATEST_TIERED_TIMESTAMP;
    private static final long EARLIEST_PENDING_UPLOAD =
            org.apache.kafka.common.requests.ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP;

    private final TopicEnvironment env = TopicEnvironment.inMemory(2);
    private final TestProcess process = env.process();

    @Test
    void emptyPartitionEndsAtOffsetZeroAndMatchesNoTimestamp() {
        assertThat(list(process, 0, LATEST)).isEqualTo(offset(0));
        assertThat(list(process, 0, EARLIEST)).isEqualTo(offset(0));
        assertThat(list(process, 0, MAX_TIMESTAMP)).isEqualTo(ResultOrError.of(OffsetLookupResult.NO_MATCH));
        assertThat(list(process, 0, EARLIEST_LOCAL)).isEqualTo(offset(0));
        assertThat(list(process, 0, LATEST_TIERED)).isEqualTo(ResultOrError.of(OffsetLookupResult.NO_MATCH));
        assertThat(list(process, 0, EARLIEST_PENDING_UPLOAD)).isEqualTo(offset(0));
        assertThat(list(process, 0, 0)).isEqualTo(ResultOrError.of(OffsetLookupResult.NO_MATCH));
    }

    @Test
    void offsetOrEndNeverSkipsARecordThatIsAppendedMeanwhile() {
        value(produce(process, 0, plain("old", 10)));
        FaultInjector writer = new FaultInjector().afterEach(_ -> value(produce(process, 0, plain("old", 10))));
        long[] endWhenTheHeadWasRead = {-1};
        writer.beforeFirst(
                call -> call.key().endsWith(" H"),
                () -> endWhenTheHeadWasRead[0] = env.head(0).offsets().high());

        long start = offsetOrEnd(env.process(writer), 11, IsolationLevel.READ_UNCOMMITTED);

        assertThat(start)
                .isEqualTo(endWhenTheHeadWasRead[0])
                .isLessThan(env.head(0).offsets().high());
    }

    @Test
    void offsetOrEndIsTheMatchOrTheEndThatTheReaderMaySee() {
        value(produce(process, 0, plain("stable", -1)));
        value(new TransactionWritingProcess(env).write(0, new ProducerEpoch(7, (short) 0), 0));

        assertThat(offsetOrEnd(process, 0, IsolationLevel.READ_UNCOMMITTED)).isEqualTo(1);
        assertThat(offsetOrEnd(process, Long.MAX_VALUE, IsolationLevel.READ_UNCOMMITTED))
                .isEqualTo(2);
        assertThat(offsetOrEnd(process, Long.MAX_VALUE, IsolationLevel.READ_COMMITTED))
                .isEqualTo(1);
        assertThat(offsetOrEnd(process, EARLIEST, IsolationLevel.READ_COMMITTED))
                .isZero();
    }

    private static long offsetOrEnd(TestProcess process, long timestamp, IsolationLevel isolation) {
        OffsetQuery query = new OffsetQuery(TopicEnvironment.partition(0), timestamp, Optional.empty());
        return value(process.findOffsetsOrEnd(new ListOffsetsRequest(isolation, false, List.of(query)))
                .get(0));
    }

    @Test
    void readCommittedLookupIgnoresRecordOfOpenTransaction() {
        value(produce(process, 0, plain("stable", -1)));
        value(new TransactionWritingProcess(env).write(0, new ProducerEpoch(7, (short) 0), 0));
        for (IsolationLevel isolation : IsolationLevel.values()) {
            ListOffsetsRequest.OffsetQuery late = new OffsetQuery(TopicEnvironment.partition(0), 0, Optional.empty());

            ResultOrError<OffsetLookupResult> answer = process.listOffsets(
                            new ListOffsetsRequest(isolation, false, List.of(late)))
                    .get(0);

            assertThat(value(answer).offset())
                    .as("%s", isolation)
                    .isEqualTo(isolation == IsolationLevel.READ_COMMITTED ? Optional.empty() : Optional.of(1L));
        }
    }

    /**
     * After DeleteRecords removes the record with the largest timestamp, the segment still lists that timestamp as its
     * maximum. The lookup must return the largest timestamp of the remaining records.
     */
    @Test
    void lookupOfMaxTimestampIgnoresDeletedRecord() {
        for (long time : new long[] {900, 500, 400, 500}) {
            value(produce(process, 0, plain("a", TopicEnvironment.START_MS + time)));
        }
        for (Duration later : List.of(Duration.ofMinutes(20), Duration.ofHours(25))) {
            env.clock().advance(later);
            new MaintenanceRunner(env.objects(), env.items(), env.environment(), MaintenanceSettings.USUAL)
                    .run(new MaintenanceRequest(Duration.ofMinutes(10), Set.of(), Set.of(TopicEnvironment.TOPIC)));
        }
        assertThat(env.head(0).offsets().merged()).isEqualTo(4);
        value(process.deleteRecords(new DeleteRecordsRequest(
                        TopicEnvironment.TOPIC,
                        List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(1L)))))
                .get(0));

        OffsetLookupResult found = value(list(process, 0, MAX_TIMESTAMP));

        assertThat(found.offset()).hasValue(1L);
        assertThat(found.timestampMs()).hasValue(TopicEnvironment.START_MS + 500);
    }

    @Test
    void lookupByTimestampIgnoresRecordsBelowLogStart() {
        value(produce(process, 0, plain("a", 100, 400, 300)));
        value(produce(process, 0, plain("b", 200, 400)));
        deleteTo(2);

        assertThat(list(process, 0, LATEST)).isEqualTo(offset(5));
        assertThat(list(process, 0, EARLIEST)).isEqualTo(offset(2));
        assertThat(list(process, 0, EARLIEST_LOCAL)).isEqualTo(offset(2));
        assertThat(list(process, 0, MAX_TIMESTAMP)).isEqualTo(match(4, 400));
        assertThat(list(process, 0, 0)).isEqualTo(match(2, 300));
        assertThat(list(process, 0, 301)).isEqualTo(match(4, 400));
        assertThat(list(process, 0, 401)).isEqualTo(ResultOrError.of(OffsetLookupResult.NO_MATCH));
    }

    @Test
    void latestOffsetIsUnchangedAfterDeletingAllRecords() {
        value(produce(process, 0, plain("a", 100, 400, 300)));
        deleteTo(3);

        assertThat(list(process, 0, LATEST)).isEqualTo(offset(3));
        assertThat(list(process, 0, EARLIEST)).isEqualTo(offset(3));
        assertThat(list(process, 0, MAX_TIMESTAMP)).isEqualTo(ResultOrError.of(OffsetLookupResult.NO_MATCH));
        assertThat(list(process, 0, 100)).isEqualTo(ResultOrError.of(OffsetLookupResult.NO_MATCH));
    }

    @Test
    void earliestAndLatestOffsetsCanIncludeRecordTimestamps() {
        value(produce(process, 0, plain("a", 100, 400, 300)));
        value(produce(process, 0, plain("b", 200, 500)));
        deleteTo(1);

        assertThat(withTimestamps(LATEST)).isEqualTo(match(5, 500));
        assertThat(withTimestamps(EARLIEST)).isEqualTo(match(1, 400));
        assertThat(withTimestamps(EARLIEST_LOCAL)).isEqualTo(offset(1));

        deleteTo(5);
        assertThat(withTimestamps(LATEST)).isEqualTo(offset(5));
        assertThat(withTimestamps(EARLIEST)).isEqualTo(offset(5));
    }

    @Test
    void listOffsetsRejectsOnlyThePartitionThatIsRequestedTwice() {
        List<ResultOrError<OffsetLookupResult>> answers = process.listOffsets(request(
                entry(0, LATEST, Optional.empty()),
                entry(1, LATEST, Optional.empty()),
                entry(0, EARLIEST, Optional.empty())));

        assertRefused(answers.get(0), KafkaError.INVALID_REQUEST);
        assertThat(answers.get(1)).isEqualTo(offset(0));
        assertRefused(answers.get(2), KafkaError.INVALID_REQUEST);
    }

    @Test
    void lookupRejectsUnknownNegativeTimestamp() {
        for (long timestamp : List.of(-7L, -1_000L, (long) Integer.MIN_VALUE - 1, Long.MIN_VALUE)) {
            assertRefused(list(process, 0, timestamp), KafkaError.UNSUPPORTED_VERSION);
        }
    }

    @Test
    void lookupChecksTimestampFirstThenPartitionThenLeaderEpoch() {
        TopicPartition unknown = new TopicPartition(new TopicName("unknown"), 0);

        List<ResultOrError<OffsetLookupResult>> answers = process.listOffsets(request(
                new OffsetQuery(unknown, -7, Optional.empty()),
                entry(2, LATEST, Optional.of(3)),
                entry(-1, LATEST, Optional.empty()),
                entry(0, LATEST, Optional.of(1)),
                entry(1, LATEST, Optional.of(-2))));

        assertRefused(answers.get(0), KafkaError.UNSUPPORTED_VERSION);
        assertRefused(answers.get(1), KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertRefused(answers.get(2), KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertRefused(answers.get(3), KafkaError.UNKNOWN_LEADER_EPOCH);
        assertRefused(answers.get(4), KafkaError.FENCED_LEADER_EPOCH);
    }

    @Test
    void storeFailureInOnePartitionDoesNotAffectLookupsInOthers() {
        value(produce(process, 0, plain("a", 100)));
        value(produce(process, 1, plain("b", 200)));
        TestProcess cut = env.process(new FaultInjector().fail(call -> call.kind() == CallType.GET_OBJECT));

        List<ResultOrError<OffsetLookupResult>> answers =
                cut.listOffsets(request(entry(0, 50, Optional.empty()), entry(1, LATEST, Optional.empty())));

        assertRefused(answers.get(0), KafkaError.KAFKA_STORAGE_ERROR);
        assertThat(answers.get(1)).isEqualTo(offset(1));
    }

    /** With unlimited parallelism, a request for thousands of partitions could run out of memory. */
    @Test
    void listOffsetsSearchesAtMost32PartitionsInParallel() {
        TopicName many = new TopicName("many");
        int partitions = 2 * LookupRound.MAX_AT_ONCE + 1;
        env.create(many, partitions);
        for (int partition = 0; partition < partitions; partition++) {
            // A record without a time has no batch location, so it takes a search.
            value(TopicEnvironment.produce(process, new TopicPartition(many, partition), plain("a", -1)));
        }
        List<Runnable> offered = new ArrayList<>();
        List<Integer> seen = new ArrayList<>();
        StoreInterceptor counting = new FaultInjector().beforeEach((call, _) -> {
            if (call.isForObjects()) {
                seen.add(offered.size());
            }
        });
        // Use an executor that only collects tasks, so that the test can count the parallel lookups.
        RuntimeEnvironment alone = new RuntimeEnvironment(
                env.clock(), env.environment().random(), env.environment().sleeper(), offered::add);

        List<ResultOrError<OffsetLookupResult>> answers = env.process(counting, alone)
                .listOffsets(request(IntStream.range(0, partitions)
                        .mapToObj(partition ->
                                new OffsetQuery(new TopicPartition(many, partition), MAX_TIMESTAMP, Optional.empty()))
                        .toArray(OffsetQuery[]::new)));

        assertThat(answers)
                .hasSize(partitions)
                .allMatch(answer -> value(answer).offset().isPresent());
        int forLocations = partitions - 1;
        assertThat(seen.get(0)).isEqualTo(forLocations + LookupRound.MAX_AT_ONCE - 1);
    }

    @Test
    void listOffsetsOfDeletedTopicFailsEvenIfTopicIsCached() {
        list(process, 0, LATEST);
        value(env.process().topics().delete(TopicEnvironment.TOPIC));

        assertRefused(list(process, 0, LATEST), KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertRefused(list(process, 0, LATEST), KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    }

    private ResultOrError<OffsetLookupResult> withTimestamps(long target) {
        return process.listOffsets(new ListOffsetsRequest(
                        IsolationLevel.READ_COMMITTED, true, List.of(entry(0, target, Optional.empty()))))
                .get(0);
    }

    private void deleteTo(long offset) {
        value(process.deleteRecords(new DeleteRecordsRequest(
                        TopicEnvironment.TOPIC,
                        List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(offset)))))
                .get(0));
    }

    private static ListOffsetsRequest request(OffsetQuery... entries) {
        return new ListOffsetsRequest(IsolationLevel.READ_UNCOMMITTED, false, List.of(entries));
    }

    private static OffsetQuery entry(int partition, long timestamp, Optional<Integer> epoch) {
        return new OffsetQuery(TopicEnvironment.partition(partition), timestamp, epoch);
    }

    private static ResultOrError<OffsetLookupResult> offset(long offset) {
        return ResultOrError.of(new OffsetLookupResult(Optional.of(offset), Optional.empty(), Optional.of(0)));
    }

    private static ResultOrError<OffsetLookupResult> match(long offset, long timestampMs) {
        return ResultOrError.of(new OffsetLookupResult(Optional.of(offset), Optional.of(timestampMs), Optional.of(0)));
    }

    private static void assertRefused(ResultOrError<OffsetLookupResult> answer, KafkaError error) {
        assertThat(answer)
                .isInstanceOfSatisfying(
                        ResultOrError.Failure.class,
                        refused -> assertThat(refused.details().error()).isEqualTo(error));
    }
}
