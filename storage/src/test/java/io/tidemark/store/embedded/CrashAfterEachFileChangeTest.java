package io.tidemark.store.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.embedded.ItemStoreDiskRecorder.ItemDiskEvent;
import io.tidemark.store.embedded.ItemStoreDiskRecorder.StoreFile;
import io.tidemark.store.embedded.files.Manifest;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Checks that a crash never loses an acknowledged write. First records every file change that a store makes. Then
 * reopens the store with the files as they were after each change.
 */
@ResourceLock(ItemStoreDiskRecorder.LOCK)
@Exhaustive
class CrashAfterEachFileChangeTest {
    private static final int UPDATES = 180;
    private static final int KEYS = 9;
    private static final int MAX_FILLING_BYTES = 2_000;
    private static final long SEED = SeededTestRunner.firstSeed(20_261_130);
    private static final int SECTOR = 512;

    @TempDir
    Path directory;

    private final List<Map<String, Item>> states = new ArrayList<>();

    @Test
    void acknowledgedWritesSurviveCrashAfterAnyFileChange() throws IOException {
        List<ItemDiskEvent> events = record();
        Disk disk = new Disk();
        int acknowledged = 0;
        for (int i = 0; i < events.size(); i++) {
            if (events.get(i) instanceof ItemDiskEvent.UpdateAcknowledged ack) {
                acknowledged = ack.update();
            } else if (events.get(i) instanceof ItemDiskEvent.Changed changed) {
                disk.change(changed);
                assertContainsAcknowledged(disk, acknowledged, "crash after event " + i);
            }
        }
    }

    @Test
    void acknowledgedWritesSurvivePowerLossAfterAnyFileChange() throws IOException {
        List<ItemDiskEvent> events = record();
        SplittableRandom random = new SplittableRandom(SEED);
        Disk synced = new Disk();
        List<ItemDiskEvent.Changed> unsynced = new ArrayList<>();
        int acknowledged = 0;
        for (int i = 0; i < events.size(); i++) {
            if (events.get(i) instanceof ItemDiskEvent.UpdateAcknowledged ack) {
                acknowledged = ack.update();
            } else if (events.get(i) instanceof ItemDiskEvent.ItemFileSynced sync) {
                unsynced.stream()
                        .filter(changed -> changed.file() == sync.file())
                        .forEach(synced::change);
                unsynced.removeIf(changed -> changed.file() == sync.file());
            } else if (events.get(i) instanceof ItemDiskEvent.Changed changed) {
                unsynced.add(changed);
                assertContainsAcknowledged(
                        synced.afterPowerLoss(unsynced, random), acknowledged, "power loss after event " + i);
            }
        }
    }

    /**
     * Puts random items into a store, and returns the recorded file changes and acknowledgements. After each put, adds
     * the expected store contents to {@link #states}.
     */
    private List<ItemDiskEvent> record() throws IOException {
        SplittableRandom random = new SplittableRandom(SEED);
        states.add(Map.of());
        EmbeddedItemStore store = ItemStoreDiskRecorder.openStore(directory);
        for (int n = 1; n <= UPDATES; n++) {
            byte[] filling = new byte[random.nextInt(MAX_FILLING_BYTES)];
            random.nextBytes(filling);
            String sort = "k" + random.nextInt(KEYS);
            Item item = new Item(Map.of("n", ItemValue.of(n), "filling", ItemValue.of(Bytes.wrap(filling))));
            store.put(new ItemKey("p", sort), item, List.of());
            ItemStoreDiskRecorder.acknowledge(n);
            Map<String, Item> state = new HashMap<>(states.get(n - 1));
            state.put(sort, item);
            states.add(state);
        }
        store.close();
        return ItemStoreDiskRecorder.events();
    }

    /**
     * Opens a store on the files that a crash has left, and checks that it contains all acknowledged writes. It may
     * also contain the next write, which was not acknowledged yet.
     *
     * @param acknowledged how many writes were acknowledged before the crash
     */
    private void assertContainsAcknowledged(Disk disk, int acknowledged, String when) throws IOException {
        Path crashed = Files.createDirectories(directory.resolve("crashed"));
        for (StoreFile file : StoreFile.values()) {
            Files.write(file.in(crashed), disk.contents.getOrDefault(file, new byte[0]));
        }
        Map<String, Item> found = new HashMap<>();
        try (Manifest manifest = Manifest.read(crashed, UnsyncedFile::new);
                EmbeddedItemStore store = recover(crashed, manifest)) {
            store.query(ItemRangeQuery.ascending("p", "k", "l", KEYS + 1))
                    .entries()
                    .forEach(entry -> found.put(entry.key().sortKey(), entry.item()));
        }
        assertThat(found)
                .as("seed %s, %s, %s acknowledged", SEED, when, acknowledged)
                .isIn(states.subList(acknowledged, Math.min(acknowledged + 2, states.size())));
    }

    private static EmbeddedItemStore recover(Path crashed, Manifest manifest) throws IOException {
        ItemFiles files = ItemFiles.read(crashed, manifest, UnsyncedFile::new, Journal.MAX_BYTES);
        files.startWriting(ItemFiles.FORMAT);
        return EmbeddedItemStore.in(files, () -> {});
    }

    /** Saves the time of real syncs, which the recovered files do not need. */
    private static final class UnsyncedFile extends UninterruptibleFile {
        private UnsyncedFile(Path path) throws IOException {
            super(path);
        }

        @Override
        public void sync() {}
    }

    /** Contents of the files of the store. */
    private static final class Disk {
        private final Map<StoreFile, byte[]> contents = new EnumMap<>(StoreFile.class);

        private void change(ItemDiskEvent.Changed changed) {
            byte[] before = contents.getOrDefault(changed.file(), new byte[0]);
            contents.put(changed.file(), changed(before, changed.change()));
        }

        /** Returns the files after a simulated power loss, which drops random sectors of the unsynced changes. */
        private Disk afterPowerLoss(List<ItemDiskEvent.Changed> unsynced, SplittableRandom random) {
            Disk disk = new Disk();
            disk.contents.putAll(contents);
            for (ItemDiskEvent.Changed changed : unsynced) {
                for (JournaledFileChange sector : sectors(changed.change())) {
                    if (random.nextBoolean()) {
                        disk.change(new ItemDiskEvent.Changed(changed.file(), sector));
                    }
                }
            }
            return disk;
        }

        private static List<JournaledFileChange> sectors(JournaledFileChange change) {
            if (!(change instanceof JournaledFileChange.WriteBytes write)) {
                return List.of(change);
            }
            List<JournaledFileChange> sectors = new ArrayList<>();
            for (int from = 0; from < write.bytes().size(); from += SECTOR) {
                int size = Math.min(SECTOR, write.bytes().size() - from);
                sectors.add(new JournaledFileChange.WriteBytes(
                        write.position() + from, write.bytes().slice(from, size)));
            }
            return sectors;
        }

        private static byte[] changed(byte[] before, JournaledFileChange change) {
            byte[] after = Arrays.copyOf(before, (int) change.lengthAfter(before.length));
            if (change instanceof JournaledFileChange.WriteBytes write) {
                write.overlay(0, after);
            }
            return after;
        }
    }
}
