package io.tidemark.server;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;

/** A client of Tidemark's HTTP API for tests. Thread-safe. */
final class HttpApiClient {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final Duration TIMEOUT = ConditionWaiter.PATIENCE;

    private final HttpClient client = HttpClient.newHttpClient();
    private final String cluster;

    HttpApiClient(URI url) {
        this.cluster = url + "/v3/clusters/" + LocalServer.CLUSTER_ID;
    }

    /** An HTTP response. */
    record StatusAndBody(int status, String body) {
        JsonNode json() {
            try {
                return MAPPER.readTree(body);
            } catch (JsonProcessingException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Parses a body that consists of concatenated JSON values. */
        List<JsonNode> several() {
            try (MappingIterator<JsonNode> values =
                    MAPPER.readerFor(JsonNode.class).readValues(body)) {
                return values.readAll();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    StatusAndBody get(String path) throws IOException, InterruptedException {
        return send(request(path).GET().build());
    }

    StatusAndBody post(String path, String json) throws IOException, InterruptedException {
        return send(request(path)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build());
    }

    StatusAndBody put(String path, String json) throws IOException, InterruptedException {
        return send(request(path)
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(json))
                .build());
    }

    StatusAndBody delete(String path) throws IOException, InterruptedException {
        return send(request(path).DELETE().build());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(cluster + path)).timeout(TIMEOUT);
    }

    private StatusAndBody send(HttpRequest request) throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
        return new StatusAndBody(response.statusCode(), response.body());
    }
}
