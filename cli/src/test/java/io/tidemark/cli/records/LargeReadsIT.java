package io.tidemark.cli.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.Output;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.client.NewRecord;
import io.tidemark.client.Query;
import io.tidemark.client.Records;
import io.tidemark.client.RecordsLostException;
import io.tidemark.client.Tidemark;
import io.tidemark.client.Topic;
import io.tidemark.client.TopicRecord;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the commands and the Java client on reads that need many pages. A proxy makes each page and each split tiny. */
@Exhaustive
class LargeReadsIT {
    private static final int RECORDS = 120;

    /** The clocks of Berlin change between the records. */
    private static final Instant START = Instant.parse("2026-03-27T00:00:00Z");

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @AutoClose
    private static final Tidemark DIRECT =
            Tidemark.builder().url(SERVER.url().toString()).connect();

    private final List<String> requests = new CopyOnWriteArrayList<>();

    @AutoClose
    private final UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD);

    @TempDir
    Path directory;

    LargeReadsIT() throws IOException {
        proxy.rewrite(LargeReadsIT::tiny);
        failIf(0, _ -> false);
    }

    private static String tiny(String text) {
        return text.replaceAll("\"limit\":\\d{2,}", "\"limit\":7")
                .replaceAll("^\\{(?!.*\"limit\")(?=.*\"follow\")", "{\"limit\":7,")
                .replaceAll("(split_bytes\":|split_bytes=)\\d+", "$1400");
    }

    @BeforeAll
    static void createTopic() {
        create("events");
    }

    private static Topic create(String name) {
        Topic topic = DIRECT.topic(name);
        topic.create(3, "forever");
        IntStream.range(0, RECORDS).forEach(i -> write(topic, i));
        return topic;
    }

    private static void write(Topic topic, int number) {
        topic.write(NewRecord.of("{\"n\":" + (number % 10 == 3 ? "\"n/a\"" : number) + "}")
                .partition(number % 3)
                .time(START.plusSeconds(3_600L * number)));
    }

    private void failIf(int status, Predicate<String> test) {
        proxy.refuse(status, request -> requests.add(request) && test.test(request));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--order=time",
                "--order=partition",
                "--newest",
                "--grep=1",
                "--where=n>50",
                "--format=value",
                "--limit=50"
            })
    void readInSplitsPrintsWhatOnePageDoes(String option) {
        CommandResult result = run("read", "events", option);

        assertThat(result).isEqualTo(CommandResult.of("read", "events", option, "--url=" + SERVER.url()));
        assertThat(result.out().lines()).hasSizeGreaterThan(20);
        assertThat(count("max_bytes")).isGreaterThan(3);
    }

    @ParameterizedTest
    @CsvSource({"--limit=3, 1", "--limit=12, 2", "--parallel=1, 18"})
    void smallReadAndParallelOneKeepTheChain(String option, int pages) {
        assertThat(run("read", "events", option).status()).isZero();

        assertThat(count("records:read")).isEqualTo(pages);
        assertThat(count("split_bytes")).isZero();
    }

    @Test
    void amountThatNeedsADecimalMarkFailsInALaterSplitBehindOtherUnreadValues() {
        create("amounts")
                .write(NewRecord.of("{\"n\":\"1,200\"}").partition(0).time(START.plusSeconds(3_600L * RECORDS)));

        for (String command : List.of("read", "histogram")) {
            CommandResult result = run(command, "amounts", "--where=n>50");

            assertThat(result.status()).isEqualTo(1);
            assertThat(result.err()).contains("\"1,200\" in n", "--decimal-mark point");
        }
        assertThat(count("max_bytes")).isGreaterThan(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--newest", "--from=2020"})
    void bestRecordsAreFoundAcrossPagesAndSplits(String option) {
        String name = "shuffled" + option.length();
        Topic topic = DIRECT.topic(name);
        topic.create(3, "forever");
        IntStream.range(0, RECORDS).forEach(i -> write(topic, i * 37 % RECORDS));
        List<String> sorted =
                run("read", "events", option, "--format=value").out().lines().toList();

        for (int wanted : List.of(1, 2, 50, 2 * RECORDS)) {
            assertThat(run("read", name, option, "--format=value", "--limit=" + wanted)
                            .out()
                            .lines())
                    .containsExactlyElementsOf(sorted.subList(0, Math.min(wanted, RECORDS)));
        }
    }

    @Test
    void manySmallPartitionsCostOnePlanMoreThanTheirChain() {
        Topic topic = DIRECT.topic("thin");
        topic.create(40, "forever");
        topic.writeAll(IntStream.range(0, 80)
                .mapToObj(i -> NewRecord.of("n" + i).partition(i % 40).time(START.plusSeconds(i))));

        assertThat(run("read", "thin", "--format=value").out().lines())
                .containsExactlyElementsOf(
                        IntStream.range(0, 80).mapToObj(i -> "n" + i).toList());
        try (Tidemark client = Tidemark.builder().url(proxy.url()).connect()) {
            assertThat(positions(client.topic("thin").read(Query.all().parallel(8))))
                    .isEqualTo(positions(topic.read(Query.all())));
        }

        assertThat(count("split_bytes")).isEqualTo(2);
        assertThat(count("max_bytes")).isZero();
    }

    @Test
    void signalSavesThePositionAndTheNextRunRepeatsNothing() throws IOException, InterruptedException {
        Topic topic = create("stopped");
        Export export = new Export(directory, "stopped", SERVER.url().toString(), "stopped");
        Process first = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "io.tidemark.cli.Main",
                        "read",
                        "stopped",
                        "--follow",
                        "--cursor-file=" + export.cursor(),
                        "--url=" + export.url())
                .redirectOutput(export.out().toFile())
                .start();
        try {
            ConditionWaiter.holds(
                    "records are printed", () -> export.out().toFile().length() > 0);
            first.toHandle().destroy();
            first.waitFor();
            write(topic, RECORDS);

            assertThat(export.run()).isEqualTo(CommandResult.of("read", "stopped", "--url=" + SERVER.url()));
        } finally {
            first.destroyForcibly().waitFor();
        }
    }

    @Test
    void apiThatOffersNoSplitsKeepsTheChainAndWaitsOutErrors() {
        proxy.rewriteAnswers(text -> text.replaceAll("\"max_parallel\":\\d+,", ""));
        AtomicInteger errors = new AtomicInteger(2);
        failIf(500, request -> request.contains("page_token") && errors.getAndDecrement() > 0);

        assertThat(run("read", "events").out().lines()).hasSize(RECORDS);
        assertThat(count("split_bytes")).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 500, 503})
    void temporaryErrorsOfSplitsAndPlansChangeNothing(int status) {
        String expected = run("read", "events").out();
        AtomicInteger sent = new AtomicInteger();
        failIf(status, request -> request.contains("page_token") && sent.getAndIncrement() % 9 == 0);

        assertThat(run("read", "events")).isEqualTo(new CommandResult(0, expected, ""));
    }

    @Test
    void readWithAnEndIsNotFinishedWhileATransactionHoldsRecordsBack() {
        Topic topic = create("held");
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", SERVER.bootstrapServers(), "transactional.id", "open"),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>("held", 0, START.toEpochMilli(), null, new byte[1]));
            producer.flush();
            write(topic, 0);
            assertThat(resume("held", "--to=2026-03-30T00:00Z").err()).contains("an open transaction holds back");
            producer.commitTransaction();
        }
        ConditionWaiter.holds(
                "the transaction has ended",
                () -> run("read", "held", "--limit=1").err().isEmpty());

        assertThat(resume("held", "--to=2026-03-30T00:00Z").out().lines()).hasSize(2);
        write(topic, 0);
        assertThat(resume("held", "--to=2026-03-30T00:00Z").out()).isEmpty();
    }

    @Test
    @Nightly
    void outageOfAMinuteIsWaitedOut() {
        long endNanos = System.nanoTime() + 60_000_000_000L;
        failIf(503, request -> request.contains("page_token") && System.nanoTime() < endNanos);

        assertThat(Stream.of("--parallel=1", "--parallel=8")
                        .parallel()
                        .map(option ->
                                run("read", "events", option).out().lines().count()))
                .containsExactly((long) RECORDS, (long) RECORDS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--buckets=7", "--by=day"})
    void histogramInSplitsPrintsWhatOnePageDoes(String option) {
        // The first answer becomes a plan without splits, which offers them as a large histogram would.
        proxy.rewrite(text -> text.contains("/histogram") && !text.contains("page_token")
                ? text + "&split_bytes=1&limit=1"
                : text.replaceAll("split_bytes=\\d+", "split_bytes=400"));
        List<String> words = List.of("events", "--where=n>0", option, "--zone=Europe/Berlin", "--format=jsonl");

        CommandResult result = run("histogram", words.toArray(String[]::new));

        // That plan has cut off only the first record, which does not match.
        assertThat(result)
                .isEqualTo(CommandResult.of(
                        "histogram",
                        Stream.concat(words.stream(), Stream.of("--url=" + SERVER.url()))
                                .toArray(String[]::new)));
        assertThat(result.err()).contains("12 records were left out");
        assertThat(count("page_token")).isGreaterThan(10);
    }

    @Test
    void cursorFileGoesOnAfterAFailureAndThenPrintsWhatIsNew() {
        Topic topic = create("resumed");
        String expected = run("read", "resumed", "--format=csv").out();
        AtomicInteger splits = new AtomicInteger();
        failIf(403, request -> request.contains("max_bytes") && splits.incrementAndGet() > 12);
        CommandResult first = resume("resumed", "--format=csv");
        failIf(0, _ -> false);

        CommandResult second = resume("resumed", "--format=csv", "--limit=20");
        write(topic, RECORDS + 1);
        CommandResult third = resume("resumed", "--format=csv");

        assertThat(first.status()).isEqualTo(1);
        assertThat(first.out().lines()).hasSizeBetween(9, RECORDS - 30);
        assertThat(second.out().lines()).hasSize(20);
        assertThat(first.out() + second.out() + third.out())
                .startsWith(expected)
                .hasLineCount(RECORDS + 2);
        assertThat(resume("resumed", "--format=csv")).isEqualTo(new CommandResult(0, "", ""));
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("cursor", "cursor.lock");
    }

    @Test
    void cursorFileKeepsTheTimesOfTheFirstRunAndItsMode() throws IOException {
        Topic topic = DIRECT.topic("recent");
        topic.create(1, "forever");
        Files.createFile(
                directory.resolve("cursor"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Instant early = Instant.now().minusSeconds(3_590);
        topic.write(NewRecord.of("first").time(early));
        resume("recent", "--from=-1h");
        String from = requests.getLast().replaceAll(".*(\"from\":\"[^\"]*\").*", "$1");
        topic.write(NewRecord.of("second").time(early));

        CommandResult later = resume("recent", "--from=-1h", "--format=value");

        assertThat(later.out()).isEqualTo("second\n");
        assertThat(requests.getLast()).contains(from);
        assertThat(Files.getPosixFilePermissions(directory.resolve("cursor")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void finishedReadWithAnEndPrintsNothingAgain() {
        assertThat(resume("events", "--to=2026-03-30T00:00Z").out().lines()).hasSize(72);
        requests.clear();

        assertThat(resume("events", "--to=2026-03-30T00:00Z").out()).isEmpty();
        assertThat(requests).isEmpty();
    }

    @Test
    void cursorFileReportsOnlyTheLossThatItHasNotPrinted() {
        create("trimmed");
        resume("trimmed", "--order=partition", "--limit=20");
        assertThat(CommandResult.of(
                                "topics",
                                "trim",
                                "trimmed",
                                "--yes",
                                "--partition=0",
                                "--offset=30",
                                "--url=" + SERVER.url())
                        .status())
                .isZero();

        CommandResult result = resume("trimmed", "--order=partition");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err())
                .contains("partition 0: the offsets 20 to 29 were deleted")
                .hasLineCount(2);
        assertThat(result.out().lines()).hasSize(RECORDS - 30);
        assertThat(resume("trimmed", "--order=partition").status()).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        other --from=-9999d --grep=1                    | 1 | another topic: events
        events --from=-9998d --grep=1                   | 1 | another --from: -9999d
        events --from=-9999d --grep=1 --to=now          | 1 | another --to: none
        events --from=-9999d --grep=2                   | 1 | another search
        events --from=-9999d --grep=1 --where=n>1       | 1 | another search
        events --from=-9999d --grep=1 --order=partition | 1 | another --order: time
        events --from=-9999d --grep=1 --partition=1     | 1 | another --partition
        events --from=-9999d --grep=1 --fields=n        | 1 | another --fields: none
        events --from=-9999d --grep=1 --newest          | 2 | cannot be combined with --offset, --newest or --uncommitted
        events --from=-9999d --grep=1 --order=newest    | 2 | cannot be combined with --offset, --newest or --uncommitted
        events --from=-9999d --grep=1 --offset=start    | 2 | cannot be combined with --offset, --newest or --uncommitted
        events --from=-9999d --grep=1 --uncommitted     | 2 | cannot be combined with --offset, --newest or --uncommitted
        """)
    void cursorFileOfAnotherReadIsRefusedAndStaysAsItIs(String line, int status, String reason) throws IOException {
        resume("events", "--from=-9999d", "--grep=1", "--limit=2");
        String saved = Files.readString(directory.resolve("cursor"));

        CommandResult result = resume(line.split(" ", -1));

        assertThat(result.status()).isEqualTo(status);
        assertThat(result.err()).contains(reason);
        assertThat(directory.resolve("cursor")).hasContent(saved);
    }

    @Test
    void otherFileIsNotOverwrittenAndAMistypedTopicLeavesNone() throws IOException {
        assertThat(resume("evnts").status()).isEqualTo(1);
        assertThat(directory.resolve("cursor")).doesNotExist();
        Files.writeString(directory.resolve("cursor"), "my notes");

        assertThat(resume("events").err()).contains("is not a cursor file");
        assertThat(directory.resolve("cursor")).hasContent("my notes");
    }

    @Test
    void secondCommandWithTheSameCursorFileIsRefused() {
        AppendedOutput nowhere = new AppendedOutput(new Output(OutputStream.nullOutputStream()));
        try (CursorFile held = new CursorFile(directory.resolve("cursor"), nowhere)) {
            assertThat(resume("events").err())
                    .contains("Another command is reading with the cursor file " + held.name());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void javaClientGoesOnFromEachCursorOfAParallelRead(boolean isNewestFirst) {
        Query chain = isNewestFirst ? Query.all().newestFirst() : Query.all();
        List<String> expected = positions(DIRECT.topic("events").read(chain));
        try (Tidemark client = Tidemark.builder().url(proxy.url()).connect()) {
            List<String> cursors = new ArrayList<>();
            Records all = client.topic("events").read(chain.parallel(8));
            all.forEach(record -> cursors.add(record.cursor()));

            assertThat(count("max_bytes")).isGreaterThan(10);
            assertThat(positions(all)).isEqualTo(expected);
            assertThat(positions(client.topic("events").read(chain.cursor(all.cursor()))))
                    .isEmpty();
            for (int done = 1; done < RECORDS; done += 29) {
                for (Query rest : List.of(chain, chain.parallel(8))) {
                    assertThat(positions(client.topic("events").read(rest.cursor(cursors.get(done - 1)))))
                            .isEqualTo(expected.subList(done, RECORDS));
                }
            }
        }
    }

    @Test
    void javaFollowerCatchesUpInSplitsAndThenGetsNewRecords() {
        Topic topic = create("followed");
        try (Tidemark client = Tidemark.builder().url(proxy.url()).connect();
                Records records = client.topic("followed").follow(Query.all().parallel(8))) {
            Iterator<TopicRecord> next = records.iterator();
            IntStream.range(0, RECORDS)
                    .forEach(i -> assertThat(next.next().offset()).isEqualTo(i / 3));
            write(topic, RECORDS);

            assertThat(next.next().offset()).isEqualTo(RECORDS / 3);
            assertThat(count("max_bytes")).isGreaterThan(10);
        }
    }

    @Test
    void javaClientThrowsOneLossForManySplits() {
        create("overtaken");
        try (Tidemark client = Tidemark.builder().url(proxy.url()).connect()) {
            AtomicInteger splits = new AtomicInteger();
            failIf(
                    0,
                    request -> request.contains("max_bytes")
                            && splits.getAndIncrement() == 0
                            && CommandResult.of(
                                                    "topics",
                                                    "trim",
                                                    "overtaken",
                                                    "--yes",
                                                    "--partition=0",
                                                    "--offset=30",
                                                    "--url=" + SERVER.url())
                                            .status()
                                    != 0);

            assertThatThrownBy(() ->
                            positions(client.topic("overtaken").read(Query.all().parallel(8))))
                    .isInstanceOf(RecordsLostException.class)
                    .hasMessageContaining("The offsets 3 to 29 of partition 0");
        }
    }

    private static List<String> positions(Records records) {
        return records.stream()
                .map(record -> record.partition() + "@" + record.offset())
                .toList();
    }

    private long count(String text) {
        return requests.stream().filter(request -> request.contains(text)).count();
    }

    private CommandResult resume(String... words) {
        return run(
                "read",
                Stream.concat(Stream.of(words), Stream.of("--cursor-file=" + directory.resolve("cursor")))
                        .toArray(String[]::new));
    }

    private CommandResult run(String command, String... words) {
        return CommandResult.of(
                command,
                Stream.concat(Stream.of(words), Stream.of("--url=" + proxy.url()))
                        .toArray(String[]::new));
    }
}
