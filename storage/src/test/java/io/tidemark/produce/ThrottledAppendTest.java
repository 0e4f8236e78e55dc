package io.tidemark.produce;

import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.KafkaError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests appends while the table throttles all requests. Pauses move the simulated clock. */
final class ThrottledAppendTest {
    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final List<Duration> pauses = new ArrayList<>();
    private final FaultInjector faults = new FaultInjector().withCause(Kind.THROTTLED);
    private final TestProcess process = env.process(
            faults,
            new RuntimeEnvironment(
                    env.clock(),
                    new Random(1),
                    pause -> {
                        pauses.add(pause);
                        env.passes(pause);
                    },
                    Runnable::run));

    @ParameterizedTest
    @EnumSource(
            value = CallType.class,
            names = {"GET", "PUT_OBJECT", "UPDATE"})
    void appendOutlastsTenSecondsOfThrottling(CallType throttled) {
        throttle(throttled, Duration.ofSeconds(10));

        assertThat(value(append(RequestDeadline.NONE)).baseOffset()).isZero();

        assertThat(env.head(0).offsets().high()).isEqualTo(1);
        assertThat(pauses).as("the pauses grow").hasSizeBetween(10, 25);
        assertThat(pauses.stream().skip(6).distinct())
                .as("the longest pauses differ")
                .hasSizeGreaterThan(3);
    }

    @ParameterizedTest
    @EnumSource(
            value = CallType.class,
            names = {"GET", "PUT_OBJECT", "UPDATE"})
    void throttledAppendGivesUpAtItsDeadlineAndSaysWhy(CallType throttled) {
        throttle(throttled, Duration.ofHours(1));
        Instant deadline = env.now().plusSeconds(5);

        ResultOrError<BatchAppendResult> result = append(new RequestDeadline(deadline));

        assertThat(env.now()).isBetween(deadline.minusSeconds(1), deadline);
        assertThat(result).isInstanceOfSatisfying(ResultOrError.Failure.class, failure -> {
            assertThat(failure.details().error()).isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);
            assertThat(failure.details().message()).contains("is throttling requests");
        });
        assertThat(env.head(0).offsets().high()).isZero();
    }

    @Test
    void throttledAppendWithoutADeadlineGivesUpBeforeItsClient() {
        throttle(CallType.UPDATE, Duration.ofHours(1));

        assertThat(append(RequestDeadline.NONE)).isInstanceOf(ResultOrError.Failure.class);

        assertThat(Duration.between(TopicEnvironment.START, env.now()))
                .isBetween(ThrottlingPauses.MAX_TOTAL.minusSeconds(1), ThrottlingPauses.MAX_TOTAL);
    }

    private void throttle(CallType kind, Duration time) {
        Instant end = env.now().plus(time);
        faults.fail(call -> call.kind() == kind
                && (kind != CallType.GET
                        || call.isFor(PartitionHead.key(env.topic().partition(0))))
                && env.now().isBefore(end));
    }

    private ResultOrError<BatchAppendResult> append(RequestDeadline deadline) {
        PartitionBatch batch =
                new PartitionBatch(TopicEnvironment.partition(0), idempotent(idAndSequence(7, 0, 0), "a", 1));
        return process.produce(new ProduceRequest(Optional.empty(), List.of(batch), deadline))
                .get(0);
    }
}
