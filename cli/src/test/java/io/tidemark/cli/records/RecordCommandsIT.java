package io.tidemark.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.MissingNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.Main;
import io.tidemark.cli.client.Output;
import io.tidemark.client.page.Payload;
import io.tidemark.client.page.ReadRecord;
import io.tidemark.testing.TidemarkServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecordCommandsIT {
    private static final Path SAMPLE = Path.of("../docs/sample/debian-packages.log");
    private static final String AWKWARD = "=1+1\u001b[2J\u009b\u202e";

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @Test
    @Exhaustive
    void rangeAndHistogramOfTheSampleEqualTheFile() throws IOException {
        run("load", "packages", SAMPLE.toString(), "--zone=UTC", "--partitions=3");
        List<String> ofTheDay = Files.readAllLines(SAMPLE).stream()
                .filter(line -> line.contains("2026-05-20 "))
                .toList();
        String hour = ofTheDay.get(0).substring(11, 13);
        String[] day = {"packages", "--zone=UTC", "--from", "2026-05-20", "--to", "2026-05-21"};

        assertThat(run("read", with(day, "--format=value"))).isNotEmpty().containsExactlyInAnyOrderElementsOf(ofTheDay);
        assertThat(run("read", with(day, "--format=value", "--grep", "status installed")))
                .containsExactlyInAnyOrderElementsOf(ofTheDay.stream()
                        .filter(line -> line.contains("status installed"))
                        .toList());
        assertThat(run(
                        "read",
                        "packages",
                        "--zone=UTC",
                        "--from=2026-05-20 " + hour + ":00",
                        "--to=" + hour + ":59:59.999"))
                .hasSize((int) ofTheDay.stream()
                        .filter(line -> line.contains("2026-05-20 " + hour))
                        .count());
        assertThat(run("read", with(day, "--limit=7", "--partition=2")))
                .hasSize(7)
                .allMatch(line -> line.startsWith("{\"partition_id\":2,"));
        assertThat(run("histogram", with(day, "--buckets=1", "--format=table")))
                .containsExactly(
                        "FROM                 RECORDS",
                        "2026-05-20 00:00:00  %-7d  %s".formatted(ofTheDay.size(), "█".repeat(44)));
        assertThat(run("histogram", "packages")).hasSize(20).allMatch(line -> line.contains("\"at_least\":"));
    }

    @Test
    @Exhaustive
    void exportOfSeveralPagesLoadsByteForByte(@TempDir Path directory) throws IOException {
        write(("x".repeat(300) + "\n").repeat(21_000).getBytes(UTF_8), "source");
        write(new byte[] {(byte) 0x80, 0, '\r', '\n', '\n'}, "source", "--key=ä", "--header=from=web");
        for (String value : List.of("{\"a\": 1.10}", "{\"a\":\n1}", " []", "{]", AWKWARD)) {
            run("write", "source", value);
        }
        List<String> exported = run("read", "source");

        run("load", "copy", Files.write(directory.resolve("export"), exported).toString());

        assertThat(exported).hasSize(21_007);
        assertThat(exported.get(21_000))
                .contains(
                        "\"text\":\"web\"",
                        "{\"type\":\"STRING\",\"data\":\"ä\"}",
                        "{\"type\":\"BINARY\",\"data\":\"gAA=\"}");
        assertThat(exported.get(21_002)).contains("{\"type\":\"JSON\",\"data\":{\"a\": 1.10}}");
        assertThat(run("read", "copy").equals(exported))
                .as("the copy equals the source")
                .isTrue();
    }

    @Test
    @Exhaustive
    void valuesOfAnySizeArePrintedWholeOrReported() {
        List<String> values = Stream.of(1, 3_000_000, 3_000_000, 5_000_000, 7_000_000, 2)
                .map("x"::repeat)
                .toList();
        run("topics", "create", "wide", "--partitions=1", "max.message.bytes=8000000");
        Map<String, Object> configs =
                Map.of("bootstrap.servers", SERVER.bootstrapServers(), "max.request.size", 8_000_000);
        try (var producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
            values.forEach(value -> assertThat(producer.send(new ProducerRecord<>("wide", value)))
                    .succeedsWithin(Duration.ofMinutes(1)));
        }

        CommandResult read = result("read", "wide", "--format=value");

        assertThat(read.out().lines().map(String::length)).containsExactly(1, 3_000_000, 3_000_000, 5_000_000, 0, 2);
        assertThat(read.err()).contains("the record at offset 4 is too large");
        assertThat(read.status()).isEqualTo(1);
    }

    @Test
    @Exhaustive
    void recordsNeitherActOnATerminalNorBecomeFormulas() {
        Payload awkward = Payload.of(AWKWARD);
        ReadRecord record =
                new ReadRecord(0, 0, 0, "CreateTime", awkward, awkward, Payload.NONE, MissingNode.getInstance());
        for (RecordPrinter.Format format : RecordPrinter.Format.values()) {
            ByteArrayOutputStream terminal = new ByteArrayOutputStream();

            new RecordPrinter(new Output(terminal), format, List.of(), LogFormats.DEFAULT, ZoneOffset.UTC, true)
                    .print(List.of(record));

            assertThat(terminal.toString(UTF_8))
                    .containsIgnoringCase("=1+1\\u001b[2J\\u009b\\u202e")
                    .doesNotContain("\u001b", "\u009b", "\u202e");
        }
        run("write", "sheet", "--time=2026-05-20", "--zone=UTC", "--key=@a", "--", "=1,2");
        assertThat(run("read", "sheet", "--format=csv", "--zone=UTC"))
                .containsExactly("time,partition,offset,key,value", "2026-05-20 00:00:00.000+00:00,0,0,'@a,\"'=1,2\"");
    }

    @Test
    void refusedRecordNamesItsLine() {
        run("topics", "create", "small", "max.message.bytes=1000");
        byte[] lines = ("a\nb\n" + "x".repeat(2_000) + "\nd\n").getBytes(UTF_8);

        CommandResult result = withInput(lines, "write", "small");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("line 3 was rejected", "max.message.bytes", "Lines written: 2.");
        assertThat(run("read", "small", "--format=value")).containsExactly("a", "b");
    }

    @Test
    void tailSkipsAbortedRecordsAndMixesPartitions() {
        run("topics", "create", "orders", "--partitions=2");
        Map<String, Object> config =
                Map.of("bootstrap.servers", SERVER.bootstrapServers(), "transactional.id", "orders");
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            for (String outcome : List.of("committed", "aborted")) {
                producer.beginTransaction();
                for (int i = 0; i < 10; i++) {
                    var _ = producer.send(new ProducerRecord<>("orders", i % 2, 1_000L + i, null, outcome + i));
                }
                producer.flush();
                if (outcome.equals("committed")) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }

        assertThat(run("tail", "orders", "-n", "3", "--format=value"))
                .containsExactly("committed7", "committed8", "committed9");
        assertThat(run("read", "orders")).hasSize(10);
        assertThat(run("read", "orders", "--uncommitted", "--format=table"))
                .filteredOn(line -> line.contains("(aborted) aborted"))
                .hasSize(10);
    }

    @Test
    void followingTailGetsNewRecordsAndEndsQuietlyWithItsPipe() {
        run("topics", "create", "live", "--partitions=2");
        run("write", "live", "old", "--partition=0");
        ByteArrayOutputStream seen = new ByteArrayOutputStream();
        OutputStream pipe = new OutputStream() {
            @Override
            public void write(int next) throws IOException {
                seen.write(next);
                if (seen.toString(UTF_8).equals("old\n")) {
                    run("write", "live", "new", "--partition=1");
                } else if (next == '\n') {
                    throw new IOException("Broken pipe");
                }
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                for (int i = 0; i < length; i++) {
                    write(bytes[offset + i]);
                }
            }
        };
        StringWriter err = new StringWriter();

        int status = Main.run(
                List.of("tail", "live", "-f", "--format=value", "--url=" + SERVER.url()),
                new Output(pipe),
                new PrintWriter(err));

        assertThat(seen.toString(UTF_8)).startsWith("old\nnew\n");
        assertThat(err.toString()).isEmpty();
        assertThat(status).isZero();
    }

    @ParameterizedTest
    @CsvSource({"tail, -n1, 3", "read, -o0, 20"})
    @Exhaustive
    @Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void followerGetsAllRecordsOfPartitionsThatAreAddedLater(String command, String start, int after) {
        String topic = "growing-" + command;
        run("topics", "create", topic, "--partitions=1");
        run("write", topic, "old");
        AtomicBoolean hasGrown = new AtomicBoolean();
        ByteArrayOutputStream seen = new ByteArrayOutputStream() {
            @Override
            public void flush() throws IOException {
                if (!hasGrown.getAndSet(true)) {
                    run("topics", "configure", topic, "--partitions=" + after, "--yes");
                    IntStream.range(0, after).forEach(i -> run("write", topic, "new" + i, "--partition=" + i));
                } else if (toString(UTF_8).lines().count() > after) {
                    throw new IOException("Broken pipe");
                }
            }
        };

        Main.run(
                List.of(command, topic, start, "--follow", "--format=value", "--url=" + SERVER.url()),
                new Output(seen),
                new PrintWriter(new StringWriter()));

        assertThat(seen.toString(UTF_8).lines())
                .containsExactlyInAnyOrderElementsOf(run("read", topic, "--format=value"));
    }

    @Test
    void readBeginsAtAnOffsetOfOnePartition() {
        run("topics", "create", "offsets", "--partitions=2", "retention.ms=-1");
        write("a\nb\nc\nd\n".getBytes(UTF_8), "offsets", "--partition=1", "--time=2026-05-20");
        run("write", "offsets", "e", "--partition=1", "--time=2026-05-22");
        String[] second = {"offsets", "--partition=1", "--format=value"};

        assertThat(run("read", with(second, "--offset=2"))).containsExactly("c", "d", "e");
        assertThat(run("read", with(second, "--offset=1", "--limit=2"))).containsExactly("b", "c");
        assertThat(run("read", with(second, "--offset=3", "--to=2026-05-21"))).containsExactly("d");
        assertThat(run("read", with(second, "--offset=0", "--grep=E", "-i"))).containsExactly("e");
        assertThat(run("read", with(second, "--offset=5"))).isEmpty();
        assertThat(result("read", with(second, "--offset=6")).err()).contains("begins at offset 0 and ends at 5");
        assertThat(result("read", "offsets", "--offset=0").err()).contains("--partition");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--from=2026-05-21", "--offset=1"})
    void followingReadGoesOnWithNewRecords(String start) {
        String topic = "follow" + start.charAt(2);
        run("topics", "create", topic, "retention.ms=-1");
        run("write", topic, "older", "--time=2026-05-20");
        run("write", topic, "old", "--time=2026-05-22");
        ByteArrayOutputStream seen = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                if (toString(UTF_8).equals("old\n") && run("read", topic).size() == 2) {
                    run("write", topic, "new");
                }
            }
        };

        int status = Main.run(
                List.of("read", topic, start, "--follow", "--limit=2", "--format=value", "--url=" + SERVER.url()),
                new Output(seen),
                new PrintWriter(new StringWriter()));

        assertThat(seen.toString(UTF_8)).isEqualTo("old\nnew\n");
        assertThat(status).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "tail"})
    void grepFindsTheTextOfALoadedRow(String command, @TempDir Path directory) throws IOException {
        String rows = "t,v\n2024-03-09,C:\\temp\n2024-03-10,\"say \"\"Ärger\"\"\"\n" + "2024-03-11,temp\n".repeat(30);
        String topic = "rows-" + command;
        run("load", topic, Files.writeString(directory.resolve("a.csv"), rows).toString());

        assertThat(run(command, topic, "--grep", "C:\\temp"))
                .singleElement()
                .asString()
                .contains("2024-03-09");
        assertThat(run(command, topic, "--grep", "c:\\TEMP")).isEmpty();
        assertThat(run(command, topic, "--grep", "c:\\TEMP", "-i")).hasSize(1);
        assertThat(run(command, topic, "--grep", "\"ärger\"", "-i")).hasSize(1);
        assertThat(run(command, topic, "--grep", "\"v\":\"say")).hasSize(1);
        assertThat(run(command, topic, "--grep", "TEMP", "-i", command.equals("read") ? "--limit=3" : "-n3"))
                .hasSize(3);
    }

    @Test
    void linesHaveTheirOwnKeysAndCanBeTombstones() {
        write("a\tx\ty\nb\t\n\tz\n".getBytes(UTF_8), "keys", "-K", "\t");
        write("c::\nd::1\n".getBytes(UTF_8), "keys", "--key-separator=::", "--tombstone");
        write("e\n".getBytes(UTF_8), "keys", "--tombstone");
        write("not read\n".getBytes(UTF_8), "keys", "--tombstone", "--key=f");

        assertThat(run("read", "keys"))
                .map(line -> line.replaceAll(".*\"key\":|\\{\"type\":\"\\w+\",\"data\":|\"value\":|}", ""))
                .containsExactly(
                        "\"a\",\"x\\ty\"",
                        "\"b\",\"\"",
                        "null,\"z\"",
                        "\"c\",null",
                        "\"d\",\"1\"",
                        "\"e\",null",
                        "\"f\",null");
    }

    @Test
    void lineWithoutTheSeparatorIsNamed() {
        CommandResult result = withInput("a\t1\nb\nc\t3\n".getBytes(UTF_8), "write", "split", "-K", "\\t");

        assertThat(result.err()).contains("line 2 does not contain the separator", "Lines written: 1.");
        assertThat(run("read", "split", "--format=value")).containsExactly("1");
        assertThat(result("write", "split", "value", "--key=a", "--tombstone").status())
                .isEqualTo(2);
    }

    @Test
    void wrongTimesAndTopicsGetAHint() {
        assertThat(result("read", "any", "--from=20260520").err()).contains("--from", "2026-05-20");
        assertThat(result("read", "any", "--from=now", "--to=-1h").err()).contains("must be after --from");
        assertThat(result("read", "missing"))
                .isEqualTo(new CommandResult(1, "", "tidemark: There is no topic missing.\n"));
    }

    private static void write(byte[] input, String... arguments) {
        assertThat(withInput(input, "write", arguments).err())
                .matches(List.of(arguments).contains("--tombstone") ? ".*tidemark erase.*\n" : "");
    }

    private static CommandResult withInput(byte[] input, String command, String... arguments) {
        return CommandResult.withInput(input, () -> result(command, arguments));
    }

    private static List<String> run(String command, String... arguments) {
        CommandResult result = result(command, arguments);
        assertThat(result.status()).as(result.err()).isZero();
        return result.out().lines().toList();
    }

    private static CommandResult result(String command, String... arguments) {
        return CommandResult.of(command, with(new String[] {"--url=" + SERVER.url()}, arguments));
    }

    private static String[] with(String[] first, String... more) {
        return Stream.concat(Stream.of(first), Stream.of(more)).toArray(String[]::new);
    }
}
