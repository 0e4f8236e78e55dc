package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.TestProcess;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.ops.migration.MigratedSample;
import io.tidemark.ops.migration.ReleasedSample;
import io.tidemark.ops.migration.release.Answers;
import io.tidemark.ops.migration.release.JavaApi;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StorageBackend;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import io.tidemark.store.embedded.AllItems;
import io.tidemark.store.embedded.DirectoryContent;
import io.tidemark.store.embedded.EmbeddedStore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@SuppressWarnings("NullAway.Init") // JUnit sets the directory
class CopyCommandIT {
    /** The list in docs/reference/recovery.md. A small batch stays behind if it is an orphan; the audit finds each missing one. */
    private static final Pattern STAYS_BEHIND =
            Pattern.compile("N (server#.*|usage#.*|sweep|sweeping|run|id)|[LOW] .*");

    private static final Set<String> PAUSING =
            Set.of("paused", "state", "stopped", "holder", "lease", "leased", "running", "ends", "configs");

    @TempDir
    Path directory;

    static Stream<String> samples() {
        return Stream.of("0.11.0", "0.10.0", "0.9.0", "5", "0.7.0", "0.6.0", "0.5.0", "4", "3", "2")
                .limit(SeededTestRunner.size(1, 10));
    }

    @Nested
    @NeedsAws
    class OnEmulator {
        @ParameterizedTest
        @MethodSource("io.tidemark.cli.CopyCommandIT#samples")
        void releasedSampleGoesToTheEmulatorAndBack(String name) throws IOException {
            ReleasedSample sample = name.contains(".")
                    ? ReleasedSample.ofRelease(name, directory)
                    : ReleasedSample.stopped(Integer.parseInt(name), directory);
            DirectoryContent before = DirectoryContent.of(sample.data());
            AwsSettings aws = AwsTestEndpoint.newStores();
            URI url = aws.endpoint().orElseThrow();
            Path back = directory.resolve("back");

            String toTable = assertCopies(
                    "--data=" + sample.data(),
                    "--to-table=" + aws.table(),
                    "--to-bucket=" + aws.bucket(),
                    "--to-endpoint=" + url);
            Map<ItemKey, Item> scanned = AwsTestEndpoint.scan(aws);
            assertCopies(
                    "--to-data=" + back,
                    "--table=" + aws.table(),
                    "--bucket=" + aws.bucket(),
                    "--endpoint=" + url,
                    "--deep");

            assertThat(toTable).contains("API Gateway ignores ACLs");
            assertThat(DirectoryContent.of(sample.data())).isEqualTo(before);
            assertThat(AwsTestEndpoint.scan(aws)).isEqualTo(scanned);
            Map<ItemKey, Item> returned = AllItems.in(back);
            assertThat(returned.keySet()).noneMatch(CopyCommandIT::staysBehind);
            assertThat(comparable(scanned))
                    .isEqualTo(comparable(AllItems.in(sample.data())))
                    .isEqualTo(comparable(returned));
            assertThat(answers(back, sample)).isEqualTo(answers(sample.data(), sample));
            try (EmbeddedStore store = EmbeddedStore.open(back)) {
                new MigratedSample(sample, store.objects(), store.items()).assertWorkGoesOn();
            }
        }
    }

