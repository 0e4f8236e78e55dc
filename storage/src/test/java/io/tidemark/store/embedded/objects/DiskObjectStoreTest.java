package io.tidemark.store.embedded.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.store.ConcurrentRunner;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectStoreContract;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.StoredObject;
import io.tidemark.store.embedded.files.Manifest;
import io.tidemark.store.embedded.objects.ObjectStoreDiskRecorder.ObjectDiskEvent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskObjectStoreTest extends ObjectStoreContract {
    private static final Bytes LARGE = Bytes.wrap(new byte[DiskObjectStore.MAX_PACKED_BYTES + 1]);

    @TempDir
    Path directory;

    private final ObjectStoreDiskRecorder diskFiles = new ObjectStoreDiskRecorder();
    private DiskObjectStore store;

    @BeforeEach
    void open() throws IOException {
        store = open(directory, SmallObjectDiskStore.CapacityLimits.DEFAULT, Long.MAX_VALUE);
    }

    private DiskObjectStore open(Path path, SmallObjectDiskStore.CapacityLimits limits, long freeBytes)
            throws IOException {
        DiskObjectStore opened =
                DiskObjectStore.read(path, Manifest.read(path, diskFiles), diskFiles, limits, () -> freeBytes);
        opened.startWriting();
        return opened;
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    @Override
    protected ObjectStore objects() {
        return store;
    }

    @Override
    protected void sync() {
        store.sync();
    }

    @Test
    void interruptedReadDoesNotBreakLaterReads() {
        ByteBuffer buffer = ByteBuffer.allocateDirect(1);
        store.putIfAbsent("a", Bytes.utf8("1"));
        store.sync();
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> store.readInto("a", 0, buffer)).isInstanceOf(StoreUnavailableException.class);
        assertThat(Thread.interrupted()).isTrue();

        assertThat(store.readInto("a", 0, buffer)).isTrue();
        assertThat(Bytes.copyOf(buffer.flip()).utf8()).isEqualTo("1");
    }

    @Test
    void onlyLargeObjectHasItsOwnFile() {
        store.putIfAbsent("a/small", Bytes.wrap(new byte[DiskObjectStore.MAX_PACKED_BYTES]));
        store.putIfAbsent("a/large", LARGE);
        assertThat(directory.resolve("objects/a/large")).hasSize(LARGE.size());
        assertThat(directory.resolve("objects/a/small")).doesNotExist();
    }

    @Test
    void smallObjectGetsItsOwnFileIfSharedFilesAreFull() throws IOException {
        SmallObjectDiskStore.CapacityLimits limits = new SmallObjectDiskStore.CapacityLimits(1, 9, 9);
        try (DiskObjectStore full = open(directory.resolve("full"), limits, Long.MAX_VALUE)) {
            full.putIfAbsent("a", Bytes.utf8("1"));
            full.sync();
            full.putIfAbsent("b", Bytes.utf8("2"));
            assertThat(full.putIfAbsent("a", Bytes.utf8("3"))).isFalse();
            assertThat(directory.resolve("full/objects/b")).hasContent("2");
            assertThat(full.list("", "", 9)).containsExactly(new StoredObject("a", 1), new StoredObject("b", 1));
        }
    }

    @Test
    void severalSmallObjectsShareOneDiskSync() {
        long before = syncs();
        for (int i = 0; i < 100; i++) {
            store.putIfAbsent("o" + i, Bytes.utf8("x"));
        }
        store.sync();
        store.sync();
        assertThat(syncs() - before).isEqualTo(1);
    }

    @Test
    void objectsAreSyncedWhenTheDiskHasSpaceAgain() throws IOException {
        store.putIfAbsent("first", Bytes.utf8("1"));
        diskFiles.fault = _ -> true;
        assertThatThrownBy(store::sync).isInstanceOf(StoreUnavailableException.class);
        store.putIfAbsent("second", Bytes.utf8("2"));
        assertThatThrownBy(store::sync).isInstanceOf(StoreUnavailableException.class);
        assertThat(store.get("first", 0, 9)).contains(Bytes.utf8("1"));
        assertThat(store.list("", "", 9)).hasSize(2);

        diskFiles.fault = _ -> false;
        store.sync();
        store.close();
        open();
        assertThat(store.get("first", 0, 9)).contains(Bytes.utf8("1"));
        assertThat(store.get("second", 0, 9)).contains(Bytes.utf8("2"));
    }

    @Test
    void putFailsIfTooManyBytesAreWaitingToBeWrittenToDisk() {
        diskFiles.fault = _ -> true;
        Bytes content = Bytes.wrap(new byte[DiskObjectStore.MAX_PACKED_BYTES]);
        int fitting = DiskObjectStore.MAX_NEW_BYTES / content.size();
        for (int i = 0; i < fitting; i++) {
            assertThat(store.putIfAbsent("o" + i, content)).isTrue();
        }
        assertThatThrownBy(() -> store.putIfAbsent("next", content)).isInstanceOf(StoreUnavailableException.class);
        assertThat(store.get("next", 0, 9)).isEmpty();

        store.delete(List.of("o0"));
        assertThat(store.putIfAbsent("next", content)).isTrue();
    }

    @Test
    void segmentStopsBeforeItTakesTheLastFreeBytes() throws IOException {
        try (DiskObjectStore full =
                        open(directory.resolve("full"), SmallObjectDiskStore.CapacityLimits.DEFAULT, 8 << 20);
                ObjectWriter writer = full.write("segment")) {
            writer.append(Bytes.wrap(new byte[600_000]));
            assertThatThrownBy(() -> writer.append(Bytes.wrap(new byte[600_000])))
                    .hasMessageContaining("free bytes");
        }
    }

    @Test
    void checkFreeSpaceThrowsIfTheDiskIsAlmostFull() throws IOException {
        SmallObjectDiskStore.CapacityLimits limits = SmallObjectDiskStore.CapacityLimits.DEFAULT;
        try (DiskObjectStore full = open(directory.resolve("full"), limits, DiskObjectStore.RESERVED_BYTES - 1)) {
            assertThatThrownBy(full::checkFreeSpace)
                    .isInstanceOfSatisfying(
                            StoreUnavailableException.class,
                            outage -> assertThat(outage.kind()).isEqualTo(Kind.DISK))
                    .hasMessageContaining(directory.toString());
        }
    }

    @Test
    void objectIsReadableDuringDiskSync() throws Exception {
        ConcurrentRunner.run(3, thread -> {
            for (int i = 0; i < 2_000; i++) {
                String key = thread + "/" + i;
                store.putIfAbsent(key, Bytes.utf8(key));
                assertThat(store.get(key, 0, 99)).contains(Bytes.utf8(key));
                assertThat(store.putIfAbsent(key, Bytes.EMPTY)).isFalse();
                if (i % 3 == thread) {
                    store.sync();
                }
            }
            return thread;
        });
    }

    @Test
    void smallObjectsWrittenByAnOlderReleaseRemainUsable() throws IOException {
        FilePerObjectStore earlier = new FilePerObjectStore(directory.resolve("objects"), directory.resolve("side"));
        earlier.putIfAbsent("data/1", Bytes.utf8("old"));
        store.putIfAbsent("data/0", Bytes.utf8("a"));
        store.putIfAbsent("data/2", Bytes.utf8("b"));

        assertThat(store.putIfAbsent("data/1", Bytes.utf8("new"))).isFalse();
        assertThat(store.get("data/1", 0, 9)).contains(Bytes.utf8("old"));
        assertThat(store.list("data/", "", 2))
                .containsExactly(new StoredObject("data/0", 1), new StoredObject("data/1", 3));
        store.delete(List.of("data/0", "data/1"));
        assertThat(store.list("", "", 9)).containsExactly(new StoredObject("data/2", 1));
    }

    @Test
    void onlyOneConcurrentPutToAKeySucceedsRegardlessOfSize() throws Exception {
        for (int round = 0; round < 20; round++) {
            String key = "race/" + round;
            List<Boolean> created = ConcurrentRunner.run(6, thread -> switch (thread % 3) {
                case 0 -> store.putIfAbsent(key, Bytes.utf8("small"));
                case 1 -> store.putIfAbsent(key, LARGE);
                default -> writeInParts(key);
            });
            assertThat(created).containsOnlyOnce(true);
            assertThat(store.list(key, "", 9)).hasSize(1);
            store.delete(List.of(key));
        }
    }

    private long syncs() {
        return diskFiles.events.stream()
                .filter(ObjectDiskEvent.ObjectFileSynced.class::isInstance)
                .count();
    }

    private boolean writeInParts(String key) {
        try (ObjectWriter writer = store.write(key)) {
            writer.append(Bytes.utf8("part"));
            return writer.commitIfAbsent();
        }
    }
}
