package io.tidemark.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.suite.AwkwardRecords;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicName;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a time range as server-sent events. */
@Timeout(120)
class RangeEventStreamIT {
    @AutoClose
    private final ServerApiHost server = new ServerApiHost();

    private final HttpClient http = HttpClient.newHttpClient();
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final TestProcess tidemark =
            new TestProcess(store.objects(), store.items(), ProductionRuntimeEnvironment.create());

    @BeforeEach
    void appendThreeRecords() {
        server.start(TestDependencies.of(tidemark, "test", Clock.systemUTC()));
        AwkwardRecords.createTopic(tidemark, "t");
        AwkwardRecords.append(tidemark, "t", "a", "b", "[\r\n\n1]");
    }

    @Test
    void streamWithAnEndHasCheckpointsAtWhichItCanBeResumed() throws Exception {
        String query = "to=2100-01-01&limit=2";
        List<String> lines = open(query, "").body().toList();
        List<String> ids = lines.stream()
                .filter(line -> line.startsWith("id: "))
                .map(line -> line.substring("id: ".length()))
                .toList();

        assertThat(events(lines.iterator(), "end")).containsExactly("\"a\"", "\"b\"", "checkpoint", "[1]", "end");
        assertThat(events(open(query, ids.get(0)).body().iterator(), "end")).containsExactly("[1]", "end");
        assertThat(open(query, ids.get(1)).statusCode()).isEqualTo(204);
        assertThat(open(query, "17").statusCode()).isEqualTo(400);
    }

    @ParameterizedTest
    @ValueSource(strings = {"read_committed", "read_uncommitted"})
    void streamWithoutAnEndFollowsNewRecordsUntilTheTopicIsDeleted(String isolation) throws Exception {
        Iterator<String> lines =
                open("contains=b&isolation_level=" + isolation, "").body().iterator();
        assertThat(events(lines, "checkpoint")).containsExactly("\"b\"", "checkpoint");

        AwkwardRecords.append(tidemark, "t", "c", "bb");
        assertThat(events(lines, "\"bb\""))
                .filteredOn(event -> !event.equals("checkpoint"))
                .containsExactly("\"bb\"");

        tidemark.topics().delete(new TopicName("t"));
        assertThat(events(lines, "end")).containsOnly("checkpoint");
    }

    private HttpResponse<Stream<String>> open(String query, String lastEventId) throws Exception {
        return http.send(
                HttpRequest.newBuilder(server.url().resolve("/v3/clusters/test/topics/t/records?" + query))
                        .header("Accept", "text/event-stream")
                        .header("Last-Event-ID", lastEventId)
                        .build(),
                HttpResponse.BodyHandlers.ofLines());
    }

    /** Returns the values of records and the types of other events, up to {@code last} or the end of the stream. */
    private static List<String> events(Iterator<String> lines, String last) {
        List<String> events = new ArrayList<>();
        while (!events.contains(last) && lines.hasNext()) {
            String line = lines.next();
            if (line.startsWith("event: ")) {
                events.add(line.substring("event: ".length()));
            } else if (line.startsWith("data: {\"partition_id\"")) {
                events.add(StrictJsonMapper.read(line.substring("data: ".length()))
                        .at("/value/data")
                        .toString());
            }
        }
        return events;
    }
}
