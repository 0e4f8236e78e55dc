package io.tidemark.store.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.embedded.ItemStoreDiskRecorder.ItemDiskEvent;
import io.tidemark.store.embedded.ItemStoreDiskRecorder.StoreFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the item store reports errors on a full or broken disk, and loses no acknowledged write. */
@ResourceLock(ItemStoreDiskRecorder.LOCK)
class FailingDiskTest {
    private static final ItemKey KEY = new ItemKey("p", "s");
    private static final ItemKey OTHER = new ItemKey("p", "other");
    private static final Item FIRST = new Item(Map.of("n", ItemValue.of(1)));
    private static final Item SECOND = new Item(Map.of("n", ItemValue.of(2)));

    @TempDir
    Path directory;

    private EmbeddedItemStore store;

    @BeforeEach
    void open() throws IOException {
        store = ItemStoreDiskRecorder.openStore(directory);
        store.put(KEY, FIRST, List.of());
    }

    @Test
    void writesFailOnFullDiskAndSucceedAgainWhenThereIsSpace() {
        ItemStoreDiskRecorder.fail(event -> event instanceof ItemDiskEvent.Changed);
        for (int i = 0; i < 100; i++) {
            assertFails(Effect.NONE, Kind.DISK, () -> store.put(KEY, SECOND, List.of()));
            assertThat(store.get(KEY)).contains(FIRST);
        }
        ItemStoreDiskRecorder.fail(_ -> false);
        store.put(OTHER, SECOND, List.of());
        assertContainsAfterReopening(FIRST, Optional.of(SECOND));
    }

    @Test
    void itemPutFailsIfFsyncOfTheObjectStoreFails() throws IOException {
        store.close();
        AtomicBoolean isFull = new AtomicBoolean(true);
        store = ItemStoreDiskRecorder.openStore(directory, () -> {
            if (isFull.get()) {
                throw new StoreUnavailableException(Effect.NONE, Kind.DISK, "items.mv: no space left");
            }
        });
        int eventsBefore = ItemStoreDiskRecorder.events().size();
        assertFails(Effect.NONE, Kind.DISK, () -> store.put(KEY, SECOND, List.of()));
        assertThat(ItemStoreDiskRecorder.events())
                .as("the journal is unchanged")
                .hasSize(eventsBefore);
        assertThat(store.get(KEY)).contains(FIRST);
        isFull.set(false);
        store.put(KEY, SECOND, List.of());
        assertContainsAfterReopening(SECOND, Optional.empty());
    }

    @Test
    void itemStaysUnchangedIfFsyncFails() {
        ItemStoreDiskRecorder.fail(event -> event.equals(new ItemDiskEvent.ItemFileSynced(StoreFile.WRITES)));
        assertFails(Effect.UNKNOWN, Kind.DISK, () -> store.put(KEY, SECOND, List.of()));
        assertThat(store.get(KEY)).contains(FIRST);
        ItemStoreDiskRecorder.fail(_ -> false);
        store.put(OTHER, SECOND, List.of());
        assertContainsAfterReopening(FIRST, Optional.of(SECOND));
    }

    @Test
    void acknowledgedWritesAreKeptIfTheStoreIsClosedOnAFullDisk() {
        ItemStoreDiskRecorder.fail(_ -> true);
        assertFails(Effect.NONE, Kind.DISK, () -> store.put(OTHER, SECOND, List.of()));
        assertContainsAfterReopening(FIRST, Optional.empty());
    }

    /**
     * Simulates a disk failure during a checkpoint, when the store copies changes from its write-ahead log to the
     * database file. No acknowledged write may be lost.
     */
    @ParameterizedTest
    @CsvSource({
        "DATABASE,true",
        "DATABASE,false",
        "DATABASE_JOURNAL,true",
        "DATABASE_JOURNAL,false",
        "MANIFEST,true",
        "MANIFEST,false"
    })
    @Exhaustive
    void storeRejectsWritesUntilCheckpointSucceeds(StoreFile file, boolean sync) {
        Predicate<ItemDiskEvent> fault = event -> sync
                ? event.equals(new ItemDiskEvent.ItemFileSynced(file))
                : event instanceof ItemDiskEvent.Changed changed && changed.file() == file;
        ItemStoreDiskRecorder.fail(fault);
        int written = writeUntilFailure();
        for (int i = 0; i < 10; i++) {
            assertFails(Effect.NONE, Kind.DISK, () -> store.put(OTHER, SECOND, List.of()));
            assertThat(store.get(KEY)).contains(numbered(written));
        }
        ItemStoreDiskRecorder.fail(_ -> false);
        store.put(OTHER, SECOND, List.of());
        assertContainsAfterReopening(numbered(written), Optional.of(SECOND));
    }

