package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.layout.KeyFileList;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests a topic with a key index. The timestamp of a record is its number. */
abstract class KeyIndexRoutesTest {
    private static final String TOPIC = TOPICS + "/accounts";

    private final TestEnvironment env = new TestEnvironment(1);
    private final Topic topic = env.create("accounts", 2, Map.of("retention.ms", "-1", TopicConfig.KEY_INDEX, "true"));

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient(env.process(), env.clock());

    @Test
    void pagesOfAKeyHaveItsRecordsFromSegmentsPagesAndTail() {
        append(0, 40);
        maintain();
        append(40, 80);
        assertThat(KeyFileList.read(env.items(), topic.partition(0)).countIndexed(0, 40, DroppedOffsets.NONE))
                .isEqualTo(20);

        assertThat(read("key=tea")).isEqualTo(series(0, 5, 16));
        assertThat(read("key=tea&order=newest")).isEqualTo(series(75, -5, 16));
        assertThat(read("key=tea&search=t&from=11&to=70")).isEqualTo(series(15, 5, 11));
        assertThat(read("exact_key=dGVh")).isEqualTo(series(0, 10, 8));
        assertThat(read("key=base64:dGVh")).isEqualTo(series(0, 10, 8));
        assertThat(read("key=coffee")).isEmpty();
        assertThat(api.get(TOPIC + "/histogram?buckets=1&key=tea")
                        .json()
                        .at("/data/0/at_least")
                        .asInt())
                .isEqualTo(16);
    }

    @Test
    void partitionSaysHowMuchIsIndexed() {
        append(0, 10);
        assertThat(status()).containsExactly(0, 0, 5);
        maintain(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE);
        assertThat(status()).containsExactly(0, 5, 0);
        maintain();
        append(10, 16);
        assertThat(status()).containsExactly(5, 0, 3);
        env.deleteBefore(new TopicPartition(topic.name(), 1), 1);
        assertThat(status()).containsExactly(4, 0, 3);
        env.deleteBefore(new TopicPartition(topic.name(), 1), 6);
        assertThat(status()).containsExactly(0, 0, 2);
    }

    @Test
    void mergeOnS3LowersOnlyTheStoredSize() {
        append(0, 40);
        JsonNode before = api.get(TOPIC + "/partitions/1").json();

        maintain();

        JsonNode after = api.get(TOPIC + "/partitions").json().at("/data/1");
        assertThat(before.required("stored_bytes")).isEqualTo(before.required("size_bytes"));
        assertThat(after.required("size_bytes")).isEqualTo(before.required("size_bytes"));
        assertThat(after.required("stored_bytes").asLong())
                .isBetween(1L, after.required("size_bytes").asLong() / 2);
        assertThat(api.get(TOPIC + "/configs").json().path("data"))
                .filteredOn(config -> config.path("name").asText().equals(TopicConfig.SEGMENT_COMPRESSION))
                .map(config -> config.path("value").asText() + " " + config.path("is_default"))
                .containsExactly("zstd true");
    }

    @Test
    void eachPartitionHasAStatusButOnlyWithTheConfig() {
        env.create("wide", 201, Map.of(TopicConfig.KEY_INDEX, "true"));
        env.create("plain", 1, Map.of());

        assertThat(api.get(TOPICS + "/wide/partitions").json().findValues("key_index"))
                .hasSize(201);
        assertThat(api.get(TOPICS + "/plain/partitions").text())
                .contains("size_bytes")
                .doesNotContain("key_index");
    }

    private List<Integer> status() {
        JsonNode index = api.get(TOPIC + "/partitions/1").json().path("key_index");
        assertThat(api.get(TOPIC + "/partitions").json().at("/data/1/key_index"))
                .isEqualTo(index);
        return Stream.of("indexed", "missing", "recent")
                .map(name -> index.required(name).asInt())
                .toList();
    }

    /** Each fifth record has the key tea: plain in partition 0, and as JSON with an escape in partition 1. */
    private void append(int from, int end) {
        for (int n = from; n < end; n++) {
            String tea = n % 2 == 0 ? "tea" : "\"t\\u0065a\"";
            api.post(
                    TOPIC + "/records",
                    "{\"partition_id\":%d,\"timestamp\":%d,\"key\":{\"type\":\"STRING\",\"data\":%s}}"
                            .formatted(n % 2, n, TextNode.valueOf(n % 5 == 0 ? tea : "tea" + n)));
        }
    }

    private void maintain(MaintenanceStepName... steps) {
        env.passes(Duration.ofHours(25));
        MaintenanceRequest request =
                new MaintenanceRequest(Duration.ofMinutes(10), Set.of(steps), Set.of(topic.name()));
        assertThat(env.maintain(StoreInterceptor.NONE, request).failed()).isEmpty();
    }

    private List<Integer> read(String query) {
        List<Integer> numbers = new ArrayList<>();
        String token = "";
        do {
            JsonNode page = api.get(TOPIC + "/records?limit=2&" + query + token).json();
            page.required("data")
                    .forEach(record -> numbers.add(record.path("timestamp").asInt()));
            token = page.optional("next_page_token")
                    .map(next -> "&page_token=" + next.asText())
                    .orElse("");
        } while (!token.isEmpty());
        return numbers;
    }

    private static List<Integer> series(int first, int step, int count) {
        return Stream.iterate(first, n -> n + step).limit(count).toList();
    }
}
