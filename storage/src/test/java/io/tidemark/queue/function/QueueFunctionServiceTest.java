package io.tidemark.queue.function;

import static io.tidemark.queue.function.FunctionEnvironment.QUEUE;
import static io.tidemark.queue.function.FunctionEnvironment.jobs;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.QueueFunctionItem;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.queue.group.GroupId;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.queue.group.QueueFunction.Settings;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class QueueFunctionServiceTest {
    private static final Settings SETTINGS = new Settings("function", 1, 1, false);

    private final FunctionEnvironment env = new FunctionEnvironment(1);
    private final ItemKey key = QueueFunctionItem.key(env.log.topic().id(), QUEUE.group());

    @Test
    void putSetsReadCommittedAndTheWaitUnlessTheGroupHasChosen() {
        QueueName chosen = new QueueName(new TopicName("orders"), new GroupId("other"));
        env.createQueue(chosen);
        value(env.functions.put(chosen, SETTINGS, 100, /* startsPaused= */ false));
        env.configure("share.isolation.level", "read_uncommitted");
        env.configure("tidemark.retry.backoff.ms", 0);

        env.setFunction(1, 1);

        GroupConfig defaults = env.log.process().groups().fresh(chosen.group()).config();
        GroupConfig own = env.log.process().groups().fresh(QUEUE.group()).config();
        assertThat(List.of(defaults.readsCommitted(), own.readsCommitted())).containsExactly(true, false);
        assertThat(List.of(defaults.retryBackoff(), own.retryBackoff()))
                .containsExactly(Duration.ofSeconds(10), Duration.ZERO);
    }

    @Test
    void functionBeyondTheLimitIsRefusedButAnExistingOneCanChange() {
        QueueName other = new QueueName(QUEUE.topic(), new GroupId("other"));
        env.createQueue(other);

        assertThat(value(env.functions.put(QUEUE, SETTINGS, 1, /* startsPaused= */ false)))
                .isTrue();
        assertThat(value(env.functions.put(QUEUE, SETTINGS, 1, /* startsPaused= */ false)))
                .isFalse();
        assertThat(env.functions
                        .put(other, SETTINGS, 1, /* startsPaused= */ false)
                        .toString())
                .contains("POLICY_VIOLATION", "At most 1 queues");
    }

    @Test
    void runningRunObeysANewConcurrency() {
        startBacklog();

        env.setFunction(5, 1);
        env.seconds(1);

        assertThat(env.mostRunning).isEqualTo(5);
        assertThat(env.runs).isEmpty();
    }

    private void startBacklog() {
        env.answer(_ -> env.handledAfter(Duration.ofSeconds(2)));
        env.append(0, jobs(100));
        env.setFunction(2, 1);
        env.seconds(1);
    }

    @Test
    void deletedFunctionGetsNoMoreCallsButItsRunningOnesCount() {
        startBacklog();

        value(env.functions.delete(QUEUE));
        env.seconds(120);

        assertThat(env.calls).hasSize(2);
        assertThat(env.status().lag()).isEqualTo(98);
        assertThat(env.log.items().get(key)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"queue", "queue and create it again", "topic"})
    void deletionStopsTheCallsAndRemovesTheFunction(String deleted) {
        startBacklog();

        if (deleted.equals("topic")) {
            value(env.log.process().topics().delete(QUEUE.topic()));
        } else {
            value(env.log.process().queues().admin().delete(QUEUE));
        }
        if (deleted.endsWith("again")) {
            env.createQueue(QUEUE);
            assertThat(value(env.functions.find(QUEUE))).isEmpty();
        }
        env.seconds(60);

        assertThat(env.calls).hasSize(2);
        assertThat(env.runs).allMatch(time -> time.toSeconds() < 5).hasSize(1);
        assertThat(env.log.items().get(key)).isEmpty();
    }

    @Test
    void newQueueCanGetAFunctionWhileThatOfTheDeletedOneIsStillStored() {
        env.setFunction(1, 1);
        value(env.log.process().queues().admin().delete(QUEUE));
        env.createQueue(QUEUE);
        env.append(0, "a");

        assertThat(value(env.functions.put(QUEUE, SETTINGS, 1, /* startsPaused= */ false)))
                .isTrue();
        env.seconds(1);

        assertThat(env.calls).hasSize(1);
    }

    @Test
    void restartAfterASeekCallsAtOnce() {
        env.append(0, "a");
        env.setFunction(1, 1);
        env.seconds(5);
        value(env.log.process().queues().admin().seek(QUEUE, QueueEntry.EARLIEST, _ -> true));

        env.functions.restart(QUEUE);
        env.seconds(1);

        assertThat(env.callSeconds()).containsExactly(0L, 5L);
    }

    @Test
    void addedPartitionWakesTheFunctionAfterTheNextScan() {
        env.setFunction(1, 1);
        value(env.log.process().topics().grow(QUEUE.topic(), 2, false));
        env.append(1, "before");
        env.seconds(70);

        env.append(1, "after");
        env.seconds(1);

        assertThat(env.callSeconds()).containsExactly(60L, 70L);
    }

    @Test
    void damagedFunctionStopsNoOtherAndMakesTheLagUnknown() {
        QueueName other = new QueueName(QUEUE.topic(), new GroupId("a"));
        env.createQueue(other);
        value(env.functions.put(other, SETTINGS, 100, /* startsPaused= */ false));
        env.setFunction(1, 1);
        env.seconds(60);
        assertThat(env.measuredLag).contains(Duration.ZERO);
        set(QueueFunctionItem.key(env.log.topic().id(), other.group()), "batch");

        env.append(0, "a");
        env.seconds(60);

        assertThat(env.callSeconds()).containsExactly(60L);
        assertThat(env.measuredLag).isEmpty();
        assertThat(env.log.audit().toString()).contains("attribute batch");
    }

    @Test
    void attributeOfALaterReleaseOutlivesRunsAndChanges() {
        env.setFunction(1, 1);
        set(key, "later");

        env.append(0, "a");
        env.setFunction(2, 2);
        env.seconds(1);

        assertThat(env.calls).hasSize(1);
        assertThat(env.log.items().get(key).orElseThrow().attribute("later")).isPresent();
    }

    private void set(ItemKey item, String attribute) {
        env.log
                .items()
                .update(
                        item,
                        ItemUpdate.builder()
                                .set(AttributePath.of(attribute), ItemValue.of("text"))
                                .build());
    }
}
