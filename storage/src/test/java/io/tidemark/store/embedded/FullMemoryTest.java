package io.tidemark.store.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.io.BufferedReader;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a process with in-memory stores rejects writes, and does not crash, when its memory is full. */
@Exhaustive
class FullMemoryTest {
    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @ValueSource(strings = {"items", "5000", "700000", "parts"})
    void writesAreRejectedWhenMemoryIsFullAndSucceedAfterADeletion(String content) throws Exception {
        Process process = ChildProcess.start(Filler.class, content);
        try (BufferedReader output = process.inputReader()) {
            assertThat(output.readLine()).isEqualTo("rejected, deleted, written");
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** Program that fills the in-memory store, deletes one item or object, and then writes again. */
    static final class Filler {
        private static final EmbeddedStore STORE = EmbeddedStore.inMemory();

        public static void main(String[] args) {
            if (args[0].equals("items")) {
                fill(4_000, Filler::putItem, i -> STORE.items().delete(key(i), List.of()));
            } else if (args[0].equals("parts")) {
                fill(3_000_000, Filler::writeParts, i -> STORE.objects().delete(List.of("o" + i)));
            } else {
                int size = Integer.parseInt(args[0]);
                fill(
                        size,
                        i -> STORE.objects().putIfAbsent("o" + i, Bytes.wrap(new byte[size])),
                        i -> STORE.objects().delete(List.of("o" + i)));
            }
        }

        private static void fill(long size, IntConsumer write, IntConsumer delete) {
            int written = 0;
            try {
                while (true) {
                    write.accept(written);
                    written++;
                }
            } catch (StoreUnavailableException e) {
                boolean isFull = e.kind() == Kind.MEMORY
                        && written * size > Runtime.getRuntime().maxMemory() / 5;
                System.out.print(isFull ? "rejected, " : "only " + (long) written * size / MIB + " MiB: " + e);
            }
            delete.accept(0);
            System.out.print("deleted, ");
            write.accept(written);
            System.out.println("written");
        }

        private static ItemKey key(int i) {
            return new ItemKey("p" + i % 16, "s" + i);
        }

        private static void putItem(int i) {
            Item item = new Item(Map.of("content", ItemValue.of(Bytes.wrap(new byte[4_000]))));
            STORE.items().put(key(i), item, List.of());
        }

        private static void writeParts(int i) {
            try (ObjectWriter writer = STORE.objects().write("o" + i)) {
                for (int part = 0; part < 30; part++) {
                    writer.append(Bytes.wrap(new byte[100_000]));
                }
                writer.commitIfAbsent();
            }
        }
    }
}
