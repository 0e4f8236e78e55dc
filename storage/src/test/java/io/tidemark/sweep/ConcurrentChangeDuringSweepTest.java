package io.tidemark.sweep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Stop;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that {@link OrphanObjectSweep} never deletes an object that is still referenced. The tests inject a concurrent
 * change or a store failure at each store call of the sweep.
 */
final class ConcurrentChangeDuringSweepTest {
    private static final int APPENDED = 40;
    private static final int GARBAGE = 5;
    private static final int DUE_SHARDS = 16;

    /** What another process does while the sweep is running. */
    @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
    enum ChangeDuringSweep {
        APPEND((env, topic) -> env.append(topic, 0, 1_000)),
        APPEND_TO_ANOTHER((env, topic) -> env.append(topic, 1, 2_000)),
        /** Appends so many batches that the tail is sealed into a page. */
        SEAL((env, topic) -> {
            for (int i = 0; i < 16; i++) {
                env.append(topic, 0, 500 + i);
            }
        }),
        SEAL_AND_MERGE((env, _) -> env.mergeAll()),
        APPEND_AND_MERGE((env, topic) -> {
            env.append(topic, 0, 3_000);
            env.mergeAll();
        }),
        DELETE_RECORDS((env, topic) -> env.process()
                .deleteRecords(new DeleteRecordsRequest(
                        topic.name(), List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(20L)))))),
        CREATE_A_TOPIC((env, _) -> {
            Topic created = env.create("created", 1);
            env.append(created, 0, 4_000);
        }),
        ANOTHER_SWEEP((env, _) -> env.swept());

        private final BiConsumer<SweepEnvironment, Topic> action;

        ChangeDuringSweep(BiConsumer<SweepEnvironment, Topic> action) {
            this.action = action;
        }
    }

    @ParameterizedTest
    @EnumSource(ChangeDuringSweep.class)
    @Exhaustive
    void orphanSweepKeepsReferencedObjectsDespiteConcurrentChanges(ChangeDuringSweep other) {
        int calls = callsOfASweep();
        for (int at = 1; at <= calls; at++) {
            String where = other + " before call " + at;
            SweepEnvironment env = new SweepEnvironment(at);
            Topic topic = setUp(env);
            int atCall = at;
            FaultInjector watched = new FaultInjector();
            watched.beforeCall(atCall, () -> {
                other.action.accept(env, topic);
            });

            OrphanSweepResult swept =
                    sweep(env, watched).run(env.now(), true, () -> false).orElseThrow();

            assertThat(swept.objectsDeleted()).as(where).isLessThanOrEqualTo(GARBAGE + APPENDED + 1);
            assertReadable(env, topic, where);
            assertThat(env.audit().findings()).as(where).isEmpty();
            env.passes(Duration.ofDays(2));
            env.swept();
            env.assertAuditedAfterSweep(where + ", after another sweep");
            assertReadable(env, topic, where);
        }
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    @Exhaustive
    void nextSweepDeletesOrphansThatAFailedSweepLeft(Stop stop) {
        int calls = callsOfASweep();
        int deletes = 0;
        for (int at = 1; at <= calls; at++) {
            String where = stop + " call " + at;
            SweepEnvironment env = new SweepEnvironment(at);
            Topic topic = setUp(env);
            FaultInjector failing = new FaultInjector().failAt(at, stop);
            OrphanObjectSweep sweep = sweep(env, failing);

            assertThatThrownBy(() -> sweep.run(env.now(), true, () -> false))
                    .as(where)
                    .isInstanceOf(StoreUnavailableException.class);

            deletes += env.audit().orphanObjects() < GARBAGE ? 1 : 0;
            assertThat(env.audit().findings())
                    .as(where)
                    .filteredOn(f -> !isGarbage(f.detail()))
                    .isEmpty();
            assertReadable(env, topic, where);
            env.swept();
            env.assertAuditedAfterSweep(where + ", after another sweep");
            assertThat(env.audit().orphanObjects()).as(where).isZero();
        }
        assertThat(deletes).as("failures after the deletion").isBetween(1, 9);
    }

    @Test
    void sweepDeletesNothingBeforeItHasReadAllPartitions() {
        SweepEnvironment env = new SweepEnvironment(3);
        setUp(env);
        FaultInjector watched = new FaultInjector();
        int[] firstAfterDeletion = {0};
        watched.beforeEach((_, number) -> {
            if (env.audit().orphanObjects() < GARBAGE && firstAfterDeletion[0] == 0) {
                firstAfterDeletion[0] = number;
            }
        });

        sweep(env, watched).run(env.now(), true, () -> false);

        int markingCalls = 1 + DUE_SHARDS + 1 + 2 * 3;
        assertThat(firstAfterDeletion[0]).as("first call after the deletion").isGreaterThan(markingCalls + 2);
    }

    private static boolean isGarbage(String detail) {
        return detail.equals("nothing names it");
    }

    private static Topic setUp(SweepEnvironment env) {
        Topic topic = env.create("orders", 2);
        for (int i = 0; i < APPENDED; i++) {
            env.append(topic, 0, i);
        }
        env.append(topic, 1, 77);
        env.passes(Duration.ofHours(3));
        for (int i = 0; i < GARBAGE; i++) {
            env.garbage(Duration.ofHours(2));
        }
        env.noteOrphans();
        return topic;
    }

    private static OrphanObjectSweep sweep(SweepEnvironment env, FaultInjector watched) {
        return new OrphanObjectSweep(
                env.objects(watched), env.items(watched), env.environment(), OrphanObjectSweep.MIN_GRACE);
    }

    private static int callsOfASweep() {
        SweepEnvironment env = new SweepEnvironment(1);
        setUp(env);
        FaultInjector watched = new FaultInjector();
        sweep(env, watched).run(env.now(), true, () -> false);
        return watched.count();
    }

    private static void assertReadable(SweepEnvironment env, Topic topic, String where) {
        long low = env.head(topic.partition(0)).offsets().low();
        assertThat(env.readAll(topic, 0)).as(where).isGreaterThanOrEqualTo((int) (APPENDED - low));
        assertThat(env.readAll(topic, 1)).as(where).isGreaterThanOrEqualTo(1);
    }
}