    @Test
    void killedStoreOpensOnADiskThatTakesNoWriteAndWritesOnceItDoes() throws IOException {
        restartAfterKill(event -> event instanceof ItemDiskEvent.Changed);

        assertThat(store.get(KEY)).contains(FIRST);
        assertFails(Effect.NONE, Kind.DISK, () -> store.put(KEY, SECOND, List.of()));

        ItemStoreDiskRecorder.fail(_ -> false);
        store.put(OTHER, SECOND, List.of());
        restartAfterKill(_ -> false);
        assertContainsAfterReopening(FIRST, Optional.of(SECOND));
    }

    @Test
    void killedStoreDeletesOnAFullDisk() throws IOException {
        store.put(OTHER, SECOND, List.of());
        restartAfterKill(this::needsSpace);

        store.delete(OTHER, List.of());

        restartAfterKill(this::needsSpace);
        assertContainsAfterReopening(FIRST, Optional.empty());
    }

    @Test
    void closedStoreDeletesOnAFullDisk() throws IOException {
        store.put(OTHER, SECOND, List.of());
        store.close();
        store = ItemStoreDiskRecorder.openStore(directory, () -> {}, this::needsSpace);

        store.delete(OTHER, List.of());

        assertContainsAfterReopening(FIRST, Optional.empty());
    }

    @Test
    void writesGoOnInTheReserveAfterACheckpointHasFailed() throws IOException {
        AtomicInteger checkpoints = new AtomicInteger();
        ItemStoreDiskRecorder.fail(event -> event instanceof ItemDiskEvent.Changed changed
                && changed.file() == StoreFile.DATABASE_JOURNAL
                && checkpoints.incrementAndGet() > 0);
        int written = 0;
        while (checkpoints.get() == 0) {
            store.put(KEY, numbered(++written), List.of());
        }

        store.put(OTHER, SECOND, List.of());

        assertThat(checkpoints).hasValue(1);
        restartAfterKill(this::needsSpace);
        assertContainsAfterReopening(numbered(written), Optional.of(SECOND));
    }

    /** Returns whether the event makes a file longer. A full disk still overwrites what a file has. */
    private boolean needsSpace(ItemDiskEvent event) {
        return event instanceof ItemDiskEvent.Changed changed
                && changed.change().lengthAfter(0)
                        > changed.file().in(directory).toFile().length();
    }

    private void restartAfterKill(Predicate<ItemDiskEvent> fault) throws IOException {
        DirectoryContent killed = DirectoryContent.of(directory);
        store.close();
        store = ItemStoreDiskRecorder.openStore(killed.writeTo(directory), () -> {}, fault);
    }

    /** Writes the numbers 1, 2, 3, … until a write fails. Returns the last acknowledged number. */
    private int writeUntilFailure() {
        for (int n = 1; n < 10_000; n++) {
            try {
                store.put(KEY, numbered(n), List.of());
            } catch (StoreUnavailableException e) {
                assertThat(e.effect()).isEqualTo(Effect.NONE);
                return n - 1;
            }
        }
        throw new AssertionError("the store never made a checkpoint");
    }

    private static Item numbered(int n) {
        return new Item(Map.of("n", ItemValue.of(n)));
    }

    private void assertContainsAfterReopening(Item atKey, Optional<Item> atOther) {
        store.close();
        try (EmbeddedStore reopened = EmbeddedStore.open(directory)) {
            assertThat(reopened.items().get(KEY)).contains(atKey);
            assertThat(reopened.items().get(OTHER)).isEqualTo(atOther);
        }
    }

    private static void assertFails(Effect effect, Kind kind, ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOfSatisfying(StoreUnavailableException.class, outage -> {
            assertThat(outage.effect()).isEqualTo(effect);
            assertThat(outage.kind()).isEqualTo(kind);
            if (kind == Kind.DISK) {
                assertThat(outage).hasMessageContaining("items.mv").hasMessageContaining("no space left");
            }
        });
    }
}
