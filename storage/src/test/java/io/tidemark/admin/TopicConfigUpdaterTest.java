package io.tidemark.admin;

import static io.tidemark.admin.TopicAdminEnvironment.error;
import static io.tidemark.admin.TopicAdminEnvironment.given;
import static io.tidemark.admin.TopicAdminEnvironment.request;
import static io.tidemark.topic.TopicConfigChange.reset;
import static io.tidemark.topic.TopicConfigChange.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.TopicItem;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.store.ItemKey;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class TopicConfigUpdaterTest {
    private static final TopicName ORDERS = new TopicName("orders");
    private static final List<String> NAMES = List.of("retention.ms", "segment.ms", "flush.ms", "retention.bytes");
    private static final int SCHEDULES = SeededTestRunner.size(50, 200);

    private final TopicAdminEnvironment env = new TopicAdminEnvironment(2);
    private final TopicAdmin topics = env.topics();

    @BeforeEach
    void createTopic() {
        given(topics.create(request("orders", 1)));
    }

    @Test
    void alterConfigsAppliesAllChanges() {
        given(topics.alterConfigs(ORDERS, List.of(set("retention.ms", "5"), set("segment.ms", "6"))));

        Topic altered = given(topics.alterConfigs(ORDERS, List.of(reset("retention.ms"), set("flush.ms", "7"))));

        assertThat(altered.config().overrides()).isEqualTo(Map.of("segment.ms", "6", "flush.ms", "7"));
        assertThat(given(topics.describe(ORDERS))).isEqualTo(altered);
    }

    @Test
    void oneInvalidConfigChangeRejectsTheWholeRequest() {
        for (ResultOrError<Topic> answer : List.of(
                topics.alterConfigs(ORDERS, List.of(set("retention.ms", "5"), set("segment.ms", "0"))),
                topics.alterConfigs(ORDERS, List.of(set("retention.ms", "5"), set("nope", "1"))),
                topics.alterConfigs(ORDERS, List.of(set("retention.ms", "5"), reset("nope"))))) {
            assertThat(error(answer)).isEqualTo(KafkaError.INVALID_CONFIG);
        }
        assertThat(error(topics.alterConfigs(ORDERS, List.of(set("retention.ms", "5"), reset("retention.ms")))))
                .isEqualTo(KafkaError.INVALID_REQUEST);
        assertThat(given(topics.describe(ORDERS)).config().overrides()).isEmpty();
    }

    @Test
    void alterConfigsIsRefusedIfMinCompactionLagWouldExceedMax() {
        given(topics.alterConfigs(ORDERS, List.of(set("max.compaction.lag.ms", "5"))));

        assertThat(error(topics.alterConfigs(ORDERS, List.of(set("min.compaction.lag.ms", "6")))))
                .isEqualTo(KafkaError.INVALID_CONFIG);
        given(topics.alterConfigs(
                ORDERS, List.of(set("min.compaction.lag.ms", "6"), set("max.compaction.lag.ms", "7"))));
    }

    @Test
    void alterConfigsWritesNothingIfNoConfigChanges() {
        given(topics.alterConfigs(ORDERS, List.of(set("retention.ms", "5"))));

        given(topics.alterConfigs(ORDERS, List.of(set("retention.ms", "5"), reset("segment.ms"))));
        given(topics.alterConfigs(ORDERS, List.of()));

        assertThat(revision()).isEqualTo(1);
    }

    @Test
    void alterConfigsAddsThePartitionsToTheMaintenanceQueue() {
        given(topics.alterConfigs(ORDERS, List.of(set("retention.ms", "5"))));

        Topic topic = given(topics.describe(ORDERS));
        Instant now = env.environment().clock().instant();
        PartitionMaintenanceTask entry = PartitionMaintenanceTask.exactly(ORDERS, topic.partition(0), now);
        assertThat(env.items().get(entry.key())).isPresent();
    }

    @Test
    void alterConfigsTimesOutIfAnotherRequestWinsEveryAttempt() {
        assertThat(alterAgainst(TopicConfigUpdater.MAX_TRIES - 1)).isInstanceOf(ResultOrError.Success.class);
        assertThat(error(alterAgainst(TopicConfigUpdater.MAX_TRIES))).isEqualTo(KafkaError.REQUEST_TIMED_OUT);
    }

    @Test
    void concurrentAlterConfigsRequestsAreAllApplied() throws InterruptedException {
        Random seeds = new Random(SeededTestRunner.firstSeed(1));
        for (int i = 0; i < SCHEDULES; i++) {
            long seed = seeds.nextLong();
            TopicAdminEnvironment fresh = new TopicAdminEnvironment(seed);
            given(fresh.topics().create(request("orders", 1)));
            StoreCallScheduler scheduler = new StoreCallScheduler(seed, 0, () -> {});
            List<Runnable> operations = new ArrayList<>();
            for (String name : NAMES) {
                TopicAdmin own = fresh.topics(scheduler.newOperation());
                operations.add(() -> given(own.alterConfigs(ORDERS, List.of(set(name, "7")))));
            }
            scheduler.run(operations);

            assertThat(given(fresh.topics().describe(ORDERS)).config().overrides())
                    .as("seed " + seed)
                    .containsOnlyKeys(NAMES);
        }
    }

    /** Changes a topic config, while competing changes make the first {@code conflicts} write attempts fail. */
    private ResultOrError<Topic> alterAgainst(int conflicts) {
        FaultInjector faults = new FaultInjector().beforeEach((_, number) -> {
            boolean isUpdate = number % 2 == 0;
            if (isUpdate && number / 2 <= conflicts) {
                given(topics.alterConfigs(ORDERS, List.of(set("flush.ms", conflicts + "0" + number))));
            }
        });
        return env.topics(faults).alterConfigs(ORDERS, List.of(set("retention.ms", "1" + conflicts)));
    }

    private long revision() {
        ItemKey key = TopicItem.key(ORDERS);
        return TopicItem.decode(key, env.items().get(key).orElseThrow()).revision();
    }
}
