package io.tidemark.cli.manage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tidemark.cli.CommandResult;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manual's idempotent handler with the events of a real subscription, against a DynamoDB table in the
 * emulator.
 */
@NeedsAws
final class IdempotentHandlerIT {
    /**
     * A script that invokes the handler once for each argument, and prints the total after each invocation. An argument
     * is the number of an event, followed by the arithmetic operator that the handler uses for it.
     */
    private static final String CALLS = """
            import json, pathlib, sys, uuid, boto3
            name = f"totals-{uuid.uuid4()}"
            table = boto3.resource("dynamodb").create_table(
                TableName=name, BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "pk", "KeyType": "HASH"}],
                AttributeDefinitions=[{"AttributeName": "pk", "AttributeType": "S"}])
            table.wait_until_exists()
            source = pathlib.Path("../docs/examples/projection.py").read_text().replace("totals", name)
            events = json.loads(pathlib.Path(sys.argv[1]).read_text())
            for number, sign in sys.argv[2:]:
                program = {}
                exec(source.replace('"count"] * ', f'"count"] {sign} '), program)
                program["handler"](events[int(number)], None)
                print(table.get_item(Key={"pk": "orders-0-0"}, ConsistentRead=True)["Item"]["total"])
            table.delete()
            """;

    @AutoClose
    private final TidemarkServer server = TidemarkServer.start();

    @Test
    void eachReplayReplacesAResultOnceAndNoRepeatedCallDoes(@TempDir Path folder) throws Exception {
        Path events = Files.writeString(
                folder.resolve("events.json"), liveEventAndTwoReplays().toString());
        ProcessBuilder python = new ProcessBuilder(
                        "python3", "-c", CALLS, events.toString(), "0+", "0*", "1*", "1+", "0+", "2-", "1*")
                .redirectErrorStream(true);
        python.environment()
                .putAll(Map.of(
                        "AWS_ENDPOINT_URL",
                                AwsTestEndpoint.found().orElseThrow().toString(),
                        "AWS_DEFAULT_REGION", "us-east-1",
                        "AWS_ACCESS_KEY_ID", "test",
                        "AWS_SECRET_ACCESS_KEY", "test"));

        String printed = new String(python.start().getInputStream().readAllBytes(), UTF_8);

        assertThat(printed.lines()).containsExactly("8", "8", "15", "15", "15", "2", "2");
    }

    private List<String> liveEventAndTwoReplays() throws IOException {
        List<String> events = new CopyOnWriteArrayList<>();
        HttpServer function = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        function.createContext("/", exchange -> {
            events.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        function.start();
        try {
            run("write orders {\"count\":5,\"price\":3}");
            run("subscriptions create orders s --start earliest --function http://127.0.0.1:"
                    + function.getAddress().getPort() + "/");
            ConditionWaiter.until(events::size, count -> count == 1);
            run("subscriptions replay orders s --from -1h --wait");
            run("subscriptions replay orders s --from -1h --wait");
            return events;
        } finally {
            function.stop(0);
        }
    }

    private void run(String line) {
        String[] words = (line + " --url " + server.url()).split(" ", -1);
        CommandResult result = CommandResult.of(words[0], Arrays.copyOfRange(words, 1, words.length));
        assertThat(result.status()).as("%s: %s", line, result.err()).isZero();
    }
}
