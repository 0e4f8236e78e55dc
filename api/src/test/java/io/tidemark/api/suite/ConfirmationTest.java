package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.admin.NewTopic;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.topic.TopicDefaults;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In these tests, configs are written as {@code name=value}, and a name alone resets its config. */
abstract class ConfirmationTest {
    private static final String TOPIC = TOPICS + "/orders";
    private static final String TABLE = "tidemark.table.enable=true ";

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @BeforeEach
    void createTopic() {
        api.post(TOPICS, "{\"topic_name\":\"orders\"}");
    }

    @Test
    void newTopicKeepsItsRecordsAlsoAfterAReset() {
        write();
        alter("retention.ms=9", "");

        assertThat(alter("retention.ms", ",'allow':[]").status()).isEqualTo(204);

        JsonNode config = api.get(TOPIC + "/configs/retention.ms").json();
        assertThat(config.path("value").asText()).isEqualTo("-1");
        assertThat(config.path("is_default").asBoolean()).isTrue();
    }

    @Test
    void resetToTheDefaultOfABrokerNeedsConfirmation() {
        api.send("DELETE", TOPIC, Map.of(), "");
        api.tidemark()
                .topicsWith(TopicDefaults.KAFKA)
                .create(new NewTopic("orders", Optional.empty(), Map.of("retention.ms", "-1")));
        write();

        assertThat(alter("retention.ms", ",'allow':[]").text()).contains("CONSENT_NEEDED", "from unlimited to 7 days");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        retention.ms=-1                           | retention.bytes=2147483648 | from unlimited to 2 GiB can
        retention.bytes=500000000                 | retention.bytes=1234567    | from 500 MB to 1,234,567 bytes can
        retention.ms=129600000                    | retention.ms=0             | from 1 day 12 hours to 0 can
        cleanup.policy=compact retention.ms=60000 | cleanup.policy=delete      | beyond 1 minute (retention.ms).
        min.compaction.lag.ms=7200000             | cleanup.policy=compact     | each key, after 2 hours (
        """)
    void reasonHasValuesWithUnits(String before, String change, String reason) {
        write();
        assertThat(alter(before, "").status()).isEqualTo(204);

        assertThat(alter(change, ",'allow':[]").json().at("/needs/0/reason").asText())
                .contains(reason);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "retention.ms=-1 | retention.ms=30 | lower_retention",
                "retention.ms=31 | retention.ms=30 | lower_retention",
                "retention.bytes=-5 | retention.bytes=0 | lower_retention",
                "cleanup.policy=compact min.compaction.lag.ms=9 | min.compaction.lag.ms=8 | lower_retention",
                "cleanup.policy=compact min.compaction.lag.ms=9 | min.compaction.lag.ms | lower_retention",
                "cleanup.policy=compact | delete.retention.ms=5 | lower_retention",
                TABLE + "| tidemark.table.retention.ms=5 | lower_retention",
                TABLE + "retention.ms=9 | tidemark.table.max.hold.ms=5 | lower_retention",
                TABLE
                        + "retention.bytes=9 tidemark.table.max.hold.ms=-1 | tidemark.table.max.hold.ms | lower_retention",
                TABLE + "cleanup.policy=compact | tidemark.table.enable=false | lower_retention",
                "cleanup.policy=delete | cleanup.policy=compact | other_cleanup_policy",
                "cleanup.policy=delete | cleanup.policy=delete,compact | other_cleanup_policy",
                "cleanup.policy=compact retention.ms=9 | cleanup.policy=compact,delete | other_cleanup_policy",
                "cleanup.policy=compact retention.ms=9 | cleanup.policy | other_cleanup_policy",
                "cleanup.policy= retention.bytes=9 | cleanup.policy=delete | other_cleanup_policy",
            })
    void changeThatCanDeleteNeedsItsConfirmation(String before, String change, String confirmation) {
        write();
        assertThat(alter(before, "").status()).isEqualTo(204);
        JsonNode configs = api.get(TOPIC + "/configs").json();

        assertThat(needs(alter(change, ",'allow':[],'validate_only':true"))).containsExactly(confirmation);
        assertThat(needs(alter(change, ",'allow':['more_partitions']"))).containsExactly(confirmation);
        assertThat(api.get(TOPIC + "/configs").json()).isEqualTo(configs);

        assertThat(alter(change, ",'allow':['" + confirmation + "']").status()).isEqualTo(204);
        assertThat(api.get(TOPIC + "/configs").json()).isNotEqualTo(configs);
        assertThat(alter(change, ",'allow':[]").status()).as("repeated").isEqualTo(204);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "retention.ms=30 | retention.ms=31",
                "retention.ms=30 | retention.ms=-1",
                "retention.bytes=30 | retention.bytes",
                "retention.bytes=-1 | retention.bytes=-2",
                "cleanup.policy=compact | retention.ms=30 retention.bytes=30",
                "cleanup.policy=compact | cleanup.policy=delete",
                "cleanup.policy=compact retention.ms=9 | cleanup.policy=compact,delete retention.ms=-1",
                "cleanup.policy=compact,delete retention.ms=9 | cleanup.policy=delete,compact",
                "cleanup.policy=compact,delete retention.ms=9 | cleanup.policy=compact",
                "retention.ms=9 | cleanup.policy= retention.ms=1",
                "min.compaction.lag.ms=9 | min.compaction.lag.ms=0 delete.retention.ms=0",
                "retention.ms=9 | tidemark.table.max.hold.ms=0",
                "retention.ms=9 | " + TABLE + "tidemark.table.retention.ms=5",
                TABLE + "| tidemark.table.enable=false tidemark.table.max.hold.ms=0",
                "retention.ms=9 | max.message.bytes=1 local.retention.ms=1",
            })
    void changeThatCanDeleteNothingNeedsNoConfirmation(String before, String change) {
        write();
        assertThat(alter(before, "").status()).isEqualTo(204);

        assertThat(alter(change, ",'allow':[]").status()).isEqualTo(204);
    }

    @Test
    void refusalNamesEachReason() {
        write();
        ApiResponse refused = alter("cleanup.policy=compact,delete retention.ms=30", ",'allow':[]");

        assertThat(refused.json().path("message").asText())
                .isEqualTo("Changing cleanup.policy from delete to compact,delete can delete all records without a key,"
                        + " and all but the newest record of each key. Changing retention.ms from unlimited to"
                        + " 30 milliseconds can delete records. To confirm, add"
                        + " other_cleanup_policy and lower_retention to the list \"allow\".");
        assertThat(needs(refused)).containsExactly("other_cleanup_policy", "lower_retention");
    }

    @Test
    void tombstoneOfAnErasureNeedsConfirmationWithoutCompaction() {
        write();
        assertThat(api.post(TOPIC + "/keys:erase", "{\"partition_id\":0,\"key\":{\"type\":\"STRING\",\"data\":\"k\"}}")
                        .status())
                .isEqualTo(200);

        assertThat(needs(alter("delete.retention.ms=5", ",'allow':[]"))).containsExactly("lower_retention");
    }

    @Test
    void unknownConfirmationIsRefused() {
        assertThat(alter("retention.ms=1", ",'allow':['all']").text()).contains("allow can only have lower_retention");
    }

    @Test
    void morePartitionsNeedConfirmation() {
        write();

        assertThat(needs(grow(",'allow':['lower_retention']"))).containsExactly("more_partitions");
        assertThat(grow(",'allow':['more_partitions'],'validate_only':true").status())
                .isEqualTo(200);
        assertThat(partitions()).isEqualTo(1);

        grow(",'allow':['more_partitions']");
        assertThat(partitions()).isEqualTo(6);
    }

    @Test
    void compactedTopicWithRecordsGrowsForNoRequest() {
        alter("cleanup.policy=compact", "");
        assertThat(grow(",'allow':['more_partitions'],'validate_only':true").status())
                .isEqualTo(200);
        write();

        assertThat(grow(",'allow':['more_partitions']")
                        .json()
                        .path("error_name")
                        .asText())
                .isEqualTo("COMPACTED_TOPIC_HAS_RECORDS");
        assertThat(grow("").json().path("error_name").asText()).isEqualTo("COMPACTED_TOPIC_HAS_RECORDS");
        assertThat(partitions()).isEqualTo(1);
    }

    @Test
    void emptyTopicNeedsNoConfirmation() {
        assertThat(alter("retention.ms=30 cleanup.policy=compact,delete", ",'allow':[]")
                        .status())
                .isEqualTo(204);
        assertThat(grow(",'allow':[]").status()).isEqualTo(200);
        assertThat(partitions()).isEqualTo(6);
    }

    @Test
    void rowsOfAnEmptyTopicsTableStillNeedConfirmation() {
        alter(TABLE.strip(), "");

        assertThat(needs(alter("tidemark.table.retention.ms=5", ",'allow':[]"))).containsExactly("lower_retention");
    }

    @Test
    void recordThatArrivesAfterTheValidationMakesTheChangeNeedConfirmation() {
        assertThat(alter("retention.ms=30", ",'allow':[],'validate_only':true").status())
                .isEqualTo(204);
        assertThat(grow(",'allow':[],'validate_only':true").status()).isEqualTo(200);

        write();

        assertThat(needs(alter("retention.ms=30", ",'allow':[]"))).containsExactly("lower_retention");
        assertThat(needs(grow(",'allow':[]"))).containsExactly("more_partitions");
    }

    private void write() {
        api.post(
                TOPIC + "/records",
                "{\"key\":{\"type\":\"STRING\",\"data\":\"k\"},\"value\":{\"type\":\"STRING\",\"data\":\"a\"}}");
    }

    private int partitions() {
        return api.get(TOPIC).json().path("partitions_count").asInt();
    }

    private ApiResponse grow(String fields) {
        String body = "{'partitions_count':6" + fields + "}";
        return api.send("PATCH", TOPIC, Map.of("content-type", "application/json"), body.replace('\'', '"'));
    }

    private ApiResponse alter(String configs, String fields) {
        String data = Arrays.stream(configs.split(" "))
                .map(config -> config.contains("=")
                        ? "{'name':'" + config.replace("=", "','value':'") + "'}"
                        : "{'name':'" + config + "','operation':'DELETE'}")
                .collect(Collectors.joining(","));
        return api.post(TOPIC + "/configs:alter", ("{'data':[" + data + "]" + fields + "}").replace('\'', '"'));
    }

    private static List<String> needs(ApiResponse refused) {
        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.json().path("error_name").asText()).isEqualTo("CONSENT_NEEDED");
        return refused.json().path("needs").findValuesAsText("allow");
    }
}
