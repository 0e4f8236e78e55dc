package io.tidemark.store.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.TidemarkSettings;
import io.tidemark.admin.NewTopic;
import io.tidemark.cluster.cost.ItemsByCause;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.embedded.files.FileOpener;
import io.tidemark.store.embedded.files.Manifest;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches all bytes of a directory for what was deleted. */
final class EraseDeletedTest {
    private static final String SECRET = "secret-of-alice";
    private static final MaintenanceRequest DUE = MaintenanceRequest.due(Duration.ofMinutes(1));

    @TempDir
    Path root;

    private final ManualClock clock = new ManualClock(TestEnvironment.START.toEpochMilli());
    private final Map<ItemKey, Item> expected = new HashMap<>();
    private final List<WatchedFile> opened = new ArrayList<>();

    /** What survives a power loss, by an identity of the file that a rename keeps. */
    private final Map<Object, Bytes> synced = new ConcurrentHashMap<>();

    private FileEvent beforeChange = _ -> {};

    private interface FileEvent {
        void happen(Path file) throws IOException;
    }

    @Test
    void deletedRecordsAreGoneAfterADayOfMaintenance() throws IOException {
        try (EmbeddedStore store = EmbeddedStore.open(root)) {
            TestProcess log = process(store);
            log.maintain(DUE);
            TopicName topic = TestEnvironment.value(
                            log.topics().create(new NewTopic("people", Optional.of(1), Map.of())))
                    .name();
            TestEnvironment.value(TestEnvironment.produce(
                    log,
                    new TopicPartition(topic, 0),
                    BatchWriter.write(
                            List.of(new NewRecord(
                                    clock.millis(), Optional.empty(), Optional.of(Bytes.utf8(SECRET)), List.of())),
                            CompressionCodec.UNCOMPRESSED,
                            Optional.empty(),
                            false)));
            log.deleteRecords(new DeleteRecordsRequest(
                    topic, List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.empty()))));
            clock.advance(Duration.ofHours(23));
            log.maintain(DUE);
            assertThat(filesWithSecret(root)).isNotEmpty();

            clock.advance(Duration.ofHours(1));
            assertThat(log.maintain(DUE).failed()).isEmpty();

