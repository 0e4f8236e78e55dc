package io.tidemark.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.admin.NewTopic;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.CompactionCursor;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.layout.PendingTopicPurge.Cause;
import io.tidemark.layout.TopicItem;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Stop;
import io.tidemark.store.Item;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemValue;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class DeletedTopicPurgeTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration MILLI = Duration.ofMillis(1);

    private final SweepEnvironment env = new SweepEnvironment(41);

    @Test
    void maintenanceRemovesItemsAndObjectsOfDeletedTopic() {
        Topic topic = filled("orders");
        Topic other = filled("others");
        CompactionCursor cursor = new CompactionCursor(0, 20, 10, Set.of());
        env.items().put(CompactionCursor.key(topic.partition(0)), cursor.encode(), List.of());
        env.process().topics().delete(topic.name());
        assertThat(env.itemsOf(topic.partition(0))).isNotEmpty();

        TopicPurgeResult purged = purge();

        assertThat(purged.entries()).isEqualTo(1);
        assertThat(purged.itemsRemoved()).isGreaterThan(2);
        assertThat(env.itemsOf(topic.partition(0))).isEmpty();
        assertThat(env.itemsOf(topic.partition(1))).isEmpty();
        assertThat(entry(topic).map(PendingTopicPurge::cause)).contains(Cause.PURGED);
        env.passes(Duration.ofDays(2));
        env.noteOrphans();
        env.swept();
        assertThat(env.keys("segments/" + topic.id())).isEmpty();
        assertThat(env.readAll(other, 0)).isEqualTo(40);
        env.assertAuditedAfterSweep("purged and swept");
    }

    @Test
    void itemWrittenAfterATopicPurgeIsDeletedByASecondPurgeOneHourLater() {
        Topic topic = filled("orders");
        ItemQueryResult.ItemWithKey page = env.itemsOf(topic.partition(1)).stream()
                .filter(entry -> entry.key().sortKey().startsWith("B#"))
                .findFirst()
                .orElseThrow();
        env.process().topics().delete(topic.name());
        purge();
        env.items().put(page.key(), page.item(), List.of());
        env.passes(HOUR.minus(MILLI));
        assertThat(purge().entries()).isZero();
        assertThat(env.itemsOf(topic.partition(1))).hasSize(1);

        env.passes(MILLI);
        TopicPurgeResult second = purge();

        assertThat(second).isEqualTo(new TopicPurgeResult(1, 1, List.of()));
        assertThat(env.itemsOf(topic.partition(1))).isEmpty();
        assertThat(entry(topic)).isEmpty();
    }

    @Test
    void purgeOfDeletedTopicKeepsNewTopicWithSameName() {
        Topic old = filled("orders");
        env.process().topics().delete(old.name());
        Topic again = filled("orders");

        purge();
        env.passes(HOUR);
        purge();

        assertThat(env.itemsOf(old.partition(0))).isEmpty();
        assertThat(env.readAll(again, 0)).isEqualTo(40);
        assertThat(entry(old)).isEmpty();
        env.swept();
        assertThat(env.audit().findings()).isEmpty();
    }

    /**
     * A purge entry tells maintenance to delete a topic's data. A crash while a topic is created or deleted can leave
     * such an entry, although the topic exists. Maintenance must then keep the data.
     */
    @Test
    void requestToPurgeALiveTopicIsDiscardedAfterOneHour() {
        Topic topic = filled("orders");
        for (Cause cause : Cause.values()) {
            put(new PendingTopicPurge(topic.id(), topic.name(), 2, cause, env.now()));
            env.passes(HOUR.minus(MILLI));
            assertThat(purge().entries()).isZero();
            assertThat(entry(topic)).isPresent();

            env.passes(MILLI);
            assertThat(purge()).isEqualTo(new TopicPurgeResult(1, 0, List.of()));
            assertThat(entry(topic)).isEmpty();
        }
        assertThat(env.readAll(topic, 0)).isEqualTo(40);
    }

    @Test
    void topicDeletionIsCompletedAfterACrash() {
        Topic topic = filled("orders");
        FaultInjector stopping = new FaultInjector().stopAt(4, Stop.AFTER);
        try {
            env.process(stopping).topics().delete(topic.name());
        } catch (StoreUnavailableException stopped) {
            assertThat(stored(topic.name()))
                    .hasValueSatisfying(found -> assertThat(found.deleting()).isTrue());
        }
        assertThat(purge().entries()).as("the deletion may still be running").isZero();

        env.passes(HOUR);
        purge();

        assertThat(stored(topic.name())).isEmpty();
        assertThat(env.itemsOf(topic.partition(1))).isEmpty();
    }

    /**
     * A process crashes while it creates a topic: after writing the partition heads, but before writing the topic item.
     */
    @Test
    void partitionsOfAHalfCreatedTopicAreDeletedAfterOneHour() {
        FaultInjector stopping =
                new FaultInjector().fail(call -> call.isWrite() && call.isFor(TopicItem.key(new TopicName("orders"))));
        try {
            env.process(stopping).topics().create(new NewTopic("orders", Optional.of(2), Map.of()));
        } catch (StoreUnavailableException stopped) {
            assertThat(entries()).hasSize(1);
        }
        PendingTopicPurge crashed = entries().get(0);
        assertThat(crashed.cause()).isEqualTo(Cause.CREATING);
        assertThat(heads(crashed)).isEqualTo(2);
        env.passes(HOUR.minus(MILLI));
        purge();
        assertThat(heads(crashed)).isEqualTo(2);

        env.passes(MILLI);
        purge();
        assertThat(heads(crashed)).isZero();
        env.passes(HOUR);
        purge();
        assertThat(entries()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    @Exhaustive
    void maintenanceFinishesPurgingATopicAfterACrash(Stop stop) {
        int calls = callsOfOnePurge();
        for (int at = 1; at <= calls; at++) {
            String where = stop + " call " + at;
            SweepEnvironment own = new SweepEnvironment(at);
            Topic topic = filled(own, "orders");
            own.process().topics().delete(topic.name());
            Topic again = filled(own, "orders");
            FaultInjector stopping = new FaultInjector().stopAt(at, stop);
            try {
                purge(own, stopping);
            } catch (StoreUnavailableException stopped) {
                assertThat(stopping.count()).as(where).isGreaterThanOrEqualTo(at);
            }
            own.passes(HOUR);
            purge(own, new FaultInjector());
            own.passes(HOUR);
            purge(own, new FaultInjector());

            assertThat(own.itemsOf(topic.partition(0))).as(where).isEmpty();
            assertThat(own.itemsOf(topic.partition(1))).as(where).isEmpty();
            assertThat(own.items().query(PendingTopicPurge.range(9)).entries())
                    .as(where)
                    .isEmpty();
            assertThat(own.readAll(again, 0)).as(where).isEqualTo(40);
            own.passes(Duration.ofDays(2));
            own.swept();
            own.assertAuditedAfterSweep(where);
        }
    }

    @Test
    void purgeEntryStoredDuringARunningPurgeIsKept() {
        Topic topic = filled("orders");
        env.process().topics().delete(topic.name());
        purge();
        env.passes(HOUR);
        PendingTopicPurge later = new PendingTopicPurge(topic.id(), topic.name(), 2, Cause.DELETING, env.now());
        FaultInjector watched = new FaultInjector();
        watched.beforeCall(3, () -> {
            put(later);
        });

        purge(env, watched);

        assertThat(entry(topic)).contains(later);
    }

    @Test
    void unreadableRequestToPurgeOneTopicDoesNotBlockOtherTopics() {
        Topic topic = filled("orders");
        env.process().topics().delete(topic.name());
        TopicId bad = TopicId.parse("00000000-0000-4000-8000-000000000001");
        env.items().put(PendingTopicPurge.key(bad), new Item(Map.of("v", ItemValue.of(7))), List.of());

        TopicPurgeResult purged = purge();

        assertThat(purged.failures())
                .singleElement()
                .satisfies(failure -> assertThat(failure.entry()).endsWith(bad.toString()))
                .satisfies(failure -> assertThat(failure.cause()).hasMessageContaining("layout version 7"));
        assertThat(env.itemsOf(topic.partition(0))).isEmpty();
    }

    @Test
    void unfinishedTopicPurgeContinuesInNextMaintenanceRun() {
        Topic topic = filled("orders");
        env.process().topics().delete(topic.name());
        int[] left = {2};

        TopicPurgeResult purged =
                new DeletedTopicPurge(env.items(), env.environment()).run(env.now(), () -> left[0]-- <= 0);

        assertThat(purged.entries()).isZero();
        assertThat(entry(topic).map(PendingTopicPurge::cause)).contains(Cause.DELETING);
        assertThat(purge().entries()).isEqualTo(1);
    }

    /** Deleting the head first stops other processes from reading or writing a half-deleted partition. */
    @Test
    void purgeDeletesPartitionHeadsBeforeOtherItems() {
        Topic topic = filled("orders");
        PendingTopicPurge halfway = new PendingTopicPurge(topic.id(), topic.name(), 2, Cause.CREATING, env.now());
        put(halfway);
        env.items().delete(TopicItem.key(topic.name()), List.of());
        env.passes(HOUR);
        assertThat(heads(halfway)).isEqualTo(2);
        AtomicInteger looks = new AtomicInteger();

        TopicPurgeResult purged =
                new DeletedTopicPurge(env.items(), env.environment()).run(env.now(), () -> looks.getAndIncrement() > 0);

        assertThat(purged.itemsRemoved()).isZero();
        assertThat(heads(halfway)).isZero();
        assertThat(env.itemsOf(topic.partition(1))).isNotEmpty();
    }

    private int callsOfOnePurge() {
        Topic topic = filled("orders");
        env.process().topics().delete(topic.name());
        filled("orders");
        FaultInjector watched = new FaultInjector();
        purge(env, watched);
        return watched.count();
    }

    private Topic filled(String name) {
        return filled(env, name);
    }

    /** Creates a topic with two partitions that contain records. Only partition 0 has a segment. */
    static Topic filled(SweepEnvironment env, String name) {
        Topic topic = env.create(name, 2);
        for (int i = 0; i < 20; i++) {
            env.append(topic, 0, i);
        }
        env.mergeAll();
        for (int i = 0; i < 20; i++) {
            env.append(topic, 0, 100 + i);
            env.append(topic, 1, 200 + i);
        }
        assertThat(env.itemsOf(topic.partition(1)).stream()
                        .filter(entry -> entry.key().equals(BatchReferencePage.key(topic.partition(1), 0))))
                .hasSize(1);
        return topic;
    }

    private TopicPurgeResult purge() {
        return purge(env, new FaultInjector());
    }

    private static TopicPurgeResult purge(SweepEnvironment env, FaultInjector stores) {
        return new DeletedTopicPurge(env.items(stores), env.environment()).run(env.now(), () -> false);
    }

    private void put(PendingTopicPurge entry) {
        env.items().put(PendingTopicPurge.key(entry.topic()), entry.encode(), List.of());
    }

    private List<PendingTopicPurge> entries() {
        return env.items().query(PendingTopicPurge.range(9)).entries().stream()
                .map(entry -> PendingTopicPurge.decode(entry.key(), entry.item()))
                .toList();
    }

    private Optional<PendingTopicPurge> entry(Topic topic) {
        return entries().stream()
                .filter(entry -> entry.topic().equals(topic.id()))
                .findFirst();
    }

    private long heads(PendingTopicPurge entry) {
        return IntStream.range(0, entry.partitionCount())
                .mapToObj(i -> PartitionHead.key(new PartitionId(entry.topic(), i)))
                .filter(key -> env.items().get(key).isPresent())
                .count();
    }

    private Optional<Topic> stored(TopicName name) {
        return env.items()
                .get(TopicItem.key(name))
                .map(item -> TopicItem.decode(TopicItem.key(name), item).topic());
    }
}
