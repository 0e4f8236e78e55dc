package io.tidemark.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.TestProcess;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.suite.AwkwardRecords;
import io.tidemark.store.embedded.EmbeddedStore;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** No record stops an event stream. */
class AwkwardEventStreamIT {
    @AutoClose
    private final ServerApiHost server = new ServerApiHost();

    @Test
    void streamThatMeetsAMissingObjectNamesItInAComment() throws Exception {
        EmbeddedStore store = EmbeddedStore.inMemory();
        TestProcess tidemark = new TestProcess(store.objects(), store.items(), ProductionRuntimeEnvironment.create());
        server.start(TestDependencies.of(tidemark, "test", Clock.systemUTC()));
        AwkwardRecords.createTopic(tidemark, "t");
        AwkwardRecords.append(tidemark, "t", "first");
        AwkwardRecords.append(tidemark, "t", "x".repeat(100_000));
        String object = store.objects().list("data/", "", 1).get(0).key();
        store.objects().delete(List.of(object));
        HttpRequest request = HttpRequest.newBuilder(server.url().resolve("/v3/clusters/test/topics/t/records?limit=1"))
                .header("Accept", "text/event-stream")
                .build();

        try (Stream<String> lines = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofLines())
                .body()) {
            assertThat(lines.filter(line -> line.startsWith(":")).findFirst().orElseThrow())
                    .contains(object, "tidemark audit");
        }
    }

    @Test
    void streamGoesOnAfterRecordsThatCannotBeSentAsJson() throws Exception {
        EmbeddedStore store = EmbeddedStore.inMemory();
        TestProcess tidemark = new TestProcess(store.objects(), store.items(), ProductionRuntimeEnvironment.create());
        server.start(TestDependencies.of(tidemark, "test", Clock.systemUTC()));
        AwkwardRecords.createTopic(tidemark, "t");
        AwkwardRecords.append(tidemark, "t", "[1e9999999999]", AwkwardRecords.nested(97), "{\r\n\n\"a\":1}");
        URI records = server.url().resolve("/v3/clusters/test/topics/t/partitions/0/records?offset=0&limit=5");

        HttpResponse<Stream<String>> stream = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(records)
                                .header("Accept", "text/event-stream")
                                .build(),
                        HttpResponse.BodyHandlers.ofLines());
        AwkwardRecords.append(tidemark, "t", "x".repeat(8_000_000), "last");

        List<String> lines = stream.body()
                .filter(line -> !line.isEmpty() && !line.equals(":"))
                .toList();
        assertThat(lines)
                .filteredOn(line -> !line.startsWith("data: "))
                .containsExactly("id: 0", "id: 1", "id: 2", "event: skipped", "id: 3", "id: 4");
        List<JsonNode> data = lines.stream()
                .filter(line -> line.startsWith("data: "))
                .map(line -> StrictJsonMapper.read(line.substring("data: ".length())))
                .toList();
        assertThat(data.get(0).at("/value/data").asText()).isEqualTo("[1e9999999999]");
        assertThat(data.get(1).at("/value/data").asText()).isEqualTo(AwkwardRecords.nested(97));
        assertThat(data.get(2).at("/value/data/a").asInt()).isEqualTo(1);
        assertThat(data.get(3).path("error_code").asInt()).isEqualTo(41300);
        assertThat(data.get(4).at("/value/data").asText()).isEqualTo("last");
    }
}
