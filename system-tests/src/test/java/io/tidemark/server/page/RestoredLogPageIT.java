package io.tidemark.server.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.cli.CommandResult;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the web UI on a partition whose offsets have jumped. Needs Chromium. */
class RestoredLogPageIT {
    @TempDir
    Path root;

    @Test
    void viewFromAnOffsetCrossesAJumpAndDoesNotReportItAsDeleted() throws Exception {
        Optional<Path> chromium = HeadlessBrowser.find();
        assumeTrue(chromium.isPresent(), "there is no Chromium");
        try (LocalServer server = start("backup")) {
            run(server, "write", "orders", "before");
        }
        CommandResult restored = CommandResult.of(
                "restore", "--data=" + root.resolve("data"), "--from=" + root.resolve("backup"), "--yes");
        assertThat(restored.status()).as(restored.err()).isZero();

        try (LocalServer server = start("data");
                HeadlessBrowser browser = HeadlessBrowser.start(chromium.get(), root.resolve("profile"))) {
            Instant afterRestore = Instant.now().truncatedTo(ChronoUnit.MILLIS);
            run(server, "write", "orders", "after");
            PageUser user = new PageUser(browser);
            URI fromZero = URI.create(server.url() + "/#/topics/orders?partition=0&offset=0");

            browser.open(fromZero, 1366, 860);
            user.sees(".records", "after");
            assertThat(user.texts(".records .value")).containsExactly("before", "after");

            run(server, "topics", "trim", "orders", "--before=" + afterRestore, "--yes");
            browser.open(fromZero, 1366, 860);
            user.sees(".records", "Deleted before they were read: 1 offset of partition 0, from 0 to 0.");
            assertThat(user.texts(".records .value")).containsExactly("after");
            assertThat(browser.exceptions()).isEmpty();
        }
    }

    private LocalServer start(String directory) throws StartupException {
        return LocalServer.start(ServerOptions.DEFAULT
                .withPort(0)
                .withKafkaPort(0)
                .withLocation(new StorageBackend.Directory(root.resolve(directory))));
    }

    private static void run(LocalServer server, String command, String... arguments) {
        CommandResult result = CommandResult.of(
                command,
                Stream.concat(Stream.of(arguments), Stream.of("--url=" + server.url()))
                        .toArray(String[]::new));
        assertThat(result.status()).as(result.err()).isZero();
    }
}
