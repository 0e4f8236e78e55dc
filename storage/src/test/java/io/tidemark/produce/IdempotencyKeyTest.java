package io.tidemark.produce;

import static io.tidemark.simulation.TopicEnvironment.START_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.producer.IdempotencyKey;
import io.tidemark.producer.ProducerState;
import io.tidemark.producer.SequenceRules;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.RecordHeader;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class IdempotencyKeyTest {
    private static final Optional<Integer> ANY_PARTITION = Optional.empty();
    private static final Optional<String> NO_KEY = Optional.empty();

    private final TopicEnvironment env = TopicEnvironment.inMemory(5);

    @Test
    void repeatedRequestWithIdempotencyKeyReturnsTheOriginalOffsets() {
        List<ProduceRecordsRequest.RecordWithPartition> entries = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            entries.add(entry(ANY_PARTITION, Optional.of("k" + i)));
        }
        entries.add(entry(ANY_PARTITION, NO_KEY));
        ProduceRecordsRequest request = request(TopicEnvironment.TOPIC, entries);

        List<ResultOrError<RecordAppendResult>> first = env.process().produceRecords(request);

        assertThat(env.process().produceRecords(request))
                .isEqualTo(first.stream()
                        .map(result -> result.map(stored -> new RecordAppendResult(
                                stored.partition(), stored.offset(), stored.timestampMs(), true, false)))
                        .toList());
        assertThat(recordCount()).isEqualTo(21);
        env.process()
                .produceRecords(request.withIdempotencyKey(Optional.of("order 10")))
                .forEach(TopicEnvironment::value);
        assertThat(recordCount()).isEqualTo(42);
    }

    @Test
    void repetitionOfATrimmedBatchGetsItsOffsets() {
        TopicEnvironment.value(env.process()
                .topics()
                .alterConfigs(TopicEnvironment.TOPIC, List.of(TopicConfigChange.set("retention.ms", "-1"))));
        env.process().produceRecords(requestTo("0 0 0")).forEach(TopicEnvironment::value);
        env.deleteBefore(TopicEnvironment.partition(0), 1);
        env.passes(Duration.ofHours(25));
        env.runDue(StoreInterceptor.NONE);
        assertThat(env.fetch(TopicEnvironment.partition(0), 1, 1_000)
                        .batches()
                        .get(0)
                        .recordCount())
                .isEqualTo(2);

        assertThat(env.process().produceRecords(requestTo("0 0 0")))
                .map(TopicEnvironment::value)
                .isNotEmpty()
                .allMatch(result -> result.repeated() && !result.differs())
                .extracting(RecordAppendResult::offset)
                .containsExactly(0L, 1L, 2L);
    }

    /** The first request has two records for partition 0. Each case lists the partitions of the second one's records. */
    @ParameterizedTest
    @ValueSource(strings = {"0", "0 0 0", "0 0 1", "0 1"})
    void reusedKeyWithAnotherNumberOfRecordsIsRefused(String partitions) {
        env.process().produceRecords(requestTo("0 0")).forEach(TopicEnvironment::value);

        assertThat(env.process().produceRecords(requestTo(partitions)))
                .containsOnly(ResultOrError.failure(IdempotencyKey.REUSED));
        assertThat(recordCount()).isEqualTo(2);
    }

    @Test
    void repeatedKeyMarksExactlyTheRecordsWithOtherContent() {
        NewRecord same = entry(ANY_PARTITION, NO_KEY).record();
        List<RecordHeader> header = List.of(new RecordHeader("h", Optional.empty()));
        env.process().produceRecords(requestTo("0 0 0 0 0")).forEach(TopicEnvironment::value);

        List<ProduceRecordsRequest.RecordWithPartition> again = Stream.of(
                        new NewRecord(START_MS, Optional.of(Bytes.EMPTY), same.value(), List.of()),
                        same,
                        new NewRecord(START_MS, same.key(), Optional.empty(), List.of()),
                        new NewRecord(START_MS + 1, same.key(), same.value(), List.of()),
                        new NewRecord(START_MS, same.key(), same.value(), header))
                .map(record -> new ProduceRecordsRequest.RecordWithPartition(Optional.of(0), record))
                .toList();

        assertThat(env.process().produceRecords(request(TopicEnvironment.TOPIC, again)))
                .map(TopicEnvironment::value)
                .isNotEmpty()
                .allMatch(RecordAppendResult::repeated)
                .extracting(RecordAppendResult::differs)
                .containsExactly(true, false, true, false, true);
        assertThat(recordCount()).isEqualTo(5);
    }

    @Test
    void firstRequestIsNoRepetitionIfAReplyOfTheStoreIsLost() {
        FaultInjector lossy = new FaultInjector().lose(StoreCall::isHeadUpdate, 1, FaultInjector.Loss.LOST_REPLY);

        assertThat(env.process(lossy).produceRecords(requestTo("0")))
                .containsExactly(ResultOrError.of(new RecordAppendResult(0, 0, START_MS, false, false)));
        assertThat(lossy.triggered()).isTrue();
    }

    @Test
    void storedBatchThatCannotBeReadBackHasAnUnknownOutcome() {
        env.process().produceRecords(requestTo("0")).forEach(TopicEnvironment::value);
        AtomicInteger calls = new AtomicInteger();
        env.process(new FaultInjector().fail(_ -> calls.incrementAndGet() < 0)).produceRecords(requestTo("0"));
        // The last call of a repeated request reads the stored batch, and the outage begins there.
        FaultInjector outage = new FaultInjector().fail(_ -> calls.decrementAndGet() <= 0);

        assertThat(env.process(outage).produceRecords(requestTo("0")))
                .containsExactly(ResultOrError.failure(BatchAppendResult.OUTCOME_UNKNOWN));
    }

    @Test
    void keyThatWasStoredWithoutTheSizeOfItsRequestIsStillADuplicate() {
        ProducerState stored = new ProducerState((short) 0, 2, 0, List.of(new ProducerState.Batch(2, 40)));
        ProducerIdAndSequence repeated =
                IdempotencyKey.idAndSequence(env.topic().id(), "order 9", 7);

        assertThat(IdempotencyKey.judgeRepeated(stored, repeated, 2))
                .isEqualTo(new SequenceRules.Verdict.AlreadyAppended(40));
        assertThat(IdempotencyKey.judgeRepeated(stored, repeated, 3))
                .isEqualTo(new SequenceRules.Verdict.InvalidBatch(IdempotencyKey.REUSED));
    }

    private static ProduceRecordsRequest requestTo(String partitions) {
        return request(
                TopicEnvironment.TOPIC,
                Arrays.stream(partitions.split(" "))
                        .map(partition -> entry(Optional.of(Integer.parseInt(partition)), NO_KEY))
                        .toList());
    }

    @Test
    void partlyFailedRequestCanBeRetriedWithoutDuplicates() {
        ProduceRecordsRequest request =
                request(TopicEnvironment.TOPIC, List.of(entry(Optional.of(0), NO_KEY), entry(Optional.of(1), NO_KEY)));
        String second = PartitionHead.key(env.topic().partition(1)).partitionKey();
        FaultInjector outage = new FaultInjector()
                .fail(call -> call.isHeadUpdate() && call.key().startsWith(second));
        assertThat(env.process(outage).produceRecords(request).get(1)).isInstanceOf(ResultOrError.Failure.class);
        assertThat(recordCount()).isEqualTo(1);

        env.process().produceRecords(request).forEach(TopicEnvironment::value);

        assertThat(recordCount()).isEqualTo(2);
    }

    @Test
    void idempotencyKeyCanBeReusedAfterARejectedRequest() {
        TopicName compacted = new TopicName("compacted");
        TopicEnvironment.value(env.process()
                .topics()
                .create(new NewTopic("compacted", Optional.of(1), Map.of("cleanup.policy", "compact"))));
        ProduceRecordsRequest.RecordWithPartition valid = entry(ANY_PARTITION, Optional.of("x"));
        FaultInjector gate = new FaultInjector();

        assertThat(env.process(gate).produceRecords(request(compacted, List.of(valid, entry(ANY_PARTITION, NO_KEY)))))
                .hasSize(2)
                .allSatisfy(answer -> assertThat(answer).isInstanceOf(ResultOrError.Failure.class));
        assertThat(gate.count(CallType.PUT_OBJECT)).isZero();

        env.process(gate)
                .produceRecords(request(compacted, List.of(valid, valid)))
                .forEach(TopicEnvironment::value);
        assertThat(gate.count(CallType.PUT_OBJECT)).isEqualTo(1);
    }

    @Test
    void producerIdThatIsReservedForIdempotencyKeysIsRejected() {
        ProducerIdAndSequence reserved =
                IdempotencyKey.idAndSequence(env.topic().id(), "order 9", 1);
        ProduceRecordsRequest request = new ProduceRecordsRequest(
                TopicEnvironment.TOPIC,
                List.of(entry(Optional.of(0), NO_KEY)),
                Optional.of(reserved),
                Optional.empty());

        assertThat(env.process().produceRecords(request).get(0)).isInstanceOf(ResultOrError.Failure.class);
    }

    private long recordCount() {
        return IntStream.range(0, env.topic().partitionCount())
                .mapToLong(partition -> env.head(partition).offsets().high())
                .sum();
    }

    private static ProduceRecordsRequest request(
            TopicName topic, List<ProduceRecordsRequest.RecordWithPartition> entries) {
        return new ProduceRecordsRequest(topic, entries, Optional.empty(), Optional.empty())
                .withIdempotencyKey(Optional.of("order 9"));
    }

    private static ProduceRecordsRequest.RecordWithPartition entry(Optional<Integer> partition, Optional<String> key) {
        return new ProduceRecordsRequest.RecordWithPartition(
                partition, new NewRecord(START_MS, key.map(Bytes::utf8), Optional.of(Bytes.utf8("v")), List.of()));
    }
}
