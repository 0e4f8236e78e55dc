package io.tidemark.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.api.TestDependencies;
import io.tidemark.simulation.MeteredReader;
import io.tidemark.simulation.MeteredReader.Cost;
import io.tidemark.simulation.TimedLog;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a fetch as server-sent events reads only what its limit needs. No object is in a cache. */
@Exhaustive
@Nightly
class EventStreamCostIT {
    @AutoClose
    private final ServerApiHost server = new ServerApiHost();

    /** By default, a stream hides aborted records. The query for the aborts costs one unit. */
    @ParameterizedTest
    @CsvSource(textBlock = """
        offset=100&isolation_level=read_uncommitted, 1, 3
        from=2000&isolation_level=read_uncommitted,  1, 4
        offset=100,                                  1, 4
        from=2000,                                   1, 5
        offset=100,                                 10, 8
        from=2000,                                  10, 9
        """)
    void fewSingleWritesCostFewUnits(String start, int limit, double maxUnits) {
        assertThat(stream(new TimedLog(1).append(1_000, 1, 130), start, 100, limit)
                        .units())
                .isLessThanOrEqualTo(maxUnits);
    }

    @Test
    void laterFetchOfAStreamReadsOnlyTheRecordsThatAreLeft() {
        String fourBatches = "offset=0&max_bytes=" + 4 * TimedLog.BATCH_BYTES;

        Cost cost = stream(new TimedLog(1).appendBatchesOf16Kb(10), fourBatches, 0, 4 * TimedLog.RECORDS_PER_BATCH + 1);

        assertThat(cost.gets()).isEqualTo(5);
    }

    /** Reads a stream to its end, and checks its events. */
    private Cost stream(TimedLog log, String query, long first, int limit) {
        MeteredReader reader = new MeteredReader(log);
        server.start(TestDependencies.of(reader.tidemark, "test", log.clock()));
        reader.learnTheTopic();
        String target = "/v3/clusters/test/topics/timed/partitions/0/records?" + query + "&limit=" + limit;
        HttpRequest request = HttpRequest.newBuilder(server.url().resolve(target))
                .header("Accept", "text/event-stream")
                .build();
        List<String> ids = LongStream.range(first, first + limit)
                .mapToObj(offset -> "id: " + offset)
                .toList();
        return reader.cost(() -> assertThat(HttpClient.newHttpClient()
                        .sendAsync(request, HttpResponse.BodyHandlers.ofLines())
                        .join()
                        .body())
                .filteredOn(line -> line.startsWith("id: "))
                .isEqualTo(ids));
    }
}
