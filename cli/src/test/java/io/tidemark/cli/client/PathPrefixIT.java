package io.tidemark.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands through a gateway whose URL has a path, like the one that localstack/deploy.sh prints. */
@Exhaustive
class PathPrefixIT {
    private static final String PREFIX = "/_aws/execute-api/a1b2c3/live";

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @AutoClose
    private final UnreliableProxy gateway = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD);

    private final List<String> withoutPrefix = new CopyOnWriteArrayList<>();

    PathPrefixIT() throws IOException {
        gateway.refuse(
                403, request -> !request.split(" ", 2)[1].startsWith(PREFIX + "/") && withoutPrefix.add(request));
        gateway.rewrite(text -> text.replace(PREFIX, ""));
    }

    /** Some commands go on after a refusal, so their status is not enough. */
    @AfterEach
    void eachRequestHadThePrefix() {
        assertThat(withoutPrefix).isEmpty();
    }

    @Test
    void commandsForRecordsAndTopicsKeepThePrefix(@TempDir Path directory) throws IOException {
        run("", "load app " + Files.writeString(directory.resolve("app.log"), "2024-03-09T08:00:01Z first\n"));
        run("", "write app second");

        assertThat(run("", "read app --from 2024-03-09 --to 2024-03-10")).contains("first");
        assertThat(run("", "tail app -n 1")).contains("second");
        assertThat(run("", "topics list")).contains("app");
        Stream.of("histogram app", "topics describe app", "queues", "subscriptions", "tables", "groups configure g")
                .forEach(words -> run("", words));
    }

    @Test
    void registryIsBelowThePrefixAlsoIfTheUrlNamesTheCluster(@TempDir Path directory) throws IOException {
        Path schema = Files.writeString(directory.resolve("flag.avsc"), "\"boolean\"");

        run("", "schemas register " + schema + " --subject flags-value");

        assertThat(run("/v3/clusters/local", "schemas list")).contains("flags-value");
    }

    @Test
    void checkPassesBelowThePrefix() {
        assertThat(run("", "check --format=table")).contains(" passed, 0 failed, 0 skipped.");
    }

    private String run(String afterPrefix, String command) {
        String[] words = (command + " --url=" + gateway.url() + PREFIX + afterPrefix).split(" ");
        CommandResult result =
                CommandResult.of(words[0], Stream.of(words).skip(1).toArray(String[]::new));
        assertThat(result.status()).as("%s: %s", command, result.err()).isZero();
        return result.out();
    }
}
