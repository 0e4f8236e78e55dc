package io.tidemark.api.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

abstract class GroupConfigRoutesTest {
    private static final String GROUPS = "/v3/clusters/" + InMemoryApiClient.CLUSTER + "/groups/";
    private static final String CONFIGS = GROUPS + "billing/configs";
    private static final String LIMIT_3 = "{'name':'share.delivery.count.limit','value':' 3'}";

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @Test
    void unknownGroupHasTheDefaults() {
        assertThat(api.get(CONFIGS).text())
                .contains("{\"name\":\"consumer.session.timeout.ms\",\"value\":\"45000\",\"is_default\":true}");
        assertThat(ownConfigs()).isEmpty();
    }

    @Test
    void configsAreSetAndReset() {
        ApiResponse response =
                alter("{'data':[" + LIMIT_3 + ",{'name':'errors.deadletterqueue.topic.name','value':'dlq.a'}]}");
        assertThat(response.status()).isEqualTo(204);
        assertThat(ownConfigs())
                .isEqualTo(Map.of("share.delivery.count.limit", "3", "errors.deadletterqueue.topic.name", "dlq.a"));

        alter("{'data':[{'name':'share.delivery.count.limit','operation':'DELETE'}]}");

        assertThat(ownConfigs()).containsOnlyKeys("errors.deadletterqueue.topic.name");
    }

    @Test
    void oneInvalidValueChangesNothing() {
        ApiResponse response = alter("{'data':[" + LIMIT_3 + ",{'name':'streams.num.standby.replicas','value':'3'}]}");

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.text()).contains("streams.num.standby.replicas", "from 0 to 2");
        assertThat(ownConfigs()).isEmpty();
    }

    @Test
    void validationChecksButChangesNothing() {
        assertThat(alter("{'validate_only':true,'data':[" + LIMIT_3 + "]}").status())
                .isEqualTo(204);
        assertThat(alter("{'validate_only':true,'data':[{'name':'x','value':'1'}]}")
                        .status())
                .isEqualTo(400);
        assertThat(ownConfigs()).isEmpty();
    }

    @Test
    void longGroupIdIsRefused() {
        ApiResponse response = api.get(GROUPS + "g".repeat(256) + "/configs");

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.text()).contains("255 bytes");
    }

    private ApiResponse alter(String body) {
        return api.post(CONFIGS + ":alter", body.replace('\'', '"'));
    }

    private Map<String, String> ownConfigs() {
        Map<String, String> configs = new HashMap<>();
        api.get(CONFIGS).json().path("data").forEach(config -> {
            if (!config.path("is_default").booleanValue()) {
                configs.put(config.path("name").asText(), config.path("value").asText());
            }
        });
        return configs;
    }
}
