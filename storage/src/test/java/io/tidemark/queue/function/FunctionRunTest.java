package io.tidemark.queue.function;

import static io.tidemark.queue.function.FunctionEnvironment.FAILED;
import static io.tidemark.queue.function.FunctionEnvironment.HANDLED;
import static io.tidemark.queue.function.FunctionEnvironment.QUEUE;
import static io.tidemark.queue.function.FunctionEnvironment.THROTTLED;
import static io.tidemark.queue.function.FunctionEnvironment.jobs;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.queue.function.FunctionEnvironment.Invocation;
import io.tidemark.queue.group.QueueFunction;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TopicEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How many calls run, and when. */
final class FunctionRunTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final FunctionEnvironment env = new FunctionEnvironment(1);

    @Test
    void twoHundredJobsOfOnePartitionRunTwentyAtOnce() {
        env.answer(_ -> env.handledAfter(SECOND));
        env.append(0, jobs(200));
        env.setFunction(20, 1);

        env.seconds(10);

        assertThat(env.values().stream().flatMap(List::stream)).containsExactlyInAnyOrder(jobs(200));
        assertThat(env.mostRunning).isEqualTo(20);
        assertThat(env.status().lag()).isZero();
        assertThat(env.runs).containsExactly(Duration.ofSeconds(10));
    }

    @Test
    void jobThatHangsHoldsUpNeitherNewJobsNorTheRetryOfItsNeighbour() {
        env.answer(call -> switch (call.values().get(0)) {
            case "hangs" -> env.handledAfter(SubscriberInvoker.CALL_LIMIT);
            case "flaky" -> call.deliveryCount() == 1 ? FAILED : HANDLED;
            default -> HANDLED;
        });
        env.append(0, "hangs", "flaky");
        env.setFunction(2, 10);
        env.seconds(5);
        env.append(0, jobs(30));

        env.seconds(6);

        assertThat(env.status().lag()).isEqualTo(1);
        env.seconds(600);
        assertThat(env.status().lag()).isZero();
        assertThat(env.values()).containsOnlyOnce(List.of("hangs"));
    }

    @Test
    void backlogIsSpreadOverTheThreadsBeforeBatchesAreFilled() {
        env.answer(_ -> env.handledAfter(SECOND));
        env.append(0, jobs(10));
        env.setFunction(4, 5);
        env.seconds(2);
        env.append(0, jobs(40));
        env.seconds(2);

        assertThat(env.values().stream().map(List::size)).containsExactly(3, 3, 2, 2, 5, 5, 5, 5, 5, 5, 5, 5);
    }

    @Test
    void concurrencyHoldsForAllPartitionsTogetherAndNoneStarves() {
        FunctionEnvironment wide = new FunctionEnvironment(8);
        wide.answer(_ -> wide.handledAfter(SECOND));
        wide.append(0, jobs(100));
        wide.setFunction(3, 1);
        wide.seconds(2);
        wide.append(7, "late");

        wide.seconds(2);

        assertThat(wide.values()).contains(List.of("late"));
        assertThat(wide.mostRunning).isEqualTo(3);
    }

    @Test
    @Exhaustive
    void secondStartFindsTheLeaseTaken() {
        env.answer(_ -> env.handledAfter(Duration.ofSeconds(100)));
        env.append(0, jobs(10));
        env.setFunction(2, 1);
        for (int i = 0; i < 10; i++) {
            env.seconds(49);
            env.start(QUEUE);
        }
        env.seconds(10);

        assertThat(env.mostRunning).isEqualTo(2);
        assertThat(env.status().lag()).isZero();
    }

    @Test
    @Exhaustive
    void successorSubtractsTheCallsThatStillRunAndUsesEachThreadThatEnds() {
        env.answer(call -> env.handledAfter(Duration.ofSeconds(call.values().contains("slow") ? 250 : 100)));
        env.append(0, jobs(15));
        env.append(0, "slow");
        env.append(0, jobs(8));
        env.setFunction(3, 1);

        env.seconds(1_000);

        assertThat(env.runs).as("the first run waits for its slow call").startsWith(Duration.ofSeconds(750));
        assertThat(env.callSeconds().subList(15, 23)).containsExactly(500L, 500L, 500L, 600L, 600L, 700L, 700L, 750L);
        assertThat(env.mostRunning).isEqualTo(3);
        assertThat(env.calls).hasSize(24);
        assertThat(env.status().lag()).isZero();
    }

    @Test
    void recordThatArrivesJustBeforeTheLeaseIsReleasedIsDeliveredAtOnce() {
        env.append(0, "first");
        env.faults.beforeFirst(
                call -> !env.calls.isEmpty() && call.isWrite() && call.key().startsWith("F "), () -> {
                    env.append(0, "second");
                    // Now wake finds the lease taken.
                    env.time.sleep(Duration.ofMillis(1));
                });
        env.setFunction(1, 1);

        env.seconds(1);

        assertThat(env.faults.triggered()).isTrue();
        assertThat(env.values()).containsExactly(List.of("first"), List.of("second"));
    }

    @Test
    void runStaysForAWaitOfTenSecondsAndLeavesLongerOnesToTheSchedule() {
        env.answer(_ -> FAILED);
        env.append(0, "bad");
        env.setFunction(1, 1);

        env.seconds(600);

        assertThat(env.callSeconds()).containsExactly(0L, 10L, 60L, 120L, 240L);
        assertThat(env.runs.stream().mapToLong(Duration::toSeconds).sum()).isEqualTo(10);
    }

    @Test
    void lostStartIsRepeatedByTheSchedule() {
        env.losesStarts = true;
        env.setFunction(1, 1);
        env.append(0, "a");
        env.seconds(1);
        env.losesStarts = false;

        env.seconds(60);

        assertThat(env.callSeconds()).containsExactly(60L);
    }

    @Test
    void recordsOfACrashedRunComeAgainWithinSevenMinutes() {
        env.setFunction(2, 1);
        env.seconds(19);
        env.answer(_ -> {
            env.faults.fail(_ -> true);
            return HANDLED;
        });
        env.append(0, "a");
        // The run tries for as long as its lease lasts.
        env.seconds(RunLease.TIME.toSeconds() + 1);
        env.faults.heal();
        env.answer(_ -> HANDLED);

        env.seconds(79);

        assertThat(env.calls).extracting(Invocation::deliveryCount).containsExactly(1, 2);
        assertThat(env.status().lag()).isZero();
    }

    @ParameterizedTest
    @EnumSource(FaultInjector.Loss.class)
    @Exhaustive
    void anyOneLostStoreCallDelaysARecordByAMinuteAtMost(FaultInjector.Loss loss) {
        for (int number = 1; ; number++) {
            FunctionEnvironment faulty = new FunctionEnvironment(1);
            faulty.faults.lose(number, loss);
            faulty.append(0, "a");
            faulty.setFunction(1, 1);
            faulty.seconds(61);
            if (!faulty.faults.triggered()) {
                assertThat(number).isGreaterThan(10);
                return;
            }

            assertThat(faulty.values()).as("call %d", number).containsExactly(List.of("a"));
            assertThat(faulty.status().lag()).as("call %d", number).isZero();
            assertThat(faulty.stored().runs()).as("call %d", number).isEqualTo(QueueFunction.Runs.NONE);
        }
    }

    @Test
    void storeThatIsTooSlowToRenewALockStartsNoCall() {
        env.append(0, "a");
        env.faults.beforeEach((call, _) -> env.time.sleep(Duration.ofSeconds(
                call.isWrite()
                                && call.key().contains("Q#")
                                && env.time.elapsed().toSeconds() < 80
                        ? 40
                        : 0)));
        env.setFunction(1, 1);

        env.seconds(85);

        assertThat(env.callSeconds()).containsExactly(81L);
        assertThat(env.calls.get(0).deliveryCount()).isEqualTo(1);
    }

    @Test
    @Exhaustive
    void callWhoseAnswerIsLostKeepsItsThreadForTheLongestCall() {
        env.answer(_ -> env.calls.size() == 1 ? new Response.Unavailable("connection reset", true) : HANDLED);
        env.append(0, "a");
        env.setFunction(1, 1);

        env.seconds(400);

        assertThat(env.callSeconds()).containsExactly(0L, SubscriberInvoker.CALL_TIMEOUT.toSeconds());
    }

    @Test
    void throttledFunctionGetsPausesAndFewerCallsUntilItAnswersAgain() {
        env.answer(_ -> env.time.elapsed().toSeconds() < 7 ? THROTTLED : env.handledAfter(SECOND));
        env.append(0, jobs(400));
        env.setFunction(16, 1);
        env.seconds(6);

        assertThat(env.stored().pause().refusals()).isEqualTo(3);
        assertThat(env.stored().lastFailure().orElseThrow().error()).isEqualTo("Rate exceeded");
        env.seconds(60);

        assertThat(Stream.of(1L, 2L, 3L, 7L, 17L, 27L, 37L)
                        .map(second -> env.callSeconds().stream()
                                .filter(second::equals)
                                .count()))
                .containsExactly(8L, 0L, 4L, 2L, 4L, 8L, 16L);
        assertThat(env.calls).extracting(Invocation::deliveryCount).containsOnly(1);
        assertThat(env.status().lag()).isZero();
    }

    @Test
    void missingFunctionMakesNoDeadLetterInAnHourAndKeepsNoRunAlive() {
        env.answer(_ -> THROTTLED);
        env.append(0, "a");
        env.setFunction(10, 10);
        env.seconds(3_600);

        assertThat(env.deadLetters()).isEmpty();
        assertThat(env.calls).hasSizeBetween(50, 70);
        assertThat(env.runs.stream().mapToLong(Duration::toSeconds).sum()).isLessThan(60);
        assertThat(env.measuredLag).contains(Duration.ofHours(1));

        env.seconds(1);
        env.answer(_ -> HANDLED);
        env.setFunction(10, 10);
        env.seconds(1);

        assertThat(env.status().lag()).as("a PUT ends the pause").isZero();
    }

    @Test
    void recordThatIsAlwaysRefusedHoldsUpNeitherItsBatchNorLaterRecords() {
        env.answer(call -> call.values().contains("bad") ? THROTTLED : HANDLED);
        env.append(0, "a", "bad", "b");
        env.setFunction(1, 10);
        env.seconds(20);
        env.append(0, jobs(200));
        env.seconds(600);

        assertThat(env.status().lag()).isEqualTo(1);
        assertThat(env.calls).extracting(Invocation::deliveryCount).containsOnly(1);
    }

    @Test
    @Exhaustive
    void largeRecordsGetSmallerBatchesAndLeaveRoomInThePool() {
        var pool = env.deliver.services().memoryPools().stream()
                .filter(each -> each.name().equals("delivered_records"))
                .findAny()
                .orElseThrow();
        String value = "v".repeat((int) Math.min(900_000, pool.limitBytes() / 100));
        env.answer(call -> {
            assertThat(call.records().stream()
                            .mapToLong(DeliveredRecord::maxJsonBytes)
                            .sum())
                    .isLessThan(SubscriberInvoker.MAX_EVENT_BYTES);
            return env.handledAfter(SECOND);
        });
        for (int i = 0; i < 120; i++) {
            env.append(0, value);
        }
        env.setFunction(100, 500);

        env.time.advance(Duration.ofMillis(1));

        assertThat(pool.usedBytes()).isPositive().isLessThan(pool.limitBytes() / 2 + SubscriberInvoker.MAX_EVENT_BYTES);
        env.seconds(30);
        assertThat(env.calls).extracting(Invocation::deliveryCount).containsOnly(1);
        assertThat(env.status().lag()).isZero();
        assertThat(pool.usedBytes()).isZero();
    }

    @Test
    void damagedPartitionStopsNoOtherAndKeepsNoRunAlive() {
        FunctionEnvironment two = new FunctionEnvironment(2);
        two.append(0, "damaged");
        two.log.damageBatch(TopicEnvironment.partition(0), 0);
        two.append(1, "sound");
        two.setFunction(1, 1);

        two.seconds(130);

        assertThat(two.values()).containsExactly(List.of("sound"));
        assertThat(two.stored().lastFailure().orElseThrow().error()).startsWith("cannot read the records: ");
        assertThat(two.runs).isNotEmpty().allMatch(time -> time.toSeconds() < 3);
        assertThat(two.status().lag()).isEqualTo(1);
        assertThat(two.deadLetters()).isEmpty();
    }
}