    @Test
    void newDirectoryIsPrivateAndTheSummaryNamesWhatWasStopped() throws IOException {
        String from = "--data=" + ReleasedSample.ofRelease("0.6.0", directory).data();
        Path copy = directory.resolve("new/copy");

        assertThat(assertCopies(from, "--to-data=" + copy))
                .contains("tidemark subscriptions resume ", "tidemark queues resume ", "tidemark tables enable ")
                .doesNotContain("API Gateway");

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(copy)))
                .isEqualTo("rwx------");
        assertThat(CommandResult.of("copy", from, "--to-data=" + copy).err()).contains("The target has topics");
    }

    @Test
    void directoryGetsAnUnfinishedErasureOnlyWithConfirmation() throws IOException {
        ReleasedSample.ofRelease("0.10.0", directory);
        String from = "--data=" + directory.resolve("erasures");
        Path copy = directory.resolve("copy");

        CommandResult refused = CommandResult.of("copy", from, "--to-data=" + copy);

        assertThat(refused.status()).isOne();
        assertThat(refused.err())
                .contains("An erasure is still in progress", "A script needs --yes")
                .containsPattern("usually by 20\\d\\d-\\d\\d-\\d\\d");
        assertThat(AllItems.in(copy)).isEmpty();
        assertCopies(from, "--to-data=" + copy, "--yes");
    }

    @Test
    void wrongSourceOrTargetCreatesNothing() throws IOException {
        Path old = ReleasedSample.stopped(1, directory).data();
        Path copy = directory.resolve("copy");

        assertThat(CommandResult.of("copy", "--data=" + old, "--to-data=" + copy)
                        .err())
                .contains("tidemark migrate");
        CommandResult.assertRejected(
                "the target must be outside the source", "copy", "--data=" + old, "--to-data=" + old.resolve("copy"));
        CommandResult.assertRejected(
                "specify either --to-data alone, or --to-table and --to-bucket", "copy", "--to-table=t");

        assertThat(copy).doesNotExist();
    }

    @Test
    void unfinishedCopyStartsNoServerAndFailsAuditAndCheck() throws Exception {
        ServerOptions options = ServerOptions.DEFAULT
                .withLocation(new StorageBackend.Directory(directory))
                .withPort(0)
                .withKafkaPort(0);
        ItemAndObjectStores stores =
                ItemAndObjectStores.open(options.location(), ProductionRuntimeEnvironment.create());
        try (LocalServer server = LocalServer.startOn(stores, options)) {
            stores.items()
                    .put(
                            UnfinishedCopy.KEY,
                            new UnfinishedCopy("", 1, UnfinishedCopy.Phase.CONTENT, 1).encode(),
                            List.of());

            CommandResult check = CommandResult.of("check", "--url=" + server.url());

            assertThat(check.status()).isEqualTo(1);
            assertThat(check.out()).contains(UnfinishedCopy.MESSAGE);
        }
        assertThat(CommandResult.of("audit", "--data=" + directory).status()).isEqualTo(1);
        assertThatThrownBy(() -> LocalServer.start(options)).hasMessage(UnfinishedCopy.MESSAGE);
    }

    private static String assertCopies(String... arguments) {
        CommandResult result = CommandResult.of("copy", arguments);
        assertThat(result.status()).as("%s", result).isZero();
        return result.out();
    }

    private static boolean staysBehind(ItemKey key) {
        return STAYS_BEHIND.matcher(key.partitionKey() + " " + key.sortKey()).matches();
    }

    /** Leaves out what stays behind, also of deleted topics, and the attributes that pause something. */
    private static Map<ItemKey, Item> comparable(Map<ItemKey, Item> all) {
        Map<ItemKey, Item> kept = new TreeMap<>();
        all.forEach((key, item) -> {
            Map<String, ItemValue> attributes = new HashMap<>(item.attributes());
            if (key.partitionKey().matches("[VFT]") || key.sortKey().startsWith("V#")) {
                attributes.keySet().removeAll(PAUSING);
                attributes.remove("stoppedByCopy");
            }
            boolean isDeleted =
                    key.partitionKey().startsWith("P#") && !all.containsKey(new ItemKey(key.partitionKey(), "H"));
            // A copy gives its target the newest layout.
            boolean isLayout = key.equals(new ItemKey("N", "layout"));
            if (!staysBehind(key) && !key.partitionKey().startsWith("D#") && !isDeleted && !isLayout) {
                kept.put(key, new Item(attributes));
            }
        });
        return kept;
    }

    private static List<String> answers(Path data, ReleasedSample sample) {
        try (EmbeddedStore store = EmbeddedStore.openReadOnly(data)) {
            RuntimeEnvironment environment =
                    new RuntimeEnvironment(sample.clock(), new Random(1), _ -> {}, Runnable::run);
            return Answers.of(new JavaApi(new TestProcess(store.objects(), store.items(), environment)), 0).stream()
                    .map(line -> line.replace("tidemark.table.enable=true", "tidemark.table.enable=false"))
                    .toList();
        }
    }
}