            assertThat(filesWithSecret(root)).isEmpty();
        }
    }

    /** The key is the secret, and each value has it too. A neighbour shares each batch. */
    @Test
    void erasedHistoryLeavesEachFileWithinSevenDays() throws IOException {
        try (EmbeddedStore store = EmbeddedStore.open(root)) {
            TestProcess log = process(store);
            Map<String, String> configs = Map.of("retention.ms", "-1", "tidemark.key.index", "true");
            TopicPartition partition = new TopicPartition(
                    TestEnvironment.value(log.topics().create(new NewTopic("people", Optional.of(1), configs)))
                            .name(),
                    0);
            for (int repeats : List.of(1, 999, 1, 999, 1, 999)) {
                clock.advance(Duration.ofHours(25));
                log.maintain(DUE);
                List<NewRecord> records = Stream.of(SECRET, "neighbour")
                        .map(key -> new NewRecord(
                                clock.millis(),
                                Optional.of(Bytes.utf8(key)),
                                Optional.of(Bytes.utf8(key.repeat(repeats))),
                                List.of()))
                        .toList();
                TestEnvironment.value(TestEnvironment.produce(
                        log,
                        partition,
                        BatchWriter.write(records, CompressionCodec.UNCOMPRESSED, Optional.empty(), false)));
            }
            TestEnvironment.value(log.erasures().erase(partition, Bytes.utf8(SECRET), RequestDeadline.NONE));
            assertThat(filesWithSecret(root)).isNotEmpty();

            for (int hours = 0; hours < 7 * 24; hours += 6) {
                clock.advance(Duration.ofHours(6));
                assertThat(log.maintain(DUE).failed()).isEmpty();
            }

            assertThat(filesWithSecret(root)).isEmpty();
            assertThat(((FetchedBatches)
                                    TestEnvironment.fetch(log, partition, 0, 1 << 20, IsolationLevel.READ_COMMITTED))
                            .batches())
                    .extracting(batch -> batch.recordCount())
                    .containsExactly(1, 1, 1, 1, 1, 1);
        }
    }

    @Test
    void firstRunErasesTheItemsAndPackedObjectsThatAKilledProcessHasDeleted() throws IOException {
        Path first = root.resolve("first");
        Path killed = root.resolve("killed");
        Bytes kept = Bytes.utf8("k".repeat(1 << 20));
        try (EmbeddedStore store = EmbeddedStore.open(first)) {
            store.objects().putIfAbsent("gone", Bytes.utf8(SECRET));
            IntStream.range(0, 9).forEach(i -> store.objects().putIfAbsent("kept" + i, kept));
            writeAndDeleteSecrets(store.items());
            store.objects().delete(List.of("gone"));
            DirectoryContent.of(first).writeTo(killed);
        }
        assertThat(filesWithSecret(killed)).contains(ItemFiles.DATABASE, ItemFiles.WRITES, "packed/1");

        try (EmbeddedStore store = EmbeddedStore.open(killed)) {
            assertThat(process(store).maintain(DUE).failed()).isEmpty();
            assertThat(filesWithSecret(killed)).isEmpty();
        }

        try (EmbeddedStore store = EmbeddedStore.openReadOnly(killed)) {
            assertItems(store.items());
            IntStream.range(0, 9)
                    .forEach(i -> assertThat(store.objects().get("kept" + i, 0, 1 << 20))
                            .contains(kept));
        }
    }

    /** At each change, each subset of the files loses what was not synced. The empty subset is a killed process. */
    @Test
    @Exhaustive
    void crashAtAnyFileChangeLosesNothingAndTheNextProcessErases() throws IOException {
        Path directory = root.resolve("first");
        Set<DirectoryContent> crashes = new LinkedHashSet<>();
        try (EmbeddedItemStore items = open(directory)) {
            writeAndDeleteSecrets(items);
            beforeChange = _ -> crashes.addAll(crashesOf(directory));
            items.eraseDeleted();
            items.put(new ItemKey("other", "later"), text("later"), List.of());
        }
        beforeChange = _ -> {};

        assertThat(crashes).hasSizeGreaterThan(20);
        for (DirectoryContent crash : crashes) {
            assertRecoversAndErases(crash);
        }
    }

    @Test
    @Exhaustive
    void failureOfAnyFileChangeLosesNoEarlierOrLaterWrite() throws IOException {
        AtomicInteger left = new AtomicInteger();
        for (int failing = 1; left.get() <= 0; failing++) {
            Path directory = root.resolve("failing" + failing);
            expected.clear();
            try (EmbeddedItemStore items = open(directory)) {
                writeAndDeleteSecrets(items);
                left.set(failing);
                beforeChange = _ -> {
                    if (left.decrementAndGet() == 0) {
                        throw new IOException("no space left");
                    }
                };
                try {
                    items.eraseDeleted();
                } catch (StoreUnavailableException e) {
                    assertThat(e).hasMessageContaining("no space left");
                }
                beforeChange = _ -> {};
                put(items, "later", "later");
                assertThat(directory.resolve(ItemFiles.DRAFT)).doesNotExist();
                assertRecoversAndErases(DirectoryContent.of(directory));
                items.eraseDeleted();
                assertItems(items);
                assertThat(filesWithSecret(directory)).isEmpty();
            }
            assertRecoversAndErases(DirectoryContent.of(directory));
        }
    }

    @Test
    @Exhaustive
    void writesAndReadsGoOnWhileItemsAreCopied() throws IOException {
        try (EmbeddedItemStore items = open(root)) {
            fillFourSteps(items);
            AtomicInteger writes = new AtomicInteger();
            CompletableFuture<Void> erased = CompletableFuture.runAsync(
                    () -> {
                        for (int i = 0; i < 5 || (i < 500 && writes.get() < 100); i++) {
                            items.eraseDeleted();
                        }
                    },
                    task -> new Thread(task).start());
            for (int i = 0; !erased.isDone(); i = writes.incrementAndGet()) {
                put(items, "a" + i, "new");
                put(items, "x" + i, "new");
                put(items, "a" + i / 2, "replaced");
                delete(items, "a" + i / 4);
                assertItems(items);
            }
            erased.join();
        }
        try (EmbeddedItemStore items = open(root)) {
            assertItems(items);
        }
    }

    @Test
    void stopEndsTheCopyAfterOneStep() throws IOException {
        try (EmbeddedItemStore items = open(root)) {
            fillFourSteps(items);
            beforeChange = file -> {
                items.stopErasing();
                assertThat(file).hasFileName(ItemFiles.DRAFT);
                assertThat(file.toFile().length()).isLessThan(DatabaseDraft.STEP_BYTES);
            };

            items.eraseDeleted();

            beforeChange = _ -> {};
            assertThat(root.resolve(ItemFiles.DRAFT)).doesNotExist();
            assertItems(items);
        }
    }

    @AfterEach
    void closeFiles() throws IOException {
        for (WatchedFile file : opened) {
            file.close();
        }
    }

    private void assertRecoversAndErases(DirectoryContent crash) throws IOException {
        Path directory = crash.writeTo(Files.createTempDirectory(root, "crash"));
        try (EmbeddedItemStore items = open(directory)) {
            assertThat(directory.resolve(ItemFiles.DRAFT)).doesNotExist();
            assertItems(items);
            items.eraseDeleted();
            assertThat(filesWithSecret(directory)).isEmpty();
        }
    }

    private List<DirectoryContent> crashesOf(Path directory) throws IOException {
        List<DirectoryContent> crashes = new ArrayList<>(List.of(DirectoryContent.of(directory)));
        for (String name : crashes.get(0).files().keySet()) {
            Bytes durable = synced.getOrDefault(identity(directory.resolve(name)), Bytes.EMPTY);
            crashes.addAll(
                    crashes.stream().map(crash -> crash.with(name, durable)).toList());
        }
        return crashes;
    }

    private static Object identity(Path file) throws IOException {
        return Objects.requireNonNull(
                Files.readAttributes(file, BasicFileAttributes.class).fileKey());
    }

    /** Leaves secrets in the database and in the journal. */
    private void writeAndDeleteSecrets(ItemStore items) {
        put(items, "kept", "kept");
        put(items, "replaced", SECRET);
        put(items, SECRET, "in a key");
        items.eraseDeleted();
        put(items, "deleted", SECRET);
        put(items, "replaced", "new");
        delete(items, "deleted");
        delete(items, SECRET);
    }

    private void fillFourSteps(ItemStore items) {
        IntStream.range(0, 32).forEach(i -> put(items, "large" + i, "v".repeat(DatabaseDraft.STEP_BYTES / 16)));
    }

    private void put(ItemStore items, String key, String value) {
        items.put(new ItemKey("p", key), text(value), List.of());
        expected.put(new ItemKey("p", key), text(value));
    }

    private void delete(ItemStore items, String key) {
        items.delete(new ItemKey("p", key), List.of());
        expected.remove(new ItemKey("p", key));
    }

    private static Item text(String value) {
        return new Item(Map.of("text", ItemValue.of(value)));
    }

    private void assertItems(ItemStore items) {
        Map<ItemKey, Item> found = new HashMap<>();
        new ItemIterator(items, ItemRangeQuery.ascending("p", "a", "z", 1_000))
                .forEachRemaining(entry -> found.put(entry.key(), entry.item()));
        assertThat(found.keySet()).isEqualTo(expected.keySet());
        assertThat(found).isEqualTo(expected);
    }

    private static List<String> filesWithSecret(Path directory) throws IOException {
        return DirectoryContent.of(directory).files().entrySet().stream()
                .filter(file -> new String(file.getValue().toByteArray(), StandardCharsets.ISO_8859_1).contains(SECRET))
                .map(Map.Entry::getKey)
                .toList();
    }

    private TestProcess process(EmbeddedStore store) {
        ItemStore metered = new StoreUsageCounter().metered(store.items());
        return new TestProcess(
                store.objects(),
                new ItemsByCause(_ -> metered),
                new RuntimeEnvironment(clock, new Random(1), _ -> {}, Runnable::run),
                TidemarkSettings.DEFAULT.withMaintenance(MaintenanceSettings.ONLY_PROCESS));
    }

    private EmbeddedItemStore open(Path directory) throws IOException {
        FileOpener opener = path -> {
            WatchedFile file = new WatchedFile(path);
            opened.add(file);
            return file;
        };
        Files.createDirectories(directory);
        ItemFiles files = ItemFiles.read(directory, Manifest.read(directory, opener), opener, 1 << 20);
        files.startWriting(ItemFiles.FORMAT);
        return EmbeddedItemStore.in(files, () -> {});
    }

    private final class WatchedFile extends UninterruptibleFile {
        private Optional<Object> identity = Optional.empty();

        WatchedFile(Path path) throws IOException {
            super(path);
        }

        @Override
        public synchronized void write(long position, Bytes bytes) throws IOException {
            beforeChange.happen(path());
            super.write(position, bytes);
        }

        @Override
        public synchronized void setLength(long length) throws IOException {
            beforeChange.happen(path());
            super.setLength(length);
        }

        @Override
        public void sync() throws IOException {
            beforeChange.happen(path());
            create();
            if (identity.isEmpty()) {
                identity = Optional.of(identity(path()));
            }
            byte[] content = new byte[(int) length()];
            read(0, content);
            synced.put(identity.get(), Bytes.wrap(content));
        }
    }
}
