package io.tidemark.queue.function;

import static io.tidemark.queue.function.FunctionEnvironment.HANDLED;
import static io.tidemark.queue.function.FunctionEnvironment.THROTTLED;
import static io.tidemark.queue.function.FunctionEnvironment.header;
import static io.tidemark.queue.function.FunctionEnvironment.jobs;
import static io.tidemark.queue.function.FunctionEnvironment.rejecting;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.queue.function.FunctionEnvironment.Invocation;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.store.SeededTestRunner;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits and locks that are made for a crash must not hold up a queue after a smaller trouble. */
@Exhaustive
final class SmallTroublesTest {
    private static final Response NOT_FOUND = new Response.Unavailable("HTTP status 404", false, Duration.ZERO, true);

    private final FunctionEnvironment env = new FunctionEnvironment(1);

    /** @param hanging the number of the call that hangs. The fourth is the only one that the pauses have left. */
    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void callThatHangsDoesNotTakeTheOnlyCallThatRefusalsHaveLeft(int hanging) {
        env.answer(_ -> env.calls.size() == hanging
                ? env.handledAfter(SubscriberInvoker.CALL_LIMIT)
                : env.calls.size() <= 4 ? THROTTLED : HANDLED);
        env.setFunction(10, 1);
        env.append(0, "a");
        env.seconds(1);
        env.append(0, hanging == 1 ? new String[] {"b"} : new String[] {"b", "c"});
        env.seconds(9);
        env.append(0, jobs(20));

        env.seconds(20);

        assertThat(env.running()).isEqualTo(1);
        assertThat(env.status().lag()).isEqualTo(1);
    }

    /** Each store call of a run is once the first that fails. */
    @ParameterizedTest
    @CsvSource({"20, BEFORE", "20, AFTER", "100, AFTER", "300, BEFORE"})
    void outageOfTheStoreCostsNoDeliveryAndAtMostTwoMinutesMore(int seconds, FaultInjector.Stop stop) {
        for (int number = 1; ; number++) {
            FunctionEnvironment faulty = new FunctionEnvironment(1);
            faulty.answer(call -> call.values().contains("bad") ? rejecting(0, "no price") : HANDLED);
            faulty.faults.stopAt(number, stop);
            faulty.append(0, "a", "bad");
            faulty.setFunction(1, 1);
            faulty.seconds(seconds);
            if (!faulty.faults.triggered()) {
                assertThat(number).isGreaterThan(20);
                return;
            }
            faulty.faults.heal();

            faulty.seconds(120);

            assertThat(faulty.values()).as("call %d", number).containsExactly(List.of("a"), List.of("bad"));
            assertThat(faulty.calls).extracting(Invocation::deliveryCount).containsOnly(1);
            assertThat(faulty.status().lag()).as("call %d", number).isZero();
            assertThat(faulty.deadLetters())
                    .as("call %d", number)
                    .extracting(deadLetter -> header(deadLetter, "message"))
                    .containsOnly("no price");
        }
    }

