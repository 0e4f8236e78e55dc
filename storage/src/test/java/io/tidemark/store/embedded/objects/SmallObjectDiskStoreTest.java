package io.tidemark.store.embedded.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.store.ConcurrentRunner;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.embedded.files.Manifest;
import io.tidemark.store.embedded.objects.ObjectStoreDiskRecorder.Change;
import io.tidemark.store.embedded.objects.ObjectStoreDiskRecorder.ObjectDiskEvent;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SmallObjectDiskStoreTest {
    /** Four objects fill a file. */
    private static final SmallObjectDiskStore.CapacityLimits LIMITS =
            new SmallObjectDiskStore.CapacityLimits(10_000, 1_000, 4_000);

    private static final int OBJECT_BYTES = 1_000;

    @TempDir
    Path directory;

    private final ObjectStoreDiskRecorder files = new ObjectStoreDiskRecorder();
    private SmallObjectDiskStore store;

    @BeforeEach
    void open() throws IOException {
        store = files.openStore(directory, LIMITS);
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    @Test
    void deletingMostObjectsOfAFileFreesDiskSpace() throws IOException {
        put(0, 40);
        store.delete(names(0, 40).filter(name -> !name.endsWith("0")).toList());
        assertThat(diskUsage()).isLessThan(10 * OBJECT_BYTES);
        for (int i = 0; i < 40; i += 10) {
            assertContains(i);
        }
        store.delete(names(0, 40).toList());
        assertThat(diskUsage()).isZero();
    }

    @Test
    void objectStaysReadableWhileItIsMovedToAnotherFile() throws Exception {
        put(0, 1);
        AtomicBoolean stopped = new AtomicBoolean();
        List<Integer> reads = ConcurrentRunner.run(3, thread -> {
            int count = 0;
            for (int round = 0; thread == 0 && round < 100; round++) {
                // Fill the file of object 0 with three more objects, and delete them again. The file is then mostly
                // unused, so the store moves object 0 to a new file.
                put(1, 4);
                store.delete(names(1, 4).toList());
            }
            stopped.compareAndSet(false, thread == 0);
            while (count == 0 || !stopped.get()) {
                assertContains(0);
                count++;
            }
            return count;
        });
        assertThat(reads).isNotEmpty().allMatch(count -> count > 0);
        assertThat(directory.resolve("1")).doesNotExist();
    }

    @Test
    void putFailsOnFullDiskAndSucceedsWhenThereIsSpace() throws IOException {
        put(0, 1);
        for (Class<?> failing : List.of(Change.Written.class, ObjectDiskEvent.ObjectFileSynced.class)) {
            files.fault = failing::isInstance;
            assertFailsWithDiskError(() -> put(1, 2));
            assertContains(0);
            assertThat(store.get("1", 0, OBJECT_BYTES)).isEmpty();
        }
        files.fault = _ -> false;
        put(2, 3);
        reopen();
        assertContains(0);
        assertContains(2);
        assertThat(store.contains("1")).isFalse();
    }

    @Test
    void deleteOnFullDiskSucceedsAndKeepsTheOtherObjects() throws IOException {
        put(0, 4);
        files.fault = event -> event instanceof Change.Written write
                && write.bytes().size() > 1
                && !write.file().equals(Manifest.FILE_NAME);
        store.delete(names(1, 4).toList());
        files.fault = _ -> false;
        reopen();
        assertContains(0);
        assertThat(store.list("", "", 9)).hasSize(1);
    }

    /**
     * Object 0 is on disk twice: the store has copied it to a new file, but failed to empty the old file. After object
     * 0 is deleted, a restart must not load it from the old file.
     */
    @Test
    void staleCopyDoesNotRestoreDeletedObjectOnRestart() throws IOException {
        put(0, 4);
        files.fault = event -> event instanceof Change.Truncated;
        store.delete(names(1, 4).toList());
        assertContains(0);
        assertFailsWithDiskError(() -> store.delete(List.of("0")));
        assertContains(0);
        files.fault = _ -> false;
        store.delete(List.of("0"));
        reopen();
        assertThat(store.list("", "", 9)).isEmpty();
    }

    @Test
    void reopeningTheStoreDeletesFilesWithoutLiveObjects() throws IOException {
        put(0, 4);
        files.fault = event -> event instanceof Change.Truncated;
        store.delete(names(1, 4).toList());
        files.fault = _ -> false;
        assertThat(directory.resolve("1")).exists();
        reopen();
        assertThat(directory.resolve("1")).doesNotExist();
        assertContains(0);
    }

    @Test
    void damagedObjectFailsOnlyItsOwnReadsAndIsNeverCopied() throws IOException {
        put(0, 8);
        overwrite("1", 50, 1);
        store.delete(names(1, 4).toList());

        assertThatThrownBy(() -> assertContains(0))
                .isInstanceOf(CorruptBatchException.class)
                .hasMessageContaining(directory.resolve("1").toString());
        assertContains(4);
        assertThat(store.findDamage()).hasSize(1);

        store.delete(List.of("0"));
        assertThat(store.findDamage()).isEmpty();
        assertThat(directory.resolve("1")).doesNotExist();
    }

    @Test
    void objectsBehindADamagedHeaderStayReadableAndTheDamagedFileIsKept() throws IOException {
        put(0, 3);
        overwrite("1", 2, 8);
        byte[] damaged = Files.readAllBytes(directory.resolve("1"));
        put(3, 4);

        assertThat(directory.resolve("1")).hasBinaryContent(damaged);
        assertThat(store.filesWithLostObjects()).containsExactly(directory.resolve("1"));
        IntStream.range(1, 4).forEach(this::assertContains);

        store.delete(List.of("1"));
        assertContains(2);
        assertThat(directory.resolve("1.damaged")).hasSize(damaged.length);
    }

    @Test
    void intactCopyOfAnObjectWinsOverANewerDamagedCopy() throws IOException {
        put(0, 4);
        files.fault = event -> event instanceof Change.Truncated;
        store.delete(names(1, 4).toList());
        files.fault = _ -> false;

        overwrite("2", 50, 1);

        assertContains(0);
        assertThat(store.findDamage()).isEmpty();
    }

    /** Overwrites bytes of a file with zeros while the store is closed. */
    private void overwrite(String name, int position, int length) throws IOException {
        store.close();
        try (RandomAccessFile file =
                new RandomAccessFile(directory.resolve(name).toFile(), "rw")) {
            file.seek(position);
            file.write(new byte[length]);
        }
        open();
    }

    @Test
    void closedStoreRejectsCallsAndCreatesNoFile() throws IOException {
        put(0, 4);
        store.close();
        assertFailsWithDiskError(() -> put(4, 5));
        assertThatThrownBy(() -> assertContains(0)).isInstanceOf(StoreUnavailableException.class);
        assertThat(directory.resolve("2")).doesNotExist();
    }

    private void reopen() throws IOException {
        store.close();
        open();
    }

    private void put(int from, int to) {
        for (int i = from; i < to; i++) {
            store.put(Map.of(Integer.toString(i), content(i)));
        }
    }

    private static Stream<String> names(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString);
    }

    private static Bytes content(int i) {
        return Bytes.utf8(Integer.toString(i % 10).repeat(OBJECT_BYTES));
    }

    private void assertContains(int i) {
        assertThat(store.get(Integer.toString(i), 0, OBJECT_BYTES)).contains(content(i));
    }

    private static void assertFailsWithDiskError(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        StoreUnavailableException.class,
                        outage -> assertThat(outage.kind()).isEqualTo(Kind.DISK));
    }

    private long diskUsage() throws IOException {
        long bytes = 0;
        try (Stream<Path> paths = Files.list(directory)) {
            for (Path path :
                    paths.filter(file -> !file.endsWith(Manifest.FILE_NAME)).toList()) {
                bytes += Files.size(path);
            }
        }
        return bytes;
    }
}
