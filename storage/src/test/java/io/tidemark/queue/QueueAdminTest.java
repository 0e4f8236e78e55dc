package io.tidemark.queue;

import static io.tidemark.queue.Acknowledgement.Result.APPLIED;
import static io.tidemark.queue.Acknowledgement.Result.LOCK_LOST;
import static io.tidemark.queue.Acknowledgement.Type.ACCEPT;
import static io.tidemark.queue.QueueTestLog.QUEUE;
import static io.tidemark.queue.QueueTestLog.all;
import static io.tidemark.queue.QueueTestLog.assertRefused;
import static io.tidemark.queue.QueueTestLog.deliveryCounts;
import static io.tidemark.queue.QueueTestLog.offsets;
import static io.tidemark.queue.QueueTestLog.say;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.admin.NewTopic;
import io.tidemark.common.KafkaError;
import io.tidemark.layout.QueueBoard;
import io.tidemark.queue.group.GroupId;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.FaultInjector.Stop;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemKey;
import io.tidemark.sweep.DeletedTopicPurge;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class QueueAdminTest {
    private static final Optional<Long> LATEST = Optional.of(QueueEntry.LATEST);

    private final QueueTestLog log = new QueueTestLog(2);

    @Test
    void queueThatWasNeverCreatedIsNotFound() {
        assertRefused(log.tryToReceive(1), KafkaError.RESOURCE_NOT_FOUND, "has no queue billing");
        assertRefused(log.admin.delete(QUEUE), KafkaError.RESOURCE_NOT_FOUND, "has no queue billing");
    }

    @Test
    void processThatHasMissedAQueueFindsItOnceAnotherHasCreatedIt() {
        log.tryToReceive(1);
        log.append(0, 1);

        value(log.env.process().queues().admin().create(QUEUE, Optional.of(QueueEntry.EARLIEST), List.of()));

        assertThat(log.receive(1).records()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"latest, 5, 1", "earliest, 0, 0", "by_duration:PT90S, 2, 1"})
    void queueWithoutAStartBeginsWhereItsGroupSays(String reset, long first, long second) {
        log.append(0, 2);
        log.append(1, 1);
        log.env.passes(Duration.ofMinutes(1));
        log.append(0, 3);
        log.env.passes(Duration.ofMinutes(1));
        log.configure("share.auto.offset.reset", reset);

        assertThat(starts(value(log.admin.create(QUEUE, Optional.empty(), List.of()))
                        .status()))
                .containsExactly(first, second);
    }

    @Test
    void secondCreationChangesNothing() {
        assertThat(value(log.admin.create(QUEUE, LATEST, List.of())).isNew()).isTrue();
        log.append(0, 3);

        QueueAdmin.Created again = value(log.admin.create(QUEUE, LATEST, QueueAdmin.deadLetterDefaults(QUEUE.group())));

        assertThat(again.isNew()).isFalse();
        assertThat(again.status().lag()).isEqualTo(3);
        assertThat(again.status().deadLetterTopic()).isEmpty();
    }

    @Test
    void defaultsLeaveTheConfigsThatTheGroupHasSet() {
        log.configure("errors.deadletterqueue.topic.name", "dlq.all");

        value(log.admin.create(QUEUE, LATEST, QueueAdmin.deadLetterDefaults(QUEUE.group())));

        assertThat(log.status().deadLetterTopic()).contains(new TopicName("dlq.all"));
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    void creationThatCrashesAtAnyCallIsAbsentOrCompletedByAWorker(Stop stop) {
        boolean hasCrashed = true;
        for (int call = 1; hasCrashed; call++) {
            QueueTestLog each = new QueueTestLog(2);
            each.append(0, 3);
            each.append(1, 3);
            FaultInjector crash = new FaultInjector().stopAt(call, stop);
            each.env.process(crash).queues().admin().create(QUEUE, LATEST, List.of());
            hasCrashed = crash.triggered();

            if (each.admin.list(QUEUE.group()).isEmpty()) {
                assertThat(each.env.items().get(each.shareKey(0))).isEmpty();
            } else {
                assertThat(each.receive(9).records()).as("call %d", call).isEmpty();
                each.append(1, 1);
                assertThat(offsets(each.receive(9))).as("call %d", call).containsExactly(3L);
            }
        }
    }

    @Test
    void slowCreatorSkipsNoRecordThatCameAfterAnotherHasCompletedTheQueue() {
        int calls = callsOfACreation();
        for (int call = 1; call <= calls; call++) {
            QueueTestLog each = new QueueTestLog(2);
            each.faults.beforeCall(call, () -> {
                value(each.env.process().queues().admin().create(QUEUE, LATEST, List.of()));
                each.append(1, 1);
            });

            value(each.admin.create(QUEUE, LATEST, List.of()));

            assertThat(each.status().lag()).as("call %d", call).isEqualTo(1);
        }
    }

    @Test
    void slowCreatorOfADeletedQueueDoesNotMoveItsSuccessor() {
        int calls = callsOfACreation();
        for (int call = 1; call <= calls; call++) {
            QueueTestLog each = new QueueTestLog(2);
            each.faults.beforeCall(call, () -> {
                QueueAdmin other = each.env.process().queues().admin();
                other.delete(QUEUE);
                each.append(1, 3);
                value(other.create(QUEUE, LATEST, List.of()));
                each.append(1, 1);
            });

            each.admin.create(QUEUE, LATEST, List.of());

            assertThat(starts(each.status())).as("call %d", call).containsExactly(0L, 3L);
        }
    }

    private int callsOfACreation() {
        value(log.admin.create(QUEUE, LATEST, List.of()));
        return log.faults.count();
    }

    @Test
    void partitionThatIsAddedLaterStartsAtItsBeginning() {
        value(log.admin.create(QUEUE, LATEST, List.of()));
        value(log.process.topics().grow(QUEUE.topic(), 3, false));
        log.append(2, 2);

        assertThat(log.status().lag()).isEqualTo(2);
        assertThat(offsets(log.receive(5))).containsExactly(0L, 1L);
    }

    @Test
    void seekToATimeDeliversAgainFromThereAndEndsAllLocks() {
        log.created().append(0, 2);
        log.env.passes(Duration.ofMillis(1));
        log.append(0, 2);
        Received before = log.receive(4);

        assertThat(starts(value(log.admin.seek(QUEUE, log.env.clock().millis(), _ -> true))))
                .containsExactly(2L, 0L);

        Received after = log.receive(4, say(ACCEPT, before));
        assertThat(after.results()).containsExactly(LOCK_LOST);
        assertThat(offsets(after)).containsExactly(2L, 3L);
        assertThat(deliveryCounts(after)).containsExactly(1, 1);
    }

    @Test
    void seekOfOnePartitionKeepsTheLocksOfTheOthers() {
        log.created().append(0, 2);
        Received held = log.receive(2);
        log.append(1, 5);

        assertThat(starts(value(log.admin.seek(QUEUE, 1, 5)))).containsExactly(0L, 5L);
        assertThat(log.acknowledge(say(ACCEPT, held))).containsExactly(APPLIED);
    }

    @Test
    void forwardSeekChangesNothingIfAWorkerPassesTheOffsetJustBeforeItsWrite() {
        log.created().append(0, 5);
        List<Received> passed = new ArrayList<>();
        log.faults.beforeFirst(StoreCall::isWrite, () -> passed.add(log.receive(4)));

        value(log.admin.skipTo(QUEUE, 0, 2));

        assertThat(log.acknowledge(say(ACCEPT, passed.get(0)))).containsExactly(APPLIED);
        assertThat(offsets(log.receive(5))).containsExactly(4L);
    }

    @Test
    void seekOutsideTheLogIsRefused() {
        log.created().append(0, 5);
        log.env.deleteBefore(TopicEnvironment.partition(0), 2);

        assertRefused(log.admin.seek(QUEUE, 0, 1), KafkaError.OFFSET_OUT_OF_RANGE, "the log start offset is 2");
        assertRefused(log.admin.seek(QUEUE, 0, 6), KafkaError.OFFSET_OUT_OF_RANGE, "the end offset is 5");
        assertRefused(log.admin.seek(QUEUE, 2, 0), KafkaError.UNKNOWN_TOPIC_OR_PARTITION, "no partition 2");
    }

    @Test
    void seekThatLandsAfterALaterSeekChangesNothing() {
        log.created().append(0, 5);
        List<Supplier<?>> late = new ArrayList<>();
        log.faults.delayWith(late::add).lose(StoreCall::isWrite, 1, Loss.LATE);
        assertRefused(log.admin.seek(QUEUE, 0, 5), KafkaError.KAFKA_STORAGE_ERROR, "");
        value(log.admin.seek(QUEUE, 0, 1));

        assertThat(late.get(0).get()).isInstanceOf(ConditionalWriteResult.ConditionFailed.class);
    }

    @Test
    void workerWithACachedQueueLearnsOfItsDeletionAtOnce() {
        log.created().append(0, 2);
        Received got = log.receive(1);

        value(log.env.process().queues().admin().delete(QUEUE));

        assertRefused(log.tryToReceive(1, say(ACCEPT, got)), KafkaError.RESOURCE_NOT_FOUND, "has no queue");
        assertThat(log.env.items().get(log.shareKey(0))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    void deletionThatCrashesAtAnyCallLeavesNothingThatANewQueueUses(Stop stop) {
        boolean hasCrashed = true;
        for (int call = 1; hasCrashed; call++) {
            QueueTestLog each = new QueueTestLog(2).created();
            each.append(1, 3);
            Received old = each.receive(2);
            FaultInjector crash = new FaultInjector().stopAt(call, stop);
            each.env.process(crash).queues().admin().delete(QUEUE);
            hasCrashed = crash.triggered();

            each.admin.delete(QUEUE);
            Received got = each.created().receive(9, say(ACCEPT, old));

            assertThat(got.results()).containsExactly(LOCK_LOST);
            assertThat(offsets(got)).as("call %d", call).containsExactly(0L, 1L, 2L);
        }
    }

    @Test
    void deletionThatLandsLateSparesANewQueue() {
        log.created().append(0, 3);
        List<Supplier<?>> late = new ArrayList<>();
        log.faults.delayWith(late::add).lose(call -> call.isWrite() && call.isFor(log.shareKey(0)), 1, Loss.LATE);
        log.admin.delete(QUEUE);
        value(log.admin.create(QUEUE, LATEST, List.of()));

        assertThat(late.get(0).get()).isInstanceOf(ConditionalWriteResult.ConditionFailed.class);
    }

    @Test
    void deletionOfAGroupsQueuesKeepsItsConfigsAndOtherGroups() {
        log.configure("share.delivery.count.limit", 3);
        QueueName returns = create("returns", "billing");
        QueueName other = create("orders", "shipping");
        log.created();

        assertThat(value(log.admin.deleteAll(QUEUE.group()))).containsExactly(QUEUE, returns);

        assertThat(log.admin.list(Optional.empty())).containsExactly(other);
        assertThat(log.env.items().get(log.shareKey(1))).isEmpty();
        assertThat(log.process.groups().fresh(QUEUE.group()).config().deliveryCountLimit())
                .isEqualTo(3);
    }

    @Test
    void listContinuesAfterAnyQueue() {
        List<QueueName> all = List.of(create("orders", "a"), create("returns", "a"), create("orders", "b"));

        for (int i = 0; i < all.size(); i++) {
            assertThat(log.admin.list(Optional.of(all.get(i))))
                    .containsExactlyElementsOf(all.subList(i + 1, all.size()));
        }
    }

    @Test
    void newTopicWithTheSameNameHasNoQueue() {
        log.created().append(0, 1);
        value(log.env.process().topics().delete(QUEUE.topic()));
        assertRefused(log.tryToReceive(1), KafkaError.UNKNOWN_TOPIC_OR_PARTITION, "orders");

        log.env.create(QUEUE.topic(), 2);

        assertRefused(log.tryToReceive(1), KafkaError.RESOURCE_NOT_FOUND, "has no queue");
        assertThat(log.admin.list(Optional.empty())).isEmpty();
    }

    @Test
    void purgeOfADeletedTopicRemovesItsQueuesButNotThoseOfItsSuccessor() {
        QueueTestLog wide = new QueueTestLog(5).created();
        wide.receive(1);
        ItemKey board = QueueBoard.key(wide.env.topic().id(), QUEUE.group());
        assertThat(wide.env.items().get(board)).isPresent();
        value(wide.process.topics().delete(QUEUE.topic()));
        Topic successor = wide.env.create(QUEUE.topic(), 1);
        wide.created();

        new DeletedTopicPurge(wide.env.items(), wide.env.environment()).run(wide.env.now(), () -> false);

        assertThat(wide.env.items().get(board)).isEmpty();
        assertThat(wide.env.items().get(wide.shareKey(4))).isEmpty();
        assertThat(wide.process.groups().fresh(QUEUE.group()).queues()).containsOnlyKeys(successor.id());
    }

    private QueueName create(String topic, String group) {
        log.process.topics().create(new NewTopic(topic, Optional.of(1), Map.of()));
        QueueName name = new QueueName(new TopicName(topic), new GroupId(group));
        value(log.admin.create(name, LATEST, List.of()));
        return name;
    }

    private static List<Long> starts(QueueStatus status) {
        return status.partitions().stream()
                .map(QueueStatus.Partition::startOffset)
                .toList();
    }

    @Test
    void ageIsThatOfTheOldestUnfinishedRecordAndUnknownIfItCannotBeRead() {
        QueueTestLog aging = new QueueTestLog(2).created();
        for (int i = 0; i < 3; i++) {
            aging.append(0, 1);
            aging.env.passes(Duration.ofSeconds(10));
        }
        Received got = aging.receive(3);
        aging.acknowledge(QueueTestLog.say(Acknowledgement.Type.ACCEPT, got, 0L, 2L));

        QueueAges ages = aging.admin.ages(aging.status());
        aging.faults.fail(_ -> true);

        assertThat(ages.partitions()).containsExactly(Optional.of(Duration.ofSeconds(20)), Optional.of(Duration.ZERO));
        assertThat(ages.highest()).contains(Duration.ofSeconds(20));
        assertThat(aging.admin.ages(aging.status()).highest()).isEmpty();
    }
}
