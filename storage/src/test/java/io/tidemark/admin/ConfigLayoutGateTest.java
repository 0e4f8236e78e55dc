package io.tidemark.admin;

import static io.tidemark.simulation.TestEnvironment.value;
import static io.tidemark.topic.TopicConfig.COMMIT_IMMEDIATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Tidemark;
import io.tidemark.TidemarkSettings;
import io.tidemark.layout.StoreLayout;
import io.tidemark.migration.Migration;
import io.tidemark.record.KafkaError;
import io.tidemark.record.ResultOrError;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicDefaults;
import io.tidemark.topic.TopicName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfigLayoutGateTest {
    private static final TopicName ORDERS = new TopicName("orders");
    private static final Map<String, String> IMMEDIATE = Map.of(COMMIT_IMMEDIATE, "true");

    private final TestEnvironment env = new TestEnvironment(1);
    private final TopicAdmin topics = env.process().topics();

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void configOfLayout4IsRefusedUntilTheMigration(int layout) {
        storeHas(layout);
        env.create(ORDERS.value(), 1, Map.of());

        assertNeedsLayout4(set(COMMIT_IMMEDIATE, "false"));
        assertNeedsLayout4(topics.validateConfigs(ORDERS, List.of(TopicConfigChange.set(COMMIT_IMMEDIATE, "true"))));
        assertNeedsLayout4(topics.create(new NewTopic("new", Optional.empty(), IMMEDIATE)));

        new Migration(env.items(), env.environment()).run(Migration.Mode.UNPACED, progress -> {});
        assertThat(value(set(COMMIT_IMMEDIATE, "true")).config().isCommitImmediate())
                .isTrue();
    }

    @Test
    void configThatKafkaAddedLaterIsRefusedInLayout3() {
        storeHas(3);
        env.create(ORDERS.value(), 1, Map.of());

        assertThat(set("max.decompressed.message.bytes", "1000").toString()).contains("INVALID_CONFIG", "layout 4");
    }

    @Test
    void validationIsRefusedInLayout3() {
        storeHas(3);
        env.create(ORDERS.value(), 1, Map.of());

        assertThat(set(TopicConfig.SCHEMA_VALIDATE, "true"))
                .isInstanceOfSatisfying(
                        ResultOrError.Failure.class,
                        refused -> assertThat(refused.details().message()).contains("validate needs layout 4"));
    }

    @Test
    void firstTopicOfANewStoreMayHaveAConfigOfLayout4() {
        assertThat(env.create(ORDERS.value(), 1, IMMEDIATE).config().isCommitImmediate())
                .isTrue();
    }

    @Test
    void storeOfLayout3WhoseTopicsWereDeletedRefusesAConfigOfLayout4() {
        storeHas(3);

        assertNeedsLayout4(topics.create(new NewTopic("new", Optional.empty(), IMMEDIATE)));
    }

    @Test
    void defaultOfLayout4IsRefusedInLayout3() {
        storeHas(3);
        TidemarkSettings settings = TidemarkSettings.DEFAULT.withTopicDefaults(new TopicDefaults(1, IMMEDIATE));

        assertNeedsLayout4(new Tidemark(env.objects(), env.items(), env.environment(), settings)
                .topics()
                .create(new NewTopic("new", Optional.empty(), Map.of())));
    }

    @Test
    void layout3IsEnoughForATable() {
        storeHas(3);
        env.create(ORDERS.value(), 1, Map.of());

        assertThat(value(set(TopicConfig.TABLE_ENABLE, "true")).config().isTableEnabled())
                .isTrue();
    }

    private void storeHas(int layout) {
        env.items().put(StoreLayout.key(), StoreLayout.encode(layout), List.of());
    }

    private ResultOrError<Topic> set(String name, String value) {
        return topics.alterConfigs(ORDERS, List.of(TopicConfigChange.set(name, value)));
    }

    private static void assertNeedsLayout4(ResultOrError<?> result) {
        assertThat(result).isInstanceOfSatisfying(ResultOrError.Failure.class, refused -> {
            assertThat(refused.details().error()).isEqualTo(KafkaError.INVALID_CONFIG);
            assertThat(refused.details().message()).contains(COMMIT_IMMEDIATE, "layout 4", "tidemark migrate");
        });
    }
}
