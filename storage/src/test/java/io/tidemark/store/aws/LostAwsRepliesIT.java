package io.tidemark.store.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.aws.LogWithLostRequests.FetchedValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that each acknowledged record is stored exactly once, even if S3 and DynamoDB requests or responses are lost.
 * A failed random test reports its seed.
 */
@NeedsAws
class LostAwsRepliesIT {
    private static final int BATCHES = 60;
    private static final int LOOKUP_EVERY = 10;
    private static final int MAX_SENDS = 30;
    private static final short EPOCH = 0;
    private static final List<AwsConnectionFault> QUICK_FAULTS = List.of(
            AwsConnectionFault.RESET,
            AwsConnectionFault.DROPPED_REPLY,
            AwsConnectionFault.CUT_REPLY,
            AwsConnectionFault.ERROR_500,
            AwsConnectionFault.ERROR_500_AFTER_EFFECT,
            AwsConnectionFault.ERROR_503,
            AwsConnectionFault.THROTTLED);

    private static final LossyAwsConnection WIRE = new LossyAwsConnection(AwsTestEndpoint.newStores());
    private static final FaultProxy PROXY = WIRE.proxy();

    @AfterAll
    static void close() {
        WIRE.close();
    }

    @AfterEach
    void finishLateRequests() {
        PROXY.releaseLate();
    }

    @WithEachTemporaryFault
    void appendIsRetriedOnlyAfterItsFirstAttemptCanNoLongerApply(AwsConnectionFault fault) {
        LogWithLostRequests log = logWithOneBatch("plain-" + fault, WIRE.stores(fault));
        PROXY.injectOnce("UpdateItem", fault);
        assertThat(baseOffset(log.produce("second", 20, Optional.empty()))).isEqualTo(1);
        assertThat(log.all()).extracting(FetchedValue::value).containsExactly("first", "second");
        assertSent("UpdateItem", headUpdates(fault), fault);
        assertSent("PutItem", 1, fault);
        PROXY.releaseLate();
        assertThat(log.all()).extracting(FetchedValue::value).containsExactly("first", "second");
    }

    @WithEachTemporaryFault
    void retriedIdempotentAppendIsStoredOnlyOnce(AwsConnectionFault fault) {
        LogWithLostRequests log = logWithOneBatch("idempotent-" + fault, WIRE.stores(fault));
        PROXY.injectOnce("UpdateItem", fault);
        Optional<ProducerIdAndSequence> idAndSequence = Optional.of(new ProducerIdAndSequence(7, EPOCH, 0));
        assertThat(baseOffset(log.produce("second", 20, idAndSequence))).isEqualTo(1);
        assertSent("UpdateItem", headUpdates(fault), fault);
        PROXY.releaseLate();
        assertThat(baseOffset(log.produce("second", 20, idAndSequence))).isEqualTo(1);
        assertThat(log.all()).extracting(FetchedValue::value).containsExactly("first", "second");
    }

    @WithEachTemporaryFault
    void smallBatchIsAppendedOnceIfTheReplyToItsUploadIsLost(AwsConnectionFault fault) {
        LogWithLostRequests log = logWithOneBatch("small-" + fault, WIRE.stores(fault));
        PROXY.injectOnce("PutItem", fault);
        assertThat(baseOffset(log.produce("second", 20, Optional.empty()))).isEqualTo(1);
        assertSent("PutItem", fault == AwsConnectionFault.NONE ? 1 : 2, fault);
        assertSent("UpdateItem", 1, fault);
        PROXY.releaseLate();
        assertThat(log.all()).extracting(FetchedValue::value).containsExactly("first", "second");
    }

    /**
     * Returns how many head updates an append sends if its first update has this fault. There are up to three:
     *
     * <ol>
     *   <li>The first update.
     *   <li>If its outcome is unknown: an update that cancels the first one, in case the first one arrives late.
     *   <li>If the first update was not applied: a retry.
     * </ol>
     */
    private static int headUpdates(AwsConnectionFault fault) {
        int rejecting = fault == AwsConnectionFault.NONE || fault == AwsConnectionFault.THROTTLED ? 0 : 1;
        boolean firstApplied = fault.reachesStore() && fault != AwsConnectionFault.LATE_REQUEST;
        return firstApplied ? 1 + rejecting : 2 + rejecting;
    }

    @Test
    void recordIsStoredOnceIfATimedOutHeadUpdateReachesDynamoDbLater() {
        LogWithLostRequests log = logWithOneBatch("late", WIRE.stores(AwsConnectionFault.LATE_REQUEST));
        PROXY.injectOnce("UpdateItem", AwsConnectionFault.LATE_REQUEST);
        assertThat(baseOffset(log.produce("second", 20, Optional.empty()))).isEqualTo(1);
        PROXY.releaseLate();
        assertThat(PROXY.reached("UpdateItem"))
                .as("the late first attempt, the update that rejects it, and the second attempt")
                .isGreaterThanOrEqualTo(3);
        assertThat(log.all()).extracting(FetchedValue::value).containsExactly("first", "second");
    }

