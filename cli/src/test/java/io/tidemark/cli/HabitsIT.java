package io.tidemark.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.cli.client.Output;
import io.tidemark.testing.TidemarkServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what users of kcat and rpk type, and their slips. */
@Timeout(180)
@Exhaustive
@Nightly
final class HabitsIT {
    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @TempDir
    static Path directory;

    /** The values 1 to 6 are in the order of their times. Partition 0 has the even ones. */
    @BeforeAll
    static void fill() throws IOException {
        run("topics create orders -p 2 retention.ms=forever");
        for (int i = 1; i <= 6; i++) {
            run("write orders %d -p %d --time 2026-05-0%d".formatted(i, i % 2, i));
        }
        run("groups seek billing orders -o start");
        run("queues create orders packing");
        run("subscriptions create orders mailing --function " + SERVER.url() + " --start end --batch-window-ms 2s");
        String schema = "{\"type\":\"record\",\"name\":\"O\",\"fields\":[{\"name\":\"id\",\"type\":\"long\"}]}";
        run("schemas register " + Files.writeString(directory.resolve("o.avsc"), schema) + " --subject order-value");
        Files.writeString(directory.resolve("a.jsonl"), "{\"time\":\"2026-05-01T00:00:00Z\"}\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        read orders -o -2                   | 3 4 5 6
        read orders -o -2 --order partition | 4 6 3 5
        read orders -o-2 -n3                | 3 4 5
        read orders --offset -1 -p 1        | 5
        read orders -o -9223372036854775808 | 1 2 3 4 5 6
        read orders -o beginning            | 1 2 3 4 5 6
        read orders -o end                  | ''
        read orders -o +1 -p 0              | 4 6
        read orders -o -2 --grep 5          | 5
        read orders -n 2                    | 1 2
        tail orders -n 2 -p 0               | 4 6
        """)
    void shortOptionsAndOffsetsSelectTheirRecords(String line, String values) {
        assertThat(String.join(" ", run(line + " --format value").lines().toList()))
                .isEqualTo(values);
    }

    @Test
    void readFromTheEndFollowsAllPartitions() {
        run("topics create live -p 3");
        run("write live old");
        ByteArrayOutputStream seen = new ByteArrayOutputStream() {
            private boolean hasWritten;

            @Override
            public void flush() {
                if (!hasWritten) {
                    hasWritten = true;
                    run("write live a -p 0");
                    run("write live b -p 2");
                }
            }
        };

        int status = Main.run(
                List.of(("read live -o end -f -n 2 --format value --url " + SERVER.url()).split(" ")),
                new Output(seen),
                new PrintWriter(new StringWriter()));

        assertThat(seen.toString(UTF_8).lines()).containsExactlyInAnyOrder("a", "b");
        assertThat(status).isZero();
    }

    @Test
    void groupMovesToOffsetsFromTheEnd() {
        assertThat(run("groups seek mover orders -o -1").lines())
                .hasSize(2)
                .allMatch(row -> row.contains("\"offset\":2"));
        assertThat(run("groups seek mover orders -o end -p 1")).contains("\"offset\":3");
        assertThat(run("groups seek mover orders --to start")).contains("\"offset\":0");
    }

    @Test
    void trimDeletesAllBeforeTheEndAndNothingForANegativeOffset() {
        withInput("a\nb\nc\n", "write cut");

        CommandResult negative = result("topics trim cut -o -1");

        assertThat(negative.out()).contains("\"deleted\":0");
        assertThat(negative.err()).contains("a negative offset deletes nothing");
        assertThat(run("topics trim cut -o end")).contains("\"deleted\":3");
    }

    @ParameterizedTest
    @CsvSource({
        "read orders",
        "tail orders",
        "histogram orders",
        "topics describe orders",
        "groups lag billing",
        "schemas"
    })
    void formatJsonIsJsonLines(String line) {
        assertThat(run(line + " --format json")).startsWith("{").isEqualTo(run(line + " --format jsonl"));
    }

    @ParameterizedTest
    @CsvSource({
        "topics configure sized, retention.ms, 7d, 604800000",
        "topics configure sized, retention.ms, 1000, 1000",
        "topics configure sized, retention.ms, forever, -1",
        "topics configure sized, max.compaction.lag.ms, 1h30m, 5400000",
        "topics configure sized, retention.bytes, 2GiB, 2147483648",
        "topics configure sized, max.message.bytes, 1.5MB, 1500000",
        "groups configure timed, consumer.session.timeout.ms, 50s, 50000"
    })
    void configTakesAUnit(String line, String name, String typed, String stored) {
        result("topics create sized");

        run(line + " " + name + "=" + typed + (line.startsWith("topics") ? " --yes" : ""));

        assertThat(run(line.replace("topics configure", "topics describe --all") + " --format table"))
                .containsPattern("\n" + name + " +" + stored + " ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        read ordres                                | 1 | There is no topic ordres. Did you mean orders?
        tail Orders                                | 1 | Did you mean orders?
        histogram order                            | 1 | Did you mean orders?
        topics describe oders                      | 1 | Did you mean orders?
        topics configure oders retention.ms=1d     | 1 | Did you mean orders?
        topics trim oders --before now             | 1 | Did you mean orders?
        topics delete oders                        | 1 | Did you mean orders?
        tables enable oders                        | 1 | Did you mean orders?
        queues create oders packing                | 1 | Did you mean orders?
        queues seek orders paking --to end         | 1 | Did you mean packing?
        subscriptions pause orders maling          | 1 | Did you mean mailing?
        groups seek billing oders -o end           | 1 | Did you mean orders?
        groups lag biling                          | 1 | Did you mean billing?
        groups delete biling                       | 1 | Did you mean billing?
        groups seek biling orders --by 1           | 1 | Did you mean billing?
        groups seek biling orders -o end --dry-run | 0 | This would create the new group biling. Did you mean billing?
        groups configure biling                    | 0 | There is no consumer group biling yet. Did you mean billing?
        groups seek billingg orders -o end         | 0 | Created the new group billingg. Did you mean billing?
        groups seek fresh orders -o end            | 0 | Created the new group fresh.
        write ordersxx a                           | 0 | the topic ordersxx is new. Did you mean orders?
        load ordersyy DIR/a.jsonl                  | 0 | the topic ordersyy is new. Did you mean orders?
        schemas describe oder-value                | 1 | Did you mean order-value?
        write orders {} --subject oder-value       | 1 | There is no subject "oder-value". Did you mean order-value?
        load orders DIR/a.jsonl --subject oder-value | 1 | Did you mean order-value?
        topics create t retention.ms=7x            | 1 | retention.ms=7x is neither a number of milliseconds nor a time such as 90s, 1h30m or 7d.
        topics create t retention.bytes=1G         | 1 | nor a size such as 500MB or 2GiB.
        """)
    void slipIsNamed(String line, int status, String message) {
        CommandResult result = result(line.replace("DIR", directory.toString()));

        assertThat(result.err()).endsWith(message + "\n");
        assertThat(result.status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        read orders --grep 1 --grep 2                       | --grep
        histogram orders --key a --key=b                    | --key
        tail orders -n 1 --lines 2                          | --lines
        write orders a -p 0 -p 1                            | --partition
        topics --format table list --format jsonl           | --format
        topics create twice retention.ms=1d retention.ms=2d | retention.ms
        """)
    void secondValueIsRefused(String line, String name) {
        CommandResult result = result(line);

        assertThat(result.err()).contains(name + " is given more than once");
        assertThat(result.status()).isEqualTo(2);
    }

    @Test
    void mistypedConfigGetsTheNearestName() {
        assertThat(result("topics create t retension.ms=1d").err()).contains("Did you mean retention.ms?");
        assertThat(result("groups configure g consumer.session.timeout=1").err())
                .contains("Did you mean consumer.session.timeout.ms?");
    }

    @Test
    void rightNamesGetNoHint() {
        assertThat(result("read orders -p 7").err()).isNotEmpty().doesNotContain("Did you mean");
        assertThat(result("groups seek billing orders -o start").err()).doesNotContain("new group");
        assertThat(result("write orders-of-last-year a").err()).isEmpty();
        assertThat(result("read orders -p 0 -p 1 -n 1 -n 1").err()).isEmpty();
    }

    @Test
    void eachHeaderIsWritten() {
        run("write headed x -k key -H a=1 -H a=2:2 -H b:3");

        assertThat(run("read headed"))
                .containsSubsequence("\"a\"", "\"1\"", "\"a\"", "\"2:2\"", "\"b\"", "\"3\"", "\"key\"");
    }

    @Test
    void subjectEncodesKeysAndValuesWithAllTheirDigits() {
        withInput(
                "{\"id\":1}\t{\"id\":9007199254740993}\n{\"id\":2}\t\n",
                "write encoded -K \\t -Z --subject order-value --key-subject order-value");

        assertThat(run("read encoded --format table"))
                .contains("{\"id\":1}  {\"id\":9007199254740993}\n", "{\"id\":2}  (null)\n");
        assertThat(run("read encoded --format value")).startsWith("\0\0\0\0\1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        a | {"id":"x"}                  | line 3 was rejected: value: data does not match schema 1: $.id
        b | {"id":1}},"key":{"data":"x" | line 3 has a value that is not JSON
        c | ''                          | line 3 has a value that is not JSON
        d | null                        | line 3 has a value that is null
        """)
    void lineThatDoesNotFitTheSubjectIsNamedAndEndsTheWrite(String name, String line, String message) {
        String topic = name.repeat(5);

        CommandResult result = withInput(
                "{\"id\":1}\n{\"id\":2}\n" + line + "\n{\"id\":4}\n", "write " + topic + " --subject order-value");

        assertThat(result.err()).contains(message, "Lines written: 2.");
        assertThat(result.status()).isOne();
        assertThat(run("read " + topic)).hasLineCount(2);
    }

    private static CommandResult withInput(String input, String line) {
        return CommandResult.withInput(input.getBytes(UTF_8), () -> result(line));
    }

    private static String run(String line) {
        CommandResult result = result(line);
        assertThat(result.status()).as("%s: %s", line, result.err()).isZero();
        return result.out();
    }

    private static CommandResult result(String line) {
        String[] words = (line + " --url " + SERVER.url()).split(" ", -1);
        return CommandResult.of(words[0], Arrays.copyOfRange(words, 1, words.length));
    }
}
