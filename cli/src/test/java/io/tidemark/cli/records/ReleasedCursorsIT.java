package io.tidemark.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Goes on with the cursor files and tokens that releases have written. The scripts beside the archives say how. */
@Exhaustive
final class ReleasedCursorsIT {
    private static final String VALUES = "--format=value";

    @TempDir
    Path directory;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // Each test starts it.
    private LocalServer server;

    private void startOnTheDataOf(String release) throws IOException, StartupException {
        try (ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream("cursors-" + release + ".zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(directory.resolve(entry.getName()));
                } else {
                    Files.copy(zip, directory.resolve(entry.getName()));
                }
            }
        }
        server = LocalServer.start(ServerOptions.DEFAULT
                .withPort(0)
                .withKafkaPort(0)
                .withLocation(new StorageBackend.Directory(directory.resolve("data"))));
    }

    @Test
    void eachReadGoesOnAtItsPosition() throws IOException, StartupException {
        startOnTheDataOf("0.10.0");
        CommandResult.of("write", "orders", "%098d.".formatted(600), "--url=" + server.url());
        // That release has left 56 records behind its position.
        Files.writeString(export("first-page").out(), values(0, 200));

        CommandResult withoutToken = export("first-page").run(VALUES);
        CommandResult finished = export("finished").run(VALUES, "--to=now");

        assertThat(export("caught-up").run(VALUES)).isEqualTo(new CommandResult(0, values(0, 601), ""));
        assertThat(export("after-a-page").run(VALUES)).isEqualTo(new CommandResult(0, values(0, 601), ""));
        assertThat(finished.out()).isEqualTo(values(0, 600));
        assertThat(finished.status()).isEqualTo(1);
        assertThat(finished.err()).contains("omit --to");
        assertThat(withoutToken.status()).isZero();
        assertThat(withoutToken.out()).isEqualTo(values(0, 601));
        assertThat(withoutToken.err()).contains("cannot show whether the topic has been recreated");
        assertThat(export("first-page").run(VALUES)).isEqualTo(new CommandResult(0, values(0, 601), ""));
    }

    @Test
    void trimBehindAPositionWithoutATokenFails() throws IOException, StartupException {
        startOnTheDataOf("0.10.0");
        CommandResult.of("topics", "trim", "orders", "--yes", "--offset=485", "--url=" + server.url());

        CommandResult result = export("first-page").run(VALUES);

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("partition 0: the offsets 200 to 484 were deleted");
        assertThat(result.out()).endsWith(values(485, 600));
    }

    @Test
    void positionWithoutATokenNamesEachTrimmedPartitionOfWhichItHasNoOffset() throws IOException, StartupException {
        startOnTheDataOf("0.10.0");
        run("topics", "configure", "orders", "--partitions=3", "--yes");
        Stream.of("a", "b", "c").forEach(value -> run("write", "orders", "--partition=1", value));
        run("write", "orders", "--partition=2", "d");
        run("topics", "trim", "orders", "--yes", "--partition=1", "--offset=2");

        CommandResult result = export("first-page").run(VALUES);

        assertThat(result.status()).isZero();
        assertThat(result.err())
                .contains("partition 1 begins at offset 2", "cannot show whether the records before it")
                .doesNotContain("partition 0", "partition 2");
        assertThat(result.out().lines()).contains("c", "d");
    }

    @Test
    void searchGoesOnInTheRecordPartsOfItsFirstRunAndAnEndThatIsAheadIsReached() throws IOException, StartupException {
        startOnTheDataOf("0.11.0");
        run("write", "orders", "tea 4");

        assertThat(export("search").run(VALUES, "--grep=tea"))
                .isEqualTo(new CommandResult(0, "tea 1\ntea 3\ntea 4\n", ""));
        assertThat(export("search").run(VALUES, "--grep=tea", "--grep-in=all").err())
                .contains("for another search");
        assertThat(export("ahead").run(VALUES, "--to=2099-01-01T00:00Z"))
                .isEqualTo(new CommandResult(0, "tea 1\ntea 3\ntea 4\n", ""));
    }

    @Test
    void tokenOfTheOldDefaultGoesOnWithAbortedRecords() throws IOException, StartupException {
        startOnTheDataOf("0.11.0");
        ApiClient api = CommandLine.populateCommand(new ConnectionOptions(), "--url=" + server.url())
                .connect();
        String read = "/topics/orders/records?page_token="
                + Files.readString(directory.resolve("read.token")).strip();
        String histogram = "/topics/orders/histogram?buckets=1&page_token="
                + Files.readString(directory.resolve("histogram.token")).strip();

        for (String level : List.of("", "&isolation_level=read_uncommitted")) {
            assertThat(api.json(ApiCall.get(read + level)).path("data").findValuesAsText("data"))
                    .contains("aborted tea 2", "tea 3")
                    .doesNotContain("tea 1");
            assertThat(api.json(ApiCall.get(histogram + level))
                            .at("/data/0/at_least")
                            .asInt())
                    .isEqualTo(3);
        }
        assertThat(api.json(ApiCall.get("/topics/orders/histogram?buckets=1"))
                        .at("/data/0/at_most")
                        .asInt())
                .isEqualTo(2);
    }

    private void run(String command, String... words) {
        CommandResult result = CommandResult.of(
                command,
                Stream.concat(Stream.of(words), Stream.of("--url=" + server.url()))
                        .toArray(String[]::new));
        assertThat(result.status()).as(result.err()).isZero();
    }

    private Export export(String name) {
        return new Export(directory, name, server.url().toString(), "orders");
    }

    private static String values(int from, int end) {
        return IntStream.range(from, end).mapToObj("%098d.\n"::formatted).collect(Collectors.joining());
    }
}
