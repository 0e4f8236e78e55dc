package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

abstract class HttpApiTest {
    private static final String FETCH = TOPICS + "/t/partitions/0/records?offset=0";

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @ParameterizedTest
    @CsvSource({"/v3", "/v3/clusters/test/topics/t/nothing", "/v2/topics", "/v3/clusters/"})
    void unknownPathReturns404(String path) {
        ApiResponse response = api.get(path);
        assertThat(response.status()).isEqualTo(404);
        assertThat(response.json().path("error_code").intValue()).isEqualTo(40404);
    }

    @Test
    void responseToUnsupportedHttpMethodListsTheAllowedMethods() {
        ApiResponse response = api.send("PATCH", TOPICS + "/t/partitions/0/records", Map.of(), "");
        assertThat(response.status()).isEqualTo(405);
        assertThat(response.headers()).containsEntry("allow", "GET, POST");
    }

    @ParameterizedTest
    @CsvSource({"%", "%2", "%zz", "%FF"})
    void pathWithInvalidPercentEncodingIsRejected(String segment) {
        assertThat(api.get(TOPICS + "/" + segment).status()).isEqualTo(400);
    }

    @Test
    void percentEncodedPathIsDecoded() {
        api.post(TOPICS, "{\"topic_name\":\"a.b\"}");
        assertThat(api.get("/v3/%63lusters/test/topics/a%2Eb").status()).isEqualTo(200);
        assertThat(api.post(TOPICS + "/a.b/records%3Abatch", "{\"entries\":[{\"id\":\"1\"}]}")
                        .status())
                .isEqualTo(207);
    }

    @ParameterizedTest
    @CsvSource({
        "application/json,201",
        "application/json; charset=utf-8,201",
        "Application/JSON,201",
        "text/plain,415",
        "application/octet-stream,415",
        "'',415",
    })
    void createTopicAcceptsOnlyJsonAsContentType(String type, int status) {
        ApiResponse response = api.send("POST", TOPICS, Map.of("Content-Type", type), "{\"topic_name\":\"t\"}");
        assertThat(response.status()).isEqualTo(status);
    }

    @Test
    void bodyWithUnknownEncodingIsRejected() {
        Map<String, String> headers = Map.of("content-type", "application/json", "content-encoding", "br");
        ApiResponse response = api.send("POST", TOPICS, headers, "x");
        assertThat(response.status()).isEqualTo(415);
        assertThat(response.json().path("message").textValue()).contains("\"br\": send gzip, or no encoding");
    }

    @Test
    void unsupportedAcceptHeaderIsRejected() {
        ApiResponse response = api.send("GET", FETCH, Map.of("accept", "text/html"), "");
        assertThat(response.status()).isEqualTo(406);
        assertThat(response.json().path("message").textValue())
                .isEqualTo("The response is only available as application/json or application/octet-stream.");
    }

    @Test
    void errorIsJsonEvenIfClientAcceptsOnlyBinaryResponses() {
        ApiResponse response = api.send("GET", FETCH, Map.of("accept", "application/octet-stream"), "");
        assertThat(response.status()).isEqualTo(404);
        assertThat(response.type()).isEqualTo("application/json");
    }

    @Test
    void bodyWithInvalidUtf8Returns400() {
        Map<String, String> json = Map.of("content-type", "application/json");
        byte[] body = "{\"topic_name\":\"t\"}".getBytes(StandardCharsets.UTF_8);
        assertThat(api.sendBinary("POST", TOPICS, json, body).status()).isEqualTo(201);
        assertThat(api.sendBinary("POST", TOPICS, json, new byte[] {(byte) 0xff})
                        .json()
                        .path("message")
                        .textValue())
                .isEqualTo("The body is not valid UTF-8.");
    }
}
