package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One record must not keep a reader from the others. */
abstract class AwkwardRecordsTest {
    private static final String READ = TOPICS + "/t/partitions/0/records?offset=0";
    private static final Map<String, String> OCTETS = Map.of("accept", "application/octet-stream");

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @BeforeEach
    void createTopic() {
        AwkwardRecords.createTopic(api.tidemark(), "t");
    }

    @Test
    void jsonThatAParserWouldRejectIsReturnedAsText() {
        String[] values = {
            "[1e9999999999]",
            AwkwardRecords.nested(97),
            "{\"a\":1,\"a\":2}",
            "[" + "1".repeat(1_001) + "]",
            AwkwardRecords.nested(96),
            "[1e400]"
        };
        AwkwardRecords.append(api.tidemark(), "t", values);

        JsonNode records = api.get(READ).json();

        assertThat(records.findValues("value"))
                .extracting(value -> value.path("type").asText())
                .containsExactly("STRING", "STRING", "STRING", "STRING", "JSON", "JSON");
        assertThat(records.at("/data/0/value/data").asText()).isEqualTo(values[0]);
        assertThat(api.get(READ + "&value_format=json")
                        .json()
                        .at("/data/1/value/type")
                        .asText())
                .isEqualTo("BINARY");
    }

    @Test
    void recordThatFitsNoFormatIsRefusedWithTheLimitAndAWayThatWorks() {
        AwkwardRecords.append(api.tidemark(), "t", "x".repeat(8_000_000));

        assertThat(tooLarge(api.get(READ)))
                .contains("6000000 bytes", "Kafka client", "continue at offset 1")
                .doesNotContain("Accept");
        assertThat(tooLarge(api.send("GET", READ, OCTETS, "")))
                .contains("4500000 bytes", "Kafka client", "continue at offset 1")
                .doesNotContain("Accept");
    }

    @Test
    @Exhaustive
    void largeBatchOfSmallerRecordsIsRefusedWithAHintToUseJson() {
        AwkwardRecords.append(api.tidemark(), "t", "x".repeat(2_500_000), "y".repeat(2_500_000));

        assertThat(tooLarge(api.send("GET", READ, OCTETS, ""))).contains("4500000 bytes", "Accept: application/json");
        assertThat(api.get(READ).status()).isEqualTo(200);
    }

    @Test
    @Exhaustive
    void bodyThatFitsNoFormatIsRefusedWithTheLimitsAndAWayThatWorks() {
        ApiResponse json = api.post(TOPICS + "/t/records", " ".repeat(6_000_001));
        ApiResponse batch = api.sendBinary(
                "POST",
                TOPICS + "/t/partitions/0/records",
                Map.of("content-type", "application/octet-stream"),
                new byte[4_500_001]);

        assertThat(tooLarge(json))
                .contains("6000000 bytes", "4500000 bytes", "Kafka client")
                .isEqualTo(tooLarge(batch));
    }

    private static String tooLarge(ApiResponse response) {
        assertThat(response.status()).isEqualTo(413);
        return response.json().path("message").asText();
    }
}
