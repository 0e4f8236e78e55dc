package io.tidemark.admin;

import static io.tidemark.admin.TopicAdminEnvironment.error;
import static io.tidemark.admin.TopicAdminEnvironment.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class DeleteProtectionTest {
    private final TopicAdminEnvironment env = new TopicAdminEnvironment(1);
    private final Topic topic = env.create("orders", 2, Map.of());

    @Test
    void processThatKnowsTheTopicSeesEachChangeOfTheProtectionAtOnce() {
        TopicAdmin other = env.topics();
        given(other.describe(topic.name()));

        protect("TRUE");
        assertThat(error(other.delete(topic.id()))).isEqualTo(KafkaError.POLICY_VIOLATION);
        assertThat(error(other.delete(topic.name()))).isEqualTo(KafkaError.POLICY_VIOLATION);
        assertThat(env.purgeEntries()).isEmpty();

        protect("false");
        given(other.delete(topic.name()));
    }

    @Test
    void protectionThatIsSetDuringADeletionStopsItForGood() {
        assertThat(error(overtakenBy("true").delete(topic.name()))).isEqualTo(KafkaError.POLICY_VIOLATION);

        for (int run = 0; run < 3; run++) {
            env.runDue(StoreInterceptor.NONE);
            env.passes(Duration.ofHours(2));
        }
        given(env.topics().describe(topic.name()));
        assertThat(env.heads(topic)).isEqualTo(2);
        assertThat(env.purgeEntries()).isEmpty();
    }

    @Test
    void otherChangeDuringADeletionDoesNotStopIt() {
        given(overtakenBy("false").delete(topic.name()));

        assertThat(env.stored("orders")).isEmpty();
    }

    private TopicAdmin overtakenBy(String value) {
        return env.topics(new StoreInterceptor() {
            @Override
            public <T> T intercept(StoreCall call, Supplier<T> action) {
                if (call.kind() == StoreCall.CallType.UPDATE) {
                    protect(value);
                }
                return action.get();
            }
        });
    }

    private void protect(String value) {
        given(env.topics()
                .alterConfigs(topic.name(), List.of(TopicConfigChange.set(TopicConfig.DELETE_PROTECTION, value))));
    }
}
