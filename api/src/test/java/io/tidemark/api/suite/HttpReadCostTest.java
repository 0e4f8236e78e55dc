package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.CLUSTER;
import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static io.tidemark.simulation.TimedLog.BATCH_BYTES;
import static io.tidemark.simulation.TimedLog.BLOCK_BYTES;
import static io.tidemark.simulation.TimedLog.timeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.simulation.MeteredReader;
import io.tidemark.simulation.MeteredReader.Cost;
import io.tidemark.simulation.TimedLog;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Checks that a host adds no read to those that the log needs for an answer. No object is in a cache. */
@SuppressWarnings("NullAway.Init") // each test starts with its own log
abstract class HttpReadCostTest {
    private static final String TOPIC = TOPICS + "/timed";
    private static final String FETCH = TOPIC + "/partitions/0/records?isolation_level=read_uncommitted&";

    @AutoClose
    private InMemoryApiClient api;

    private MeteredReader reader;

    private void start(TimedLog log) {
        reader = new MeteredReader(log);
        api = new InMemoryApiClient(reader.tidemark, log.clock());
        reader.learnTheTopic();
    }

    @Test
    void lookupInASegmentReadsOneBatchInThreeRoundTrips() {
        start(new TimedLog(1).appendBatchesOf16Kb(64).merge());
        String target = TOPIC + "/partitions/0/offset?offset_type=timestamp&timestamp=" + time(500);

        assertThat(reader.cost(List.of(1, 1, 2), () -> assertRecords(target, 500, 1)))
                .isEqualTo(new Cost(3, 1, BATCH_BYTES));
    }

    @Test
    @Exhaustive
    void lookupInAHundredPartitionsTakesThreeRoundTrips() {
        start(new TimedLog(100).appendBatchesOf16Kb(3).merge());
        String body = IntStream.range(0, 100)
                .mapToObj(number ->
                        "{\"topic_name\":\"timed\",\"partition_id\":%d,\"timestamp\":%d}".formatted(number, timeOf(20)))
                .collect(Collectors.joining(",", "{\"partitions\":[", "]}"));

        Cost cost = reader.cost(
                List.of(1, 100, 101),
                () -> assertThat(offsets(api.post("/v3/clusters/" + CLUSTER + "/offsets:list", body)))
                        .isEqualTo(Collections.nCopies(100, 20L)));

        assertThat(cost).isEqualTo(new Cost(300, 100, 100 * BATCH_BYTES));
    }

    @Test
    void fetchOfOneRecordReadsOneBlockOfASegment() {
        start(new TimedLog(1).appendBatchesOf16Kb(64).merge());

        assertThat(reader.cost(List.of(1, 1, 1), () -> assertRecords(FETCH + "limit=1&offset=500", 500, 1)))
                .isEqualTo(new Cost(2, 1, BLOCK_BYTES));
        assertThat(reader.cost(List.of(1, 1, 1, 1), () -> assertRecords(FETCH + "limit=1&from=" + time(700), 700, 1)))
                .isEqualTo(new Cost(3, 1, BLOCK_BYTES));
    }

    @Test
    void defaultFetchOfOneRecordAddsOneQueryForAbortedTransactions() {
        start(new TimedLog(1).appendBatchesOf16Kb(64).merge());

        assertThat(reader.cost(() -> assertRecords(TOPIC + "/partitions/0/records?limit=1&offset=500", 500, 1)))
                .isEqualTo(new Cost(3, 1, BLOCK_BYTES));
    }

    @Test
    @Exhaustive
    void fewOfAThousandSingleWritesCostFewUnits() {
        start(new TimedLog(1).append(1_000, 1, 130));

        assertThat(units(FETCH + "offset=0", 0, 1)).isEqualTo(3);
        assertThat(units(FETCH + "offset=earliest", 0, 1)).isEqualTo(3);
        assertThat(units(FETCH + "from=" + time(100), 100, 1)).isEqualTo(4);
        assertThat(units(FETCH + "offset=200", 200, 10)).isLessThanOrEqualTo(8);
        assertThat(units(FETCH + "from=" + time(300), 300, 10)).isLessThanOrEqualTo(9);
        assertThat(units(TOPIC + "/records?isolation_level=read_uncommitted&from=" + time(400), 400, 10))
                .isLessThanOrEqualTo(12);
        assertThat(units(TOPIC + "/records?from=" + time(500), 500, 10)).isLessThanOrEqualTo(13);
    }

    @Test
    void timeRangeDownloadsEachSharedObjectOnce() {
        start(new TimedLog(24).append(2, 1, 100));

        Cost cost = reader.cost(() ->
                assertThat(offsets(api.get(TOPIC + "/records?from=" + time(0)))).hasSize(48));

        assertThat(cost.gets()).isEqualTo(2);
    }

    private double units(String target, long first, int limit) {
        return reader.cost(() -> assertRecords(target + "&limit=" + limit, first, limit))
                .units();
    }

    private Object assertRecords(String target, long first, int count) {
        return assertThat(offsets(api.get(target)))
                .isEqualTo(LongStream.range(first, first + count).boxed().toList());
    }

    private static List<Long> offsets(ApiResponse response) {
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.json().optional("data").orElse(response.json()).findValuesAsText("offset").stream()
                .map(Long::valueOf)
                .toList();
    }

    private static Instant time(long offset) {
        return Instant.ofEpochMilli(timeOf(offset));
    }
}
