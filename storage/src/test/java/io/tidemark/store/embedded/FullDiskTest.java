package io.tidemark.store.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.TidemarkSettings;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.files.FileOpener;
import io.tidemark.store.embedded.files.Manifest;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import io.tidemark.store.embedded.objects.DiskObjectStore;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A directory on a disk whose free space is a capacity minus the size of the files. */
final class FullDiskTest {
    private static final long RESERVE = 64 << 20;
    private static final TopicName OLD = new TopicName("old");
    private static final TopicName KEPT = new TopicName("kept");

    @TempDir
    Path root;

    private final ManualClock clock = new ManualClock(TestEnvironment.START.toEpochMilli());
    private long capacity = Long.MAX_VALUE;
    private int rewrites;
    private Manifest manifest;
    private DiskObjectStore objects;
    private EmbeddedItemStore items;
    private TestProcess log;

    @BeforeEach
    void open() throws IOException {
        FileOpener opener = path -> {
            rewrites += path.endsWith(ItemFiles.DRAFT) ? 1 : 0;
            return new UninterruptibleFile(path) {
                @Override
                public void sync() {}

                @Override
                public synchronized void write(long position, Bytes bytes) throws IOException {
                    long growth = position + bytes.size() - length();
                    long lacking = growth <= 0 ? 0 : Math.max(0, size(root.toFile()) + growth - capacity);
                    super.write(position, bytes.slice(0, (int) Math.max(0, bytes.size() - lacking)));
                    if (lacking > 0) {
                        throw new IOException("No space left on device");
                    }
                }
            };
        };
        manifest = Manifest.read(root, opener);
        objects = DiskObjectStore.read(root, manifest, () -> capacity - size(root.toFile()));
        ItemFiles files = ItemFiles.read(root, manifest, opener, 1 << 20);
        files.startWriting(ItemFiles.FORMAT);
        objects.startWriting();
        items = EmbeddedItemStore.beside(objects, files);
        log = new TestProcess(
                objects,
                items,
                new RuntimeEnvironment(clock, new Random(1), _ -> {}, Runnable::run),
                TidemarkSettings.DEFAULT.withMaintenance(MaintenanceSettings.ONLY_PROCESS));
        Stream.of(OLD, KEPT).forEach(name -> log.topics().create(new NewTopic(name.value(), Optional.of(1), Map.of())));
        maintain(1);
    }

    @AfterEach
    void close() throws IOException {
        items.close();
        objects.close();
        manifest.close();
    }

    @Test
    void deletingATopicOfSmallWritesMakesRoom() {
        write(OLD, 100, 3_500);
        fillDisk();

        log.topics().delete(OLD);
        maintain(2);

        write(KEPT, 1, 10);
    }

    /** The live items need several steps of the copy. The packed file stays more than half in use. */
    @ParameterizedTest
    @CsvSource({"1200, 3500", "4, 200000"})
    @Exhaustive
    void deletingATopicMakesRoomBesideALargerOne(int count, int bytes) {
        write(OLD, count, bytes);
        write(KEPT, 2 * count, bytes);
        fillDisk();

        log.topics().delete(OLD);
        maintain(2);

        write(KEPT, 1, 10);
    }

    @Test
    @Exhaustive
    void rewriteNeedsRoomOnlyForTheLiveItems() {
        deleteEverySecondOf40Megabytes();
        long before = size(root.toFile());
        capacity = before + (36 << 20);

        items.eraseDeleted();

        assertThat(size(root.toFile())).isLessThan(before - (15 << 20));
    }

    @Test
    @Exhaustive
    void checkpointWhoseJournalDoesNotFitGivesItsSpaceBack() {
        deleteEverySecondOf40Megabytes();
        long before = size(root.toFile());
        capacity = before + (5 << 20);

        items.close();

        assertThat(size(root.toFile())).isEqualTo(before);
        try (EmbeddedStore reopened = EmbeddedStore.openReadOnly(root)) {
            assertThat(reopened.items().getAll(Set.of(key(0), key(1)))).containsOnlyKeys(key(1));
        }
    }

    /** Changes each page of the database, so the next checkpoint writes all live items twice. */
    private void deleteEverySecondOf40Megabytes() {
        Item item = new Item(Map.of("text", ItemValue.of("x".repeat(4_000))));
        IntStream.range(0, 10_000).forEach(i -> items.put(key(i), item, List.of()));
        items.eraseDeleted();
        IntStream.range(0, 5_000).forEach(i -> items.delete(key(2 * i), List.of()));
    }

    private static ItemKey key(int number) {
        return new ItemKey("p", Integer.toString(100_000 + number));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "in pages,            300,   3500,  300,  0",
        "in the tail,           3, 500000,    3,  0",
        "a whole segment,    1100,   3500, 1100, 30",
        "a part of a segment, 1100,  3500,  900, 30"
    })
    @Exhaustive
    void trimMakesRoom(String where, int count, int bytes, long before, int minutes) {
        write(OLD, count, bytes);
        maintain(minutes);
        items.eraseDeleted();
        fillDisk();

        log.deleteRecords(new DeleteRecordsRequest(
                OLD, List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(before)))));
        maintain(2);

        write(KEPT, 1, 10);
    }

    @Test
    void filesAreRewrittenOnceAndOnlyWhenTheDiskIsFull() {
        write(OLD, 3, 100);
        log.topics().delete(OLD);
        rewrites = 0;
        maintain(3);
        assertThat(rewrites).isZero();

        capacity = RESERVE / 2;
        maintain(5);

        assertThat(rewrites).isOne();
    }

    @Test
    void packedFileWhoseCopyDoesNotFitStaysAsItIs() {
        objects.putIfAbsent("gone", Bytes.utf8("gone"));
        objects.putIfAbsent("kept", Bytes.wrap(new byte[1 << 20]));
        objects.sync();
        objects.delete(List.of("gone"));
        long before = size(root.resolve("packed").toFile());
        capacity = size(root.toFile()) + (9 << 20) - 1_000;

        assertThatThrownBy(items::eraseDeleted).hasMessageContaining("free bytes");

        assertThat(size(root.resolve("packed").toFile())).isEqualTo(before);
    }

    private void fillDisk() {
        capacity = size(root.toFile()) + RESERVE - 100_000;
        assertThat(write(KEPT, 10)).isInstanceOf(ResultOrError.Failure.class);
    }

    private void maintain(int minutes) {
        for (int run = 0; run < 2 * minutes; run++) {
            clock.advance(Duration.ofSeconds(30));
            assertThat(log.maintain(MaintenanceRequest.due(Duration.ofMinutes(1)))
                            .failed())
                    .isEmpty();
        }
    }

    private void write(TopicName topic, int count, int bytes) {
        for (int i = 0; i < count; i++) {
            TestEnvironment.value(write(topic, bytes));
        }
    }

    private ResultOrError<?> write(TopicName topic, int bytes) {
        NewRecord record =
                new NewRecord(clock.millis(), Optional.empty(), Optional.of(Bytes.wrap(new byte[bytes])), List.of());
        return TestEnvironment.produce(
                log,
                new TopicPartition(topic, 0),
                BatchWriter.write(List.of(record), CompressionCodec.UNCOMPRESSED, Optional.empty(), false));
    }

    private static long size(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(FullDiskTest::size).sum();
    }
}
