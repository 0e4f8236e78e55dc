package io.tidemark.store.embedded.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoredObject;
import io.tidemark.store.embedded.objects.ObjectStoreDiskRecorder.Change;
import io.tidemark.store.embedded.objects.ObjectStoreDiskRecorder.Contents;
import io.tidemark.store.embedded.objects.ObjectStoreDiskRecorder.ObjectDiskEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates a crash after each file change. After recovery, all acknowledged objects must exist, and deleted objects
 * must stay deleted.
 */
@Exhaustive
class PackedObjectsCrashTest {
    private static final long SEED = SeededTestRunner.firstSeed(20_261_222);
    private static final int CALLS = 120;
    private static final int MAX_OBJECT_BYTES = 1_500;

    /** Limits that allow only a few objects per file, so that the store often creates, copies and removes files. */
    private static final SmallObjectDiskStore.CapacityLimits SMALL_FILES =
            new SmallObjectDiskStore.CapacityLimits(CALLS, CALLS, 5_000);

    @TempDir
    Path directory;

    private final SplittableRandom random = new SplittableRandom(SEED);

    /** The expected content of the store after each put or delete. */
    private final List<Map<String, Bytes>> states = new ArrayList<>(List.of(Map.of()));

    /**
     * For each put or delete, the content that the store has if this call succeeds. Even a failed put may have reached
     * the disk, so its object may exist after a crash.
     */
    private final List<Map<String, Bytes>> attempts = new ArrayList<>();

    @Test
    void acknowledgedWritesSurviveACrashAtAnyPoint() throws IOException {
        Contents contents = new Contents();
        int acknowledged = 0;
        for (ObjectDiskEvent event : record()) {
            if (event instanceof ObjectDiskEvent.OperationAcknowledged) {
                acknowledged++;
            } else if (event instanceof Change change) {
                contents.apply(change);
            }
            assertContains(contents, acknowledged);
        }
        assertThat(acknowledged).isEqualTo(CALLS);
        assertThat(contents.byFile).as("files").hasSizeGreaterThan(10);
    }

    /** After a power loss, any sectors that were written since the last sync of a file can be missing. */
    @Test
    void acknowledgedWritesSurviveAPowerLossAtAnyPoint() throws IOException {
        Contents synced = new Contents();
        List<Change> unsynced = new ArrayList<>();
        int acknowledged = 0;
        for (ObjectDiskEvent event : record()) {
            if (event instanceof ObjectDiskEvent.OperationAcknowledged) {
                acknowledged++;
            } else if (event instanceof ObjectDiskEvent.ObjectFileSynced sync) {
                unsynced.stream()
                        .filter(change -> change.file().equals(sync.file()))
                        .forEach(synced::apply);
                unsynced.removeIf(change -> change.file().equals(sync.file()));
            } else if (event instanceof Change change) {
                unsynced.add(change);
            }
            Contents left = synced.copy();
            for (var change : unsynced) {
                for (var sector : ObjectStoreDiskRecorder.sectors(change)) {
                    if (random.nextBoolean()) {
                        left.apply(sector);
                    }
                }
            }
            assertContains(left, acknowledged);
        }
        assertThat(acknowledged).isEqualTo(CALLS);
    }

    private List<ObjectDiskEvent> record() throws IOException {
        ObjectStoreDiskRecorder files = new ObjectStoreDiskRecorder();
        try (SmallObjectDiskStore store = files.openStore(directory.resolve("recorded"), SMALL_FILES)) {
            for (int call = 0; call < CALLS; call++) {
                Map<String, Bytes> state = new HashMap<>(states.get(call));
                if (random.nextInt(3) > 0) {
                    byte[] content = new byte[random.nextInt(MAX_OBJECT_BYTES)];
                    random.nextBytes(content);
                    state.put("o" + call, Bytes.wrap(content));
                    boolean isStored = put(store, "o" + call, Bytes.wrap(content), files);
                    attempts.add(state);
                    if (!isStored) {
                        state = states.get(call);
                    }
                } else {
                    List<String> deleted = new ArrayList<>();
                    for (String key : state.keySet()) {
                        if (random.nextInt(4) == 0) {
                            deleted.add(key);
                        }
                    }
                    deleted.forEach(state::remove);
                    store.delete(deleted);
                    attempts.add(state);
                }
                states.add(state);
                files.events.add(new ObjectDiskEvent.OperationAcknowledged());
            }
        }
        return files.events;
    }

