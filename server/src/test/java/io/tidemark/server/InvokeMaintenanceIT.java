package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;

/** Starts maintenance in the local server in the same way as a user with {@code aws lambda invoke}. */
class InvokeMaintenanceIT {
    private static final String PATH = "/2015-03-31/functions/maintenance/invocations";

    @Test
    void lambdaInvokeRequestStartsMaintenance() throws Exception {
        try (LocalServer server = LocalServer.start(
                ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Memory()))) {
            HttpApiClient api = new HttpApiClient(server.url());
            assertThat(api.post("/topics", """
                {"topic_name":"logs","configs":[{"name":"retention.ms","value":"86400000"}]}""").status()).isEqualTo(201);
            String old = "{\"partition_id\":0,\"timestamp\":1000,\"value\":{\"type\":\"STRING\",\"data\":\"old\"}}";
            assertThat(api.post("/topics/logs/records", old).status()).isEqualTo(200);

            HttpResponse<String> named = invoke(server.url(), "{\"topics\":[\"logs\"],\"steps\":[\"retention\"]}");
            assertThat(named.body()).contains("\"partitions_visited\":1", "\"retention\":1");
            assertThat(api.get("/topics/logs/partitions/0/offset?offset_type=earliest")
                            .json()
                            .path("offset")
                            .asLong())
                    .isEqualTo(1);

            assertThat(invoke(server.url(), "{}").body()).contains("\"partitions_visited\":0");
            HttpResponse<String> wrong = invoke(server.url(), "{\"steps\":[\"polish\"]}");
            assertThat(wrong.headers().firstValue("X-Amz-Function-Error")).hasValue("Unhandled");
            assertThat(wrong.body()).contains("polish");
            assertThat(invoke(server.url(), "{\"topics\":[\"nothing\"]}").body())
                    .contains("\"errorType\":\"io.tidemark.functions.MaintenanceFailedException\"");
        }
    }

    private static HttpResponse<String> invoke(URI url, String event) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(url.resolve(PATH))
                .POST(HttpRequest.BodyPublishers.ofString(event))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }
}