    @Test
    void deadLetterThatCannotBeAppendedForSomeSecondsIsNotLeftToTheEndOfItsLock() {
        env.answer(_ -> rejecting(0, "no price"));
        env.faults.fail(call -> call.isHeadUpdate() && !env.calls.isEmpty());
        env.append(0, "bad");
        env.setFunction(1, 1);
        env.seconds(20);
        env.faults.heal();

        env.seconds(60);

        assertThat(env.deadLetters()).hasSize(1);
        assertThat(env.calls).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1500, 10, 180", "1500, 1, 360", "5000, 10, 600"})
    void slowStoreDelaysRecordsButTheRunGoesOn(long requestMs, int batchSize, long seconds) {
        for (String job : jobs(150)) {
            env.append(0, job);
        }
        env.faults.beforeEach((_, _) -> env.time.sleep(Duration.ofMillis(requestMs)));
        env.setFunction(10, batchSize);

        env.seconds(seconds);

        assertThat(env.values().stream().flatMap(List::stream)).containsExactlyInAnyOrder(jobs(150));
        assertThat(env.calls).extracting(Invocation::deliveryCount).containsOnly(1);
    }

    @Test
    void lockThatASlowReadHasShortenedStillOutlastsTheLongestCall() {
        env.answer(_ -> env.handledAfter(SubscriberInvoker.CALL_LIMIT));
        env.append(0, "a");
        env.faults.beforeFirst(
                call -> call.isWrite() && call.key().contains("Q#"), () -> env.time.sleep(Duration.ofSeconds(100)));
        env.setFunction(2, 1);

        env.seconds(401);

        assertThat(env.callSeconds()).containsExactly(100L);
        assertThat(env.status().lag()).isZero();
    }

    /** @param distance between the records of a batch that fail */
    @ParameterizedTest
    @ValueSource(ints = {499, 100, 10})
    void finishedOffsetsBetweenWaitingRecordsLeaveRoomForNewOnes(int distance) {
        env.configure("tidemark.retry.backoff.ms", 100_000);
        Set<Integer> bad = IntStream.range(0, 500)
                .filter(index -> index % distance == 0 || index == 499)
                .boxed()
                .collect(Collectors.toSet());
        env.answer(_ -> env.calls.size() <= 4 ? new Response.Failed(Optional.of(0), "bad", bad) : HANDLED);
        env.append(0, jobs(3_000));
        env.setFunction(1, 500);

        env.seconds(1);

        assertThat(env.status().lag()).isEqualTo(4L * bad.size());
        env.seconds(180);
        assertThat(env.status().lag()).isZero();
        assertThat(env.values().stream().mapToInt(List::size).sum()).isEqualTo(3_000 + 4 * bad.size());
    }

    static Stream<Arguments> refusals() {
        return Stream.of(
                        Arguments.of(150, 7, 10, 10),
                        Arguments.of(100, 1, 100, 1),
                        Arguments.of(100, 1, 10, 10),
                        Arguments.of(100, 1, 1, 1),
                        Arguments.of(300, 2, 1, 500))
                .limit(SeededTestRunner.size(1, 5));
    }

    /** @param distance one in so many of the first records is refused, until there are {@code refused} */
    @ParameterizedTest
    @MethodSource("refusals")
    void recordsThatGet404LeaveRoomForLaterOnesAndCostNoDelivery(
            int refused, int distance, int concurrency, int batchSize) {
        env.answer(call -> {
            env.time.sleep(Duration.ofMillis(20));
            return call.values().contains("bad") ? NOT_FOUND : HANDLED;
        });
        env.append(
                0,
                IntStream.range(0, refused * distance)
                        .mapToObj(index -> index % distance == 0 ? "bad" : "good")
                        .toArray(String[]::new));
        env.setFunction(concurrency, batchSize);
        env.seconds(60);
        assertThat(env.status().lag()).isEqualTo(refused);
        env.seconds(180);
        env.calls.clear();

        env.append(0, jobs(200));
        env.seconds(30);

        assertThat(env.status().lag()).isEqualTo(refused);
        env.seconds(150);
        assertThat(env.calls.stream().filter(call -> call.values().contains("bad")))
                .as("each is tried about once a minute")
                .hasSizeBetween(2 * refused, 4 * refused);
        env.answer(_ -> HANDLED);
        env.seconds(65);
        assertThat(env.status().lag()).isZero();
        assertThat(env.calls).extracting(Invocation::deliveryCount).containsOnly(1);
        assertThat(env.deadLetters()).isEmpty();
    }

    @Test
    void recordsThatAreThrottledOneByOneLeaveRoomForLaterOnes() {
        env.answer(call -> call.values().contains("bad") ? THROTTLED : HANDLED);
        env.append(0, IntStream.range(0, 100).mapToObj(_ -> "bad").toArray(String[]::new));
        env.setFunction(100, 1);
        env.seconds(300);

        env.append(0, "later");
        env.seconds(120);

        assertThat(env.values()).contains(List.of("later"));
    }

    @Test
    void partitionThatIsFullOfRefusedRecordsNamesTheCureAndAPutTriesAtOnce() {
        env.configure("share.partition.max.record.locks", 100);
        env.answer(_ -> NOT_FOUND);
        env.append(0, jobs(101));
        env.setFunction(10, 10);
        env.seconds(200);

        assertThat(env.stored().pause().refusals()).isPositive();
        assertThat(env.stored().lastFailure().orElseThrow().error())
                .startsWith("HTTP status 404")
                .contains("Partition 0 is blocked by records that the function refused", "400 or 500");
        env.answer(_ -> HANDLED);
        env.setFunction(10, 10);
        env.seconds(1);
        assertThat(env.status().lag()).isZero();
    }
}
