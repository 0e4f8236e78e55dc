package io.tidemark.lake;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.system.UnderLoad;
import io.tidemark.topic.TopicConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies and merges a backlog that is twice the size of the heap, in a process of its own. */
@UnderLoad
class BacklogInSmallHeapIT {
    private static final int HEAP_MIB = 512;

    @Test
    void backlogLargerThanTheHeapIsCopied(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + HEAP_MIB + "m",
                        "-XX:+UseSerialGC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Copy.class.getName(),
                        folder.toString(),
                        Integer.toString(2 * HEAP_MIB))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(15, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    static final class Copy {
        private static final int BATCH_BYTES = 1_000_000;

        private Copy() {}

        /** @param arguments a folder, and the size of the backlog in MiB */
        public static void main(String[] arguments) {
            long backlogBytes = Long.parseLong(arguments[1]) << 20;
            ExecutorService threads = Executors.newCachedThreadPool();
            try (EmbeddedStore store = EmbeddedStore.open(Path.of(arguments[0], "log"))) {
                RuntimeEnvironment environment =
                        new RuntimeEnvironment(Clock.systemUTC(), new Random(1), _ -> {}, threads);
                TestProcess log = new TestProcess(store.objects(), store.items(), environment);
                long records = fill(log, backlogBytes);

                DirectoryCatalog catalog = new DirectoryCatalog(Path.of(arguments[0], "tables"));
                Table table = copy(log, catalog, backlogBytes);

                AtomicLong rows = new AtomicLong();
                LakeFixture.forEachRow(table, row -> rows.addAndGet(row.getField("id") == null ? 0 : 1));
                assertThat(rows).hasValue(records);
                assertThat(table.snapshots()).extracting(Snapshot::operation).contains("replace");
            } finally {
                threads.shutdownNow();
            }
        }

        /** Small records come first. Then follow some of almost 1 MB, for which estimates from the small ones fail. */
        private static long fill(TestProcess log, long backlogBytes) {
            Map<String, String> configs =
                    Map.of(TopicConfig.TABLE_ENABLE, "true", TopicConfig.TABLE_COLUMNS, "id long, text string");
            TestEnvironment.value(log.topics().create(new NewTopic("orders", Optional.of(4), configs)));
            Random random = new Random(1);
            long records = 0;
            long batches = backlogBytes / BATCH_BYTES + 1;
            for (int batch = 0; batch < batches; batch++) {
                int count = batch % 80 < 40 ? 1_000 : 1;
                List<NewRecord> list = new ArrayList<>();
                for (int i = 0; i < count; i++) {
                    byte[] noise = new byte[BATCH_BYTES / count * 3 / 16];
                    random.nextBytes(noise);
                    String text = Base64.getEncoder().encodeToString(noise).repeat(4);
                    list.add(LakeFixture.record(1, "{\"id\":" + records++ + ",\"text\":\"" + text + "\"}"));
                }
                TestEnvironment.value(TestEnvironment.produce(
                        log, LakeFixture.partition("orders", batch % 4), BatchWriter.plain(list, Optional.empty())));
            }
            return records;
        }

        /** The first run stops after twelve smaller files, so that the second has a large merge too. */
        private static Table copy(TestProcess log, DirectoryCatalog catalog, long backlogBytes) {
            Lake.Limits small = new Lake.Limits(backlogBytes / 32, Lake.Limits.DEFAULT.largeFileBytes());
            Path data = Path.of(catalog.locationOf("orders", Instant.EPOCH), "data");
            LakeReport first = new Lake(log.services(), catalog, Clock.systemUTC(), small)
                    .run(() -> !Files.isDirectory(data) || data.toFile().list().length <= 12);
            LakeReport rest = new Lake(log.services(), catalog, Clock.systemUTC()).run(() -> true);
            assertThat(first.bytes() + rest.bytes()).isGreaterThan(backlogBytes);
            assertThat(rest.failedTables()).isEmpty();
            return new BaseTable(catalog.open("orders"), "orders");
        }
    }
}