    /**
     * Stores an object, and returns whether that succeeded. In a minority of the puts, a randomly chosen file operation
     * fails on purpose.
     */
    private boolean put(SmallObjectDiskStore store, String key, Bytes content, ObjectStoreDiskRecorder files) {
        int failing = random.nextInt(12);
        AtomicInteger count = new AtomicInteger();
        files.fault = _ -> count.getAndIncrement() == failing;
        try {
            store.put(Map.of(key, content));
            return true;
        } catch (StoreUnavailableException _) {
            return false;
        } finally {
            files.fault = _ -> false;
        }
    }

    /**
     * Asserts that all acknowledged puts and deletes survived the crash. Interrupted or failed operations may have
     * either outcome.
     */
    private void assertContains(Contents contents, int acknowledged) throws IOException {
        Map<String, Bytes> before = states.get(acknowledged);
        Map<String, Bytes> after = states.get(Math.min(acknowledged + 1, CALLS));
        Path crashed = restore(contents);
        Map<String, Bytes> found = reopen(crashed, List.of());
        Map<String, Bytes> possible = new HashMap<>(before);
        possible.putAll(attempts.get(Math.min(acknowledged, CALLS - 1)));
        // The object of a failed put can stay on the disk until a later call succeeds.
        for (int call = acknowledged - 1; call >= 0 && !attempts.get(call).equals(states.get(call + 1)); call--) {
            possible.putAll(attempts.get(call));
        }
        Map<String, Bytes> certain = new HashMap<>(before);
        certain.keySet().retainAll(after.keySet());
        assertThat(possible).as("seed %s, call %s", SEED, acknowledged).containsAllEntriesOf(found);
        assertThat(found).as("seed %s, call %s", SEED, acknowledged).containsAllEntriesOf(certain);

        // a deleted object must not come back, even if the crash left two copies of it
        assertThat(reopen(crashed, List.copyOf(found.keySet()))).isEmpty();
        assertThat(reopen(crashed, List.of())).isEmpty();
    }

    private Path restore(Contents contents) throws IOException {
        Path crashed = Files.createDirectories(directory.resolve("crashed"));
        try (Stream<Path> old = Files.list(crashed)) {
            for (Path file : old.toList()) {
                Files.delete(file);
            }
        }
        for (Map.Entry<String, byte[]> file : contents.byFile.entrySet()) {
            // An empty file was just created, or was emptied to be deleted. After a real crash, such a file may or may
            // not exist. To test both cases, restore it only half of the time.
            if (file.getValue().length > 0 || random.nextBoolean()) {
                Files.write(crashed.resolve(file.getKey()), file.getValue());
            }
        }
        return crashed;
    }

    /** Opens a store, deletes some objects, and returns all others. */
    private static Map<String, Bytes> reopen(Path crashed, List<String> deleted) throws IOException {
        Map<String, Bytes> found = new HashMap<>();
        try (SmallObjectDiskStore store = new ObjectStoreDiskRecorder().openStore(crashed, SMALL_FILES)) {
            assertThat(store.findDamage()).as("a crash is no damage").isEmpty();
            store.delete(deleted);
            for (StoredObject object : store.list("", "", CALLS)) {
                found.put(
                        object.key(),
                        store.get(object.key(), 0, MAX_OBJECT_BYTES).orElseThrow());
            }
        }
        return found;
    }
}
