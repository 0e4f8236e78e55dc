package io.tidemark.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.page.Payload;
import io.tidemark.client.page.ReadRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the ranking with a sort of all records. A list in write order stands in for the topic. */
class TimeRankingTest {
    private static final int PAGE_RECORDS = 7;

    private List<ReadRecord> log = List.of();
    private long fetched;

    @ParameterizedTest
    @ValueSource(strings = {"time", "newest"})
    void printsWhatASortDoesWhateverFitsIntoMemory(String order) {
        for (int seed = 0; seed < 120; seed++) {
            Random random = new Random(seed);
            int times = 1 + random.nextInt(seed % 2 == 0 ? 4 : 5_000);
            // A producer may set no timestamp, or one in microseconds.
            long first = List.of(order.equals("time") ? 0L : -1L, 1_000L, 1_779_292_800_000_000L)
                    .get(seed % 3);
            write(
                    random.nextInt(seed % 10 == 0 ? 3_000 : 80),
                    1 + random.nextInt(3),
                    _ -> first + random.nextInt(times));
            int limit = 1 + random.nextInt(60);

            List<ReadRecord> printed = print(order, limit, seed % 4 < 2 ? 2_000 : Long.MAX_VALUE);

            Comparator<ReadRecord> oldestFirst =
                    Comparator.comparingLong(ReadRecord::timestampMs).thenComparingLong(ReadRecord::offset);
            List<ReadRecord> sorted = log.stream()
                    .sorted(order.equals("time") ? oldestFirst : oldestFirst.reversed())
                    .toList();
            assertThat(printed.stream().map(ReadRecord::timestampMs).toList())
                    .as("seed " + seed)
                    .isEqualTo(sorted.stream()
                            .limit(limit)
                            .map(ReadRecord::timestampMs)
                            .toList());
            for (int partition = 0; partition < 3; partition++) {
                List<ReadRecord> own = inPartition(printed, partition);
                assertThat(own)
                        .as("seed " + seed)
                        .isEqualTo(inPartition(sorted, partition).subList(0, own.size()));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"time, 1, 40", "newest, 1, 40", "time, 0, 20", "newest, 0, 20", "time, -1, 1200", "newest, -1, 1200"})
    void sortedEqualAndBackwardTimesNeedFewRecords(String order, int step, int atMost) {
        write(20_000, 1, offset -> 1_000_000 + (long) step * offset);

        assertThat(print(order, 20, Long.MAX_VALUE)).hasSize(20);
        assertThat(fetched).isLessThanOrEqualTo(atMost);
    }

    private void write(int records, int partitions, IntToLongFunction time) {
        Payload payload = Payload.of("x");
        log = IntStream.range(0, records)
                .mapToObj(i -> new ReadRecord(
                        i % partitions,
                        i,
                        time.applyAsLong(i),
                        "CreateTime",
                        payload,
                        payload,
                        Payload.NONE,
                        MissingNode.getInstance()))
                .toList();
    }

    private List<ReadRecord> print(String order, int limit, long maxBytes) {
        ObjectNode query = JsonNodeFactory.instance.objectNode().put("order", order);
        List<ReadRecord> printed = new ArrayList<>();
        new TimeRanking(query, this::read, maxBytes).print(limit, records -> {
            assertThat(records.size() * 300L).isLessThanOrEqualTo(maxBytes);
            printed.addAll(records);
        });
        return printed;
    }

    private boolean read(ObjectNode query, long limit, Predicate<List<ReadRecord>> sink) {
        long from =
                query.has("from") ? Instant.parse(query.path("from").asText()).toEpochMilli() : -1;
        long to = query.has("to") ? Instant.parse(query.path("to").asText()).toEpochMilli() : Long.MAX_VALUE;
        assertThat(from).isLessThanOrEqualTo(to);
        assertThat(query.toString()).as("the API takes no year above 9999").doesNotContain("+");
        Comparator<ReadRecord> written = Comparator.comparingLong(ReadRecord::offset);
        List<ReadRecord> range = log.stream()
                .filter(record -> record.timestampMs() >= from && record.timestampMs() < to)
                .sorted(query.path("order").asText().equals("time") ? written : written.reversed())
                .toList();
        int next = 0;
        for (boolean goesOn = true; goesOn && next < Math.min(limit, range.size()); ) {
            List<ReadRecord> page =
                    range.subList(next, (int) Math.min(Math.min(limit, range.size()), next + PAGE_RECORDS));
            next += page.size();
            goesOn = sink.test(page);
        }
        fetched += next;
        return next == range.size();
    }

    private static List<ReadRecord> inPartition(List<ReadRecord> records, int partition) {
        return records.stream()
                .filter(record -> record.partition() == partition)
                .toList();
    }
}
