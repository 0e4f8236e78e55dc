package io.tidemark.queue.function;

import static io.tidemark.queue.function.FunctionEnvironment.QUEUE;
import static io.tidemark.queue.function.FunctionEnvironment.jobs;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.store.metered.StoreUsage;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Counts the requests of {@code wake} and {@code deliver}. docs/internals/inner-costs.md has the same numbers. */
@Exhaustive
final class QueueFunctionCostTest {
    /** Dollars for one unit, one invocation and one second of 1 GB on Lambda, and one call of the schedule. */
    private static final double READ = 0.125e-6;

    private static final double WRITE = 0.625e-6;
    private static final double INVOCATION = 0.2e-6;
    private static final double GB_SECOND = 13.3334e-6;
    private static final double SCHEDULE = 1e-6;

    private static final int MINUTES_IN_A_MONTH = 43_800;
    /** Assumed for each request to the table, together with the work between two of them. */
    private static final double REQUEST_SECONDS = 0.015;
    /** For subscriptions, wake makes two queries each minute, and two reads for a changed head. */
    private static final int READS_FOR_SUBSCRIPTIONS = 2;

    /** On AWS, a process asks the table for its time once a minute. */
    private static final int CLOCK_READS = 1;

    private final FunctionEnvironment env = new FunctionEnvironment(1);

    private StoreUsage cost(Runnable action) {
        StoreUsage before = env.meter.reading();
        action.run();
        return env.meter.reading().minus(before);
    }

    /** @param gigabytes the memory of the function that makes the requests */
    private static double dollars(StoreUsage usage, int otherReads, double gigabytes) {
        long requests = usage.itemReads().gets()
                + usage.itemReads().queries()
                + usage.itemWrites().requests()
                + otherReads;
        return (usage.itemReads().chargedUnits() + otherReads) * READ
                + usage.itemWrites().writeUnits() * WRITE
                + INVOCATION
                + requests * REQUEST_SECONDS * gigabytes * GB_SECOND;
    }

    private StoreUsage idleMinute(FunctionEnvironment of) {
        of.setFunction(10, 10);
        of.append(0, "first");
        of.seconds(61);
        StoreUsage before = of.meter.reading();
        of.seconds(60);
        return of.meter.reading().minus(before);
    }

    private static double month(StoreUsage idle) {
        return MINUTES_IN_A_MONTH * (SCHEDULE + dollars(idle, READS_FOR_SUBSCRIPTIONS + CLOCK_READS, 0.5));
    }

    @Test
    void idleQueueCostsFourReadUnitsAMinuteAndLessThan15CentsAMonth() {
        StoreUsage idle = idleMinute(env);

        assertThat(idle.itemWrites().requests()).isZero();
        assertThat(idle.itemReads().gets() + idle.itemReads().queries())
                .as("functions, topic, group, and head with share item")
                .isEqualTo(4);
        assertThat(idle.itemReads().chargedUnits()).isEqualTo(4);
        assertThat(month(idle)).isBetween(0.115, 0.125);
        assertThat(idleMinute(new FunctionEnvironment(100)).itemReads().chargedUnits())
                .isEqualTo(103);
    }

    @Test
    void oneMessageAMinuteCostsLessThanADollarAMonth() {
        env.answer(_ -> env.handledAfter(Duration.ofMillis(100)));
        StoreUsage idle = idleMinute(env);
        env.losesStarts = true;
        env.append(0, "v".repeat(900));
        StoreUsage wake = cost(() -> env.seconds(1));
        env.losesStarts = false;
        env.runs.clear();
        env.wakes = 0;

        env.start(QUEUE);
        StoreUsage deliver = cost(() -> env.seconds(50));

        assertThat(wake.itemWrites().requests()).isZero();
        assertThat(wake.itemReads().chargedUnits()).isEqualTo(5);
        assertThat(deliver.itemWrites().writeUnits())
                .as("lease, claim, acceptance, release")
                .isEqualTo(4);
        assertThat(deliver.itemReads().chargedUnits()).isEqualTo(13);
        assertThat(env.runs).containsExactly(Duration.ofMillis(100));
        assertThat(env.wakes).as("a run starts no other").isZero();
        double message =
                dollars(wake, READS_FOR_SUBSCRIPTIONS, 0.5) + dollars(deliver, CLOCK_READS, 1) + 0.1 * GB_SECOND;
        assertThat(message * 1e6).isBetween(9.5, 10.5);
        assertThat(month(idle) + MINUTES_IN_A_MONTH * message).isBetween(0.565, 0.575);
    }

    @Test
    void callOfABacklogCostsTwoWriteUnitsIfItEndsAlone() {
        env.answer(_ -> env.handledAfter(Duration.ofMillis(100)));
        env.append(0, jobs(1_000));
        env.setFunction(1, 10);

        StoreUsage cost = cost(() -> env.seconds(20));

        assertThat(env.calls).hasSize(100);
        assertThat(cost.itemWrites().writeUnits()).isEqualTo(202);
        assertThat(cost.itemReads().chargedUnits()).isBetween(500.0, 650.0);
    }

    @Test
    void callsThatStartAndEndTogetherShareTheirWrites() {
        env.answer(_ -> env.handledAfter(Duration.ofMillis(100)));
        env.append(0, jobs(1_000));
        env.setFunction(10, 10);

        assertThat(cost(() -> env.seconds(20)).itemWrites().writeUnits()).isEqualTo(22);
    }

    @Test
    void callsThatStartTogetherShareTheReadOfTheirRecords() {
        Stream.of(jobs(100)).forEach(job -> env.append(0, job));
        env.setFunction(10, 1);

        env.seconds(1);

        assertThat(env.calls).hasSize(100);
        assertThat(env.faults.count())
                .as("all requests of the run, with the layout")
                .isEqualTo(93);
    }
}
