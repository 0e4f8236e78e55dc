package io.tidemark.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The first request of each command asks for the cluster. In JSON, ' stands for ". */
final class WriteCommandIT {
    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    private final ApiClient api = CommandLine.populateCommand(new ConnectionOptions(), "--url=" + SERVER.url())
            .connect();

    @ParameterizedTest
    @CsvSource({"4001, 1", "5, 150000"})
    void requestHasAtMost2000LinesAnd500Kilobytes(int lines, int length) throws IOException {
        String topic = "lines-" + lines;
        api.createTopic(topic, Optional.of(1), Map.of());
        try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            CommandResult result = write(("x".repeat(length) + "\n").repeat(lines), topic, "--url=" + proxy.url());

            assertThat(result.out()).startsWith("Wrote " + lines + " records");
            assertThat(proxy.requests()).isEqualTo(1 + 3);
        }
    }

    @Test
    void linesAreNotStoredTwiceIfTheirReplyIsLostAndThenTheirSchemaChanges() throws IOException {
        api.createTopic("once", Optional.of(1), Map.of());
        api.createTopic("model", Optional.of(1), Map.of());
        register("{'name':'id','type':'long'},{'name':'note','type':['null','string'],'default':null}");
        try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), number -> {
            if (number == 3) {
                register("{'name':'id','type':'long'}");
            }
            return number == 2 ? Fate.LOSE_ANSWER : Fate.FORWARD;
        })) {
            CommandResult result =
                    write("{'id':1}\n{'id':2,'note':'a'}\n", "once", "--subject=model-value", "--url=" + proxy.url());

            assertThat(stored("once")).isEqualTo(2);
            assertThat(result.status()).isEqualTo(1);
            assertThat(result.err())
                    .contains("note", "Lines 1 to 2 may be stored")
                    .doesNotContain("line 2 was rejected");
        }
    }

    @Test
    void countIsExactIfNoAttemptHasReachedAServer() throws IOException {
        UnreliableProxy closed = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD);
        closed.close();
        String url = "--url=" + closed.url() + "/v3/clusters/local";

        assertThat(write("a\nb\n", "nowhere", url).err()).endsWith("TIDEMARK_URL. Lines written: 0.\n");
        assertThat(write("", "nowhere", "a", url).err()).endsWith("TIDEMARK_URL.\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        2005 | --key=k    | 3 | Lines written for certain: 2000. Lines 2001 to 2005 may be stored too.
        2001 | --key=k    | 3 | Lines written for certain: 2000. Line 2001 may be stored too.
        3    | --if-end=0 | 2 | Lines written for certain: 0. Lines 1 to 3 may be stored too.
        1    | value      | 2 | The record may be stored.
        """)
    void lostReplyAndThenARefusalNameWhatMayBeStored(int lines, String argument, int lost, String count)
            throws IOException {
        String topic = "lost-" + lines;
        api.createTopic(topic, Optional.of(1), Map.of());
        try (UnreliableProxy proxy = losingFrom(lost)) {
            proxy.refuse(403, _ -> proxy.requests() == lost);

            CommandResult result = write("x\n".repeat(lines), topic, argument, "--url=" + proxy.url());

            assertThat(result.status()).isEqualTo(1);
            assertThat(result.err()).endsWith(". " + count + "\n");
            assertThat(stored(topic)).isEqualTo(lines);
        }
    }

    @Test
    @Exhaustive
    void serverThatEndsAfterALostReplyIsAwaitedForAMinuteAndItsLinesMayBeStored() throws IOException {
        api.createTopic("crash", Optional.of(1), Map.of());
        try (UnreliableProxy proxy = losingFrom(3)) {
            CompletableFuture<Void> crash = CompletableFuture.runAsync(
                            () -> ConditionWaiter.holds("the request is repeated", () -> proxy.requests() > 3))
                    .thenRun(proxy::close);
            long startNanos = System.nanoTime();

            CommandResult result = write("x\n".repeat(5_000), "crash", "--url=" + proxy.url());

            crash.join();
            assertThat(result.err())
                    .contains("Cannot connect to a server")
                    .endsWith("Lines written for certain: 2000. Lines 2001 to 4000 may be stored too.\n");
            assertThat(stored("crash")).isEqualTo(4_000);
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofMinutes(1));
        }
    }

    @ParameterizedTest
    @Exhaustive
    @CsvSource({
        "FORWARD, Lines written: 4000.",
        "LOSE_ANSWER, Lines written for certain: 2000. Lines 2001 to 4000 may be stored too."
    })
    void signalDuringARequestPrintsTheCount(Fate fate, String count, @TempDir Path directory)
            throws IOException, InterruptedException {
        String topic = "stopped-" + fate;
        api.createTopic(topic, Optional.of(1), Map.of());
        Files.writeString(directory.resolve("lines"), "x\n".repeat(10_000));
        try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), number -> {
            if (number == 3) {
                terminate(directory.resolve("pid"));
            }
            return number < 3 ? Fate.FORWARD : fate;
        })) {
            CommandResult result = CommandProcess.run(
                    directory,
                    proxy.url(),
                    "echo $$ >pid; exec \"$JAVA\" io.tidemark.cli.Main write " + topic + " <lines");

            assertThat(result).isEqualTo(new CommandResult(143, "", "tidemark: Stopped. " + count + "\n"));
            assertThat(stored(topic)).isEqualTo(4_000);
        }
    }

    /** Sends SIGTERM, and gives the process time to notice it. */
    private static void terminate(Path pidFile) {
        try {
            long pid = Long.parseLong(Files.readString(pidFile).strip());
            assertThat(ProcessHandle.of(pid).orElseThrow().destroy()).isTrue();
            Thread.sleep(1_000);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Hello=world", "-kiwi", "-Keep", "-Köln"})
    void valueThatIsReadAsAnOptionIsRefusedIfNothingIsWritten(String value) {
        CommandResult result = write("", "dash", value, "--url=" + SERVER.url());

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains(value + " was interpreted as an option", "Put -- before");
    }

    @Test
    void optionsThatAreNoValueWorkWithAndWithoutInput() {
        String url = "--url=" + SERVER.url();

        assertThat(write("", "plain", "-H", "a=b", "-k", "-kiwi", url).out()).startsWith("Wrote 0 records");
        assertThat(write("", "plain", "-K:", url).out()).startsWith("Wrote 0 records");
        assertThat(write("x", "plain", "-Ha=b", "-k42", url).out()).contains("Wrote 1 record");
        assertThat(write("", "plain", url, "--", "-Hello=world").out()).startsWith("Wrote 1 record");
    }

    private static UnreliableProxy losingFrom(int request) throws IOException {
        return new UnreliableProxy(
                SERVER.url().toString(), number -> number < request ? Fate.FORWARD : Fate.LOSE_ANSWER);
    }

    private static long stored(String topic) {
        return CommandResult.of("read", topic, "--url=" + SERVER.url())
                .out()
                .lines()
                .count();
    }

    private void register(String fields) {
        ObjectNode record = JsonNodeFactory.instance.objectNode();
        record.putObject("value")
                .put("type", "AVRO")
                .put("schema", ("{'type':'record','name':'Order','fields':[" + fields + "]}").replace('\'', '"'))
                .putObject("data")
                .put("id", 0);
        api.json(ApiCall.json("POST", "/topics/model/records", record));
    }

    private static CommandResult write(String input, String... arguments) {
        return CommandResult.withInput(
                input.replace('\'', '"').getBytes(UTF_8), () -> CommandResult.of("write", arguments));
    }
}
