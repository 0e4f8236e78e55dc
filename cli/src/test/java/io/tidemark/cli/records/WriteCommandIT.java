package io.tidemark.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
        try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), any -> Fate.FORWARD)) {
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

            assertThat(CommandResult.of("read", "once", "--url=" + SERVER.url())
                            .out()
                            .lines())
                    .hasSize(2);
            assertThat(result.status()).isEqualTo(1);
            assertThat(result.err())
                    .contains("note", "Lines 1 to 2 may be stored")
                    .doesNotContain("line 2 was refused");
        }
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