    static long[] seeds() {
        return SeededTestRunner.seeds(SeededTestRunner.size(1, 4));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void acknowledgedRecordsAreStoredExactlyOnceDespiteRandomFaults(long seed) {
        PROXY.reset();
        RandomGenerator random = new SplittableRandom(seed);
        LogWithLostRequests log = new LogWithLostRequests("random-" + seed, WIRE.direct(), WIRE.stores(), seed);
        Map<String, Long> acknowledged = new HashMap<>();
        Set<String> unknown = new HashSet<>();
        int sequence = 0;
        for (int i = 0; i < BATCHES; i++) {
            String value = "v" + i;
            long timestampMs = random.nextInt(1_000);
            boolean idempotent = random.nextBoolean();
            Optional<ProducerIdAndSequence> idAndSequence =
                    idempotent ? Optional.of(new ProducerIdAndSequence(7, EPOCH, sequence)) : Optional.empty();
            PROXY.inject(_ -> random.nextInt(4) == 0
                    ? QUICK_FAULTS.get(random.nextInt(QUICK_FAULTS.size()))
                    : AwsConnectionFault.NONE);
            ResultOrError<BatchAppendResult> answer = produce(log, value, timestampMs, idAndSequence);
            if (answer instanceof ResultOrError.Success<BatchAppendResult> success) {
                acknowledged.put(value, success.value().baseOffset());
                sequence += idempotent ? 1 : 0;
            } else if (error(answer) == KafkaError.REQUEST_TIMED_OUT) {
                unknown.add(value);
            } else {
                assertThat(error(answer)).as("seed %d, %s", seed, value).isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);
            }
            if (i % LOOKUP_EVERY == LOOKUP_EVERY - 1) {
                lookUp(log, random.nextInt(1_000), seed);
            }
        }
        PROXY.reset();
        check(log.all(), acknowledged, unknown, seed);
    }

    /** Appends a record. Retries only if the append is idempotent, that is, if {@code idAndSequence} is present. */
    private static ResultOrError<BatchAppendResult> produce(
            LogWithLostRequests log, String value, long timestampMs, Optional<ProducerIdAndSequence> idAndSequence) {
        ResultOrError<BatchAppendResult> answer = log.produce(value, timestampMs, idAndSequence);
        for (int sends = 1;
                idAndSequence.isPresent()
                        && answer instanceof ResultOrError.Failure<BatchAppendResult>
                        && sends < MAX_SENDS;
                sends++) {
            answer = log.produce(value, timestampMs, idAndSequence);
        }
        if (idAndSequence.isPresent()) {
            assertThat(answer).isInstanceOf(ResultOrError.Success.class);
        }
        return answer;
    }

    /** Looks up a timestamp. The result must be the first offset with this or a later timestamp, or a storage error. */
    private static void lookUp(LogWithLostRequests log, long timestampMs, long seed) {
        Optional<Long> expected = log.all().stream()
                .filter(entry -> entry.timestampMs() >= timestampMs)
                .findFirst()
                .map(FetchedValue::offset);
        ResultOrError<Optional<Long>> answer = log.lookUp(timestampMs);
        if (answer instanceof ResultOrError.Success<Optional<Long>> success) {
            assertThat(success.value())
                    .as("seed %d, lookup at %d", seed, timestampMs)
                    .isEqualTo(expected);
        } else {
            assertThat(error(answer)).isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);
        }
    }

    private static void check(List<FetchedValue> log, Map<String, Long> acknowledged, Set<String> unknown, long seed) {
        Map<String, Long> found = new HashMap<>();
        for (int i = 0; i < log.size(); i++) {
            FetchedValue entry = log.get(i);
            assertThat(entry.offset()).as("seed %d, offsets have no gaps", seed).isEqualTo(i);
            assertThat(found.put(entry.value(), entry.offset()))
                    .as("seed %d, %s is stored once", seed, entry.value())
                    .isNull();
        }
        assertThat(found).as("seed %d", seed).containsAllEntriesOf(acknowledged);
        found.keySet().removeAll(acknowledged.keySet());
        assertThat(unknown).as("seed %d", seed).containsAll(found.keySet());
    }

    private static LogWithLostRequests logWithOneBatch(String topic, AwsStores lossy) {
        PROXY.reset();
        LogWithLostRequests log = new LogWithLostRequests(topic, WIRE.direct(), lossy, 1);
        assertThat(baseOffset(log.produce("first", 10, Optional.empty()))).isZero();
        PROXY.reset();
        return log;
    }

    /** Checks how many requests the SDK sent. An injected delay may cause extra retries. */
    private static void assertSent(String operation, int needed, AwsConnectionFault fault) {
        if (fault.isLate()) {
            assertThat(PROXY.sent(operation)).isGreaterThanOrEqualTo(needed);
        } else {
            assertThat(PROXY.sent(operation)).isEqualTo(needed);
        }
    }

    private static long baseOffset(ResultOrError<BatchAppendResult> answer) {
        assertThat(answer).isInstanceOf(ResultOrError.Success.class);
        return ((ResultOrError.Success<BatchAppendResult>) answer).value().baseOffset();
    }

    private static KafkaError error(ResultOrError<?> answer) {
        KafkaErrorDetails refusal = ((ResultOrError.Failure<?>) answer).details();
        return refusal.error();
    }
}
