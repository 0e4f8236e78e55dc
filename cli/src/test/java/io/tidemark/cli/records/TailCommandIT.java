package io.tidemark.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.client.NewRecord;
import io.tidemark.client.Tidemark;
import io.tidemark.client.Topic;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class TailCommandIT {
    private static final Instant START = Instant.parse("2026-05-20T00:00:00Z");

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @AutoClose
    private static final Tidemark CLIENT =
            Tidemark.builder().url(SERVER.url().toString()).connect();

    @AutoClose
    private final UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD);

    private record Written(int partition, int second, String value) {}

    TailCommandIT() throws IOException {}

    @ParameterizedTest
    @CsvSource({"1, 4", "30, 5", "3000, 6"})
    void manyPartitionsNeedFewRequests(int recordsOfASecond, int requests) {
        List<Written> log = IntStream.range(0, 6_000)
                .mapToObj(i -> new Written(i * 7 % 60, i / recordsOfASecond, "v" + i))
                .toList();

        assertThat(tail(write(60, log), "-n10")).isEqualTo(expected(log, 10));
        assertThat(proxy.requests()).isEqualTo(requests);
    }

    @Test
    void lateRecordDoesNotHideItsPartition() {
        List<Written> log = IntStream.rangeClosed(0, 40)
                .mapToObj(i -> i < 40 ? new Written(i % 2, 100 + i, "v" + i) : new Written(1, 0, "late"))
                .toList();

        assertThat(tail(write(2, log), "-n4")).containsExactly("v37", "v38", "v39", "late");
    }

    @Test
    @Exhaustive
    void lateRecordsBeforeTooManyNewerOnesLetEachPartitionBeAsked() {
        List<Written> log = IntStream.range(0, 12_000)
                .mapToObj(i -> new Written(i % 3, i < 11_997 ? 100 + i : 0, "v" + i))
                .toList();

        assertThat(tail(write(3, log), "-n5")).isEqualTo(expected(log, 5));
    }

    @Test
    @Exhaustive
    void tooManyRecordsOfOneTimeComeFromTheLaterPartitions() {
        List<Written> log = Stream.of(
                        IntStream.range(0, 12_000).mapToObj(i -> new Written(i % 50, 1, "v" + i)),
                        Stream.of(new Written(3, 2, "newest"), new Written(58, 1, "a"), new Written(57, 0, "b")))
                .flatMap(part -> part)
                .toList();

        assertThat(tail(write(60, log), "-n10")).isEqualTo(expected(log, 10));
        assertThat(proxy.requests()).isLessThan(15);
    }

    @Test
    @Exhaustive
    void randomTopicsWithTiesAndDisorderGiveTheirLastRecords() throws InterruptedException {
        proxy.rewrite(request -> request.replaceAll("\"limit\":\\d{2,}", "\"limit\":17"));
        SeededTestRunner.forEach(30, 300, seed -> {
            Random random = new Random(seed);
            int partitions = random.nextInt(2, 12);
            int step = random.nextInt(1, 30);
            int disorder = 1 << random.nextInt(8);
            List<Written> log = IntStream.range(0, random.nextInt(300))
                    .mapToObj(
                            i -> new Written(random.nextInt(partitions), i / step + random.nextInt(disorder), "v" + i))
                    .toList();
            String topic = write(partitions, log);
            int count = random.nextInt(1 << random.nextInt(9));

            assertThat(tail(topic, "-n" + count)).isEqualTo(expected(log, count));
            assertThat(tail(topic, "-n" + count, "--grep=7"))
                    .isEqualTo(expected(
                            log.stream()
                                    .filter(each -> each.value().contains("7"))
                                    .toList(),
                            count));
        });
    }

    @Test
    void recordThatArrivesAfterTheListOfPartitionsComesOnce() {
        SourceOptions source = new SourceOptions();
        source.topic = write(2, List.of(new Written(0, 0, "old")));
        ApiClient api = CommandLine.populateCommand(new ConnectionOptions(), "--url=" + SERVER.url())
                .connect();
        List<PartitionTail> partitions = PartitionTail.of(api, source, Map.of());
        CLIENT.topic(source.topic).write(NewRecord.of("new").partition(1));

        assertThat(new LastRecords(api, source, Map.of(), 10).of(partitions))
                .map(record -> record.value().shown())
                .containsExactly("old", "new");
        assertThat(partitions).allMatch(each -> each.next(Duration.ZERO).isEmpty());
    }

    /** Among the last records of a partition, each is ranked by the highest timestamp up to it. */
    private static List<String> expected(List<Written> log, int count) {
        Map<Integer, Integer> newest = new HashMap<>();
        List<Written> last = log.stream().collect(Collectors.groupingBy(Written::partition)).values().stream()
                .flatMap(own -> own.stream().skip(Math.max(0, own.size() - count)))
                .map(each -> new Written(
                        each.partition(), newest.merge(each.partition(), each.second(), Math::max), each.value()))
                .toList();
        return last.stream()
                .sorted(Comparator.comparingInt(Written::second).thenComparingInt(Written::partition))
                .skip(Math.max(0, last.size() - count))
                .map(Written::value)
                .toList();
    }

    private static String write(int partitions, List<Written> log) {
        String name = UUID.randomUUID().toString();
        Topic topic = CLIENT.topic(name);
        topic.create(partitions, "forever");
        topic.writeAll(log.stream()
                .map(each ->
                        NewRecord.of(each.value()).partition(each.partition()).time(START.plusSeconds(each.second()))));
        return name;
    }

    private List<String> tail(String... words) {
        CommandResult result = CommandResult.of(
                "tail",
                Stream.concat(Stream.of(words), Stream.of("--format=value", "--url=" + proxy.url()))
                        .toArray(String[]::new));
        assertThat(result.status()).as(result.err()).isZero();
        return result.out().lines().toList();
    }
}
