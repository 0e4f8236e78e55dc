package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.table.TableRegistry;
import io.tidemark.topic.RefusedColumns;
import io.tidemark.topic.TableColumns;
import io.tidemark.topic.TableProgress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

abstract class TableRoutesTest {
    private static final String TABLES = "/v3/clusters/" + InMemoryApiClient.CLUSTER + "/tables";
    private static final String TOPIC = TOPICS + "/Eu.orders";
    private static final String TABLE = TOPIC + "/table";

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @BeforeEach
    void createTopic() {
        api.post(TOPICS, "{\"topic_name\":\"Eu.orders\",\"partitions_count\":2}");
        for (int i = 0; i < 3; i++) {
            api.post(TOPIC + "/records", "{\"partition_id\":0,\"value\":{\"type\":\"STRING\",\"data\":\"a\"}}");
        }
    }

    @Test
    void topicWithoutTableReturns404AndSaysHowToGetOne() {
        assertThat(api.get(TABLE).json().path("error_code").intValue()).isEqualTo(40407);
        assertThat(drop().text()).contains("40407", "tidemark.table.enable");
        assertThat(api.get(TOPICS + "/none/table").json().path("error_code").intValue())
                .isEqualTo(40403);
        assertThat(api.get(TABLES).json().path("data")).isEmpty();
        assertThat(api.get(TOPIC + "/configs/tidemark.table.enable")
                        .json()
                        .path("value")
                        .asText())
                .isEqualTo("false");
    }

    @Test
    void enabledTableShowsItsColumnsAndLagBeforeTheFirstRun() {
        assertThat(enable("id long, city string /to/city").status()).isEqualTo(204);

        JsonNode table = api.get(TABLE).json();
        assertThat(table.path("table_name").asText()).isEqualTo("eu_orders");
        assertThat(table.path("state").asText()).isEqualTo("ACTIVE");
        assertThat(table.path("lag").longValue()).isEqualTo(3);
        assertThat(table.path("metadata_location").isNull()).isTrue();
        assertThat(table.path("columns").path(1).toString())
                .isEqualTo("{\"name\":\"city\",\"type\":\"string\",\"path\":\"/to/city\"}");
        assertThat(api.get(TABLES).json().path("data")).containsExactly(table);
    }

    @Test
    void wrongDeclarationIsRefusedWithItsReason() {
        ApiResponse refused = enable("id integer");

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.text()).contains("INVALID_CONFIG", "unknown type 'integer'");
        assertThat(api.get(TABLE).status()).isEqualTo(404);
    }

    @Test
    void tableShowsWhatTheLastRunHasReported() {
        enable("");
        report("/my data/it's/tables/eu_orders/metadata/00001-a.metadata.json");

        JsonNode table = api.get(TABLE).json();
        assertThat(table.path("lag").longValue()).isEqualTo(1);
        assertThat(table.path("next_offsets")).hasToString("[2,0]");
        assertThat(table.path("end_offsets")).hasToString("[3,0]");
        assertThat(table.path("last_error").asText()).isEqualTo("disk full");
        assertThat(table.path("duckdb_command").asText())
                .isEqualTo("duckdb -init '/my data/it'\\''s/tables/eu_orders/view.sql'");

        report("s3://b/tables/t/metadata/1.json");
        assertThat(api.get(TABLE).json().path("duckdb_command").asText())
                .contains("iceberg_scan('\\''s3://b/tables/t/metadata/1.json'\\'')");
    }

    @Test
    void tableOutlivesItsTopicUntilItIsDropped() {
        enable("");
        report("/tables/eu_orders/metadata/1.json");
        api.send("DELETE", TOPIC, Map.of(), "");

        assertThat(api.get(TABLE).json().path("state").asText()).isEqualTo("TOPIC_DELETED");
        assertThat(api.get(TABLE).json().path("lag").isNull()).isTrue();
        assertThat(drop().status()).isEqualTo(204);
        assertThat(api.get(TABLE).json().path("state").asText()).isEqualTo("DROPPING");
    }

    @Test
    void refusedColumnsAreShownAndARepairIsRequested() {
        assertThat(repair().text()).contains("40407");
        enable("");
        assertThat(repair().status()).isEqualTo(204);
        assertThat(api.get(TABLE).json().path("repairing").booleanValue()).isFalse();
        TableRegistry tables = api.tidemark().tables();
        RefusedColumns refused = new RefusedColumns(Map.of("a b\n", RefusedColumns.TIME), Optional.empty());
        tables.report(
                tables.jobs().get(0).table(),
                new TableProgress(
                        Optional.of("1.json"),
                        List.of(),
                        TableColumns.NONE,
                        0,
                        Optional.empty(),
                        Map.of(),
                        refused,
                        3,
                        Optional.empty()));

        assertThat(repair().status()).isEqualTo(204);

        JsonNode table = api.get(TABLE).json();
        assertThat(table.path("refused_columns")).hasToString("[{\"name\":\"a_b_\",\"reason\":\"TIME\"}]");
        assertThat(table.path("repairing").booleanValue()).isTrue();
        assertThat(table.path("rows_with_error").longValue()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /iceberg, 404",
        "GET, /iceberg/v2/config, 404",
        "GET, /%69ceberg/v1/none, 404",
        "PUT, /iceberg/none, 404",
        "POST, /iceberg/v1/oauth/tokens, 403"
    })
    void refusalBelowIcebergHasItsErrorObject(String method, String path, int status) {
        ApiResponse response = api.send(method, path, Map.of(), "");

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.json().path("error").path("code").intValue()).isEqualTo(status);
        assertThat(api.get("/icebergs").json().has("error")).isFalse();
    }

    private ApiResponse repair() {
        return api.send("POST", TABLE + ":repair", Map.of(), "");
    }

    private ApiResponse enable(String columns) {
        return api.post(TOPIC + "/configs:alter", """
            {"data":[{"name":"tidemark.table.enable","value":"true"},{"name":"tidemark.table.columns","value":"%s"}]}
            """.formatted(columns));
    }

    private ApiResponse drop() {
        return api.send("DELETE", TABLE, Map.of(), "");
    }

    private void report(String metadata) {
        TableRegistry tables = api.tidemark().tables();
        tables.report(
                tables.jobs().get(0).table(),
                new TableProgress(Optional.of(metadata), List.of(2L), TableColumns.NONE, 0, Optional.of("disk full")));
    }
}
