package io.tidemark.admin;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TestEnvironment.value;
import static io.tidemark.simulation.TopicEnvironment.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.subscription.SubscriptionStore;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.TopicItem;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.DescribedTopicConfig;
import io.tidemark.topic.SubscriptionName;
import io.tidemark.topic.TopicConfigChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a topic config and a field of a subscription that only a later release knows. */
final class SettingsOfLaterReleaseTest {
    private static final String LATER = "tidemark.later";

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final TestProcess log = env.process();

    @BeforeEach
    void storeUnknownConfig() {
        ItemValue configs = new ItemValue.Dictionary(Map.of(LATER, ItemValue.of("on")));
        env.items()
                .update(
                        TopicItem.key(TOPIC),
                        ItemUpdate.builder().set(TopicItem.CONFIGS, configs).build());
    }

    @Test
    void topicWithAnUnknownConfigIsWrittenReadAndMaintained() {
        value(TopicEnvironment.produce(log, 0, plain("v", TopicEnvironment.START_MS)));
        env.runDue(StoreInterceptor.NONE);

        assertThat(TopicEnvironment.readFrom(log, 0, 0)).hasSize(1);
        assertThat(value(log.topics().describe(TOPIC)).config().described())
                .extracting(DescribedTopicConfig::name)
                .doesNotContain(LATER);
        env.assertAudited("with an unknown config");
    }

    @Test
    void changeOfAnotherConfigKeepsTheUnknownOne() {
        value(log.topics().alterConfigs(TOPIC, List.of(TopicConfigChange.set("retention.ms", "5"))));

        assertThat(value(env.process().topics().describe(TOPIC)).config().overrides())
                .isEqualTo(Map.of(LATER, "on", "retention.ms", "5"));
    }

    @Test
    void changeOfTheUnknownConfigIsRefused() {
        for (TopicConfigChange change : List.of(TopicConfigChange.set(LATER, "off"), TopicConfigChange.reset(LATER))) {
            assertThat(log.topics().alterConfigs(TOPIC, List.of(change)))
                    .isInstanceOfSatisfying(
                            ResultOrError.Failure.class,
                            refused -> assertThat(refused.details().message()).startsWith("Unknown topic config"));
        }
    }

    @Test
    void changesOfASubscriptionKeepItsUnknownField() {
        SubscriptionStore store = new SubscriptionStore(env.items(), env.environment());
        Subscription subscription = new Subscription(
                TOPIC,
                env.topic().id(),
                new SubscriptionName("billing"),
                new Subscription.Settings("function", Subscription.Settings.EARLIEST, 100, 5, false),
                Optional.empty(),
                false,
                1);
        store.create(subscription);
        env.items()
                .update(
                        subscription.key(),
                        ItemUpdate.builder()
                                .set(AttributePath.of("later"), ItemValue.of("on"))
                                .build());

        assertThat(store.list(Optional.empty())).containsExactly(subscription);
        assertThat(store.update(subscription, subscription.settingsUpdate())).isPresent();
        assertThat(store.update(subscription, subscription.pausedUpdate(true))).isPresent();

        assertThat(env.items().get(subscription.key()).orElseThrow().attribute("later"))
                .contains(ItemValue.of("on"));
    }
}
