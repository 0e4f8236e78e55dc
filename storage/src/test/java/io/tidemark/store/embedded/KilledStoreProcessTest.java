package io.tidemark.store.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.SeededTestRunner;
import java.io.BufferedReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a process at a random moment while it writes to the store. No acknowledged write may be lost. The test repeats
 * this several times with the same directory.
 */
@Exhaustive
class KilledStoreProcessTest {
    private static final long SEED = SeededTestRunner.firstSeed(7_201);
    private static final int KILLS = SeededTestRunner.size(2, 4);
    private static final int THREADS = 8;
    private static final int MAX_LINES_BEFORE_KILL = 400;
    private static final int OBJECT_BYTES = 3_000;

    @TempDir
    java.nio.file.Path directory;

    @Test
    void acknowledgedWritesSurviveWhenTheProcessIsKilled() throws Exception {
        SplittableRandom random = new SplittableRandom(SEED);
        Map<String, Long> acknowledged = new TreeMap<>();
        for (int kill = 0; kill < KILLS; kill++) {
            runUntilKilled(1 + random.nextInt(MAX_LINES_BEFORE_KILL), acknowledged);
            assertContains(acknowledged);
        }
        assertThat(acknowledged).as("threads with acknowledged appends").hasSizeGreaterThan(1);
    }

    /**
     * Starts a writer process, and kills it after {@code lines} lines of output.
     *
     * @param acknowledged receives the number of acknowledged appends per thread, parsed from lines such as
     *     {@code t3 17 ok}
     */
    private void runUntilKilled(int lines, Map<String, Long> acknowledged) throws Exception {
        Process process = ChildProcess.start(Appender.class, directory.toString());
        try (BufferedReader output = process.inputReader()) {
            int count = 0;
            String line = output.readLine();
            while (line != null) {
                String[] words = line.split(" ", -1);
                // Ignores the last line if it is incomplete, because the process was killed while it printed this line.
                if (words.length == 3 && words[2].equals("ok")) {
                    acknowledged.put(words[0], Long.parseLong(words[1]));
                }
                if (++count == lines) {
                    // Kills the process through its handle. Process.destroyForcibly would also close the output, and
                    // the last lines would be lost.
                    process.toHandle().destroyForcibly();
                }
                line = output.readLine();
            }
            assertThat(count).as("lines before the process ended").isGreaterThanOrEqualTo(lines);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private void assertContains(Map<String, Long> acknowledged) {
        try (EmbeddedStore store = EmbeddedStore.open(directory)) {
            acknowledged.forEach((thread, count) -> {
                Item item = store.items().get(key(thread)).orElseThrow();
                long stored = number(item);
                assertThat(stored).as("seed %s, thread %s", SEED, thread).isGreaterThanOrEqualTo(count);
                ItemValue.Sequence names =
                        (ItemValue.Sequence) item.attribute("names").orElseThrow();
                // Each writer thread stores the names of its newest objects in a list, normally at most KEPT_NAMES. It
                // first adds a name, and then removes the oldest one. The test may kill the process between these two
                // steps. So allow one extra name for each kill.
                assertThat(names.values())
                        .hasSizeBetween((int) Math.min(stored, Appender.KEPT_NAMES), Appender.KEPT_NAMES + KILLS);
                for (ItemValue name : names.values()) {
                    String object = ((ItemValue.Blob) name).value().utf8();
                    assertThat(store.objects().get(object, 0, OBJECT_BYTES * 2))
                            .as(object)
                            .contains(content(object));
                }
            });
        }
    }

    private static ItemKey key(String thread) {
        return new ItemKey("appender", thread);
    }

    private static long number(Item item) {
        return ((ItemValue.Number) item.attribute("count").orElseThrow()).value();
    }

    private static Bytes content(String name) {
        byte[] bytes = new byte[OBJECT_BYTES];
        new SplittableRandom(name.hashCode()).nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    /**
     * Program that writes to the store on several threads until it is killed. Each append stores an object, and then
     * adds the name of the object to a list in an item.
     */
    static final class Appender {
        static final int KEPT_NAMES = 40;

        public static void main(String[] args) {
            EmbeddedStore store = EmbeddedStore.open(java.nio.file.Path.of(args[0]));
            List<Thread> threads = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                String name = "t" + i;
                threads.add(new Thread(() -> append(store, name)));
            }
            threads.forEach(Thread::start);
        }

        private static void append(EmbeddedStore store, String thread) {
            Item empty = new Item(Map.of("count", ItemValue.of(0), "names", ItemValue.Sequence.EMPTY));
            long count = store.items()
                    .get(key(thread))
                    .map(KilledStoreProcessTest::number)
                    .orElse(0L);
            if (count == 0) {
                store.items().put(key(thread), empty, List.of());
            }
            while (true) {
                count++;
                String object = "data/" + thread + "/" + count;
                // Does nothing if the object already exists. The previous process may have stored it just before it was
                // killed.
                store.objects().putIfAbsent(object, content(object));
                ItemUpdate.Builder update = ItemUpdate.builder().add(AttributePath.of("count"), 1);
                store.items()
                        .update(
                                key(thread),
                                update.append(AttributePath.of("names"), List.of(Bytes.utf8(object)))
                                        .build());
                if (count > KEPT_NAMES) {
                    store.items()
                            .update(
                                    key(thread),
                                    ItemUpdate.builder()
                                            .removeFirst(AttributePath.of("names"), 1)
                                            .build());
                }
                System.out.println(thread + " " + count + " ok");
            }
        }
    }
}
