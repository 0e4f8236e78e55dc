package io.tidemark.store.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.store.Item;
import io.tidemark.store.ItemValue;
import io.tidemark.store.SeededTestRunner;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class ItemCodecTest {
    private static final long SEED = SeededTestRunner.firstSeed(81);
    private static final int ITEMS = 2_000;

    private static final Item GOLDEN = new Item(Map.of(
            "v", ItemValue.of(1),
            "low", ItemValue.of(Long.MIN_VALUE),
            "neg", ItemValue.of(-300),
            "text", ItemValue.of("é€😀"),
            "blob", ItemValue.of(Bytes.wrap(new byte[] {0, -1, 127})),
            "tail",
                    new ItemValue.Sequence(
                            List.of(ItemValue.of(Bytes.utf8("r1")), ItemValue.of(2), ItemValue.Sequence.EMPTY)),
            "px", new ItemValue.Dictionary(Map.of("b", ItemValue.of("x"), "a", ItemValue.Dictionary.EMPTY))));

    @Test
    void encodingMatchesGoldenFile() throws IOException {
        byte[] golden = golden();
        assertThat(HexFormat.of().formatHex(ItemCodec.encode(GOLDEN)))
                .isEqualTo(HexFormat.of().formatHex(golden));
        assertThat(ItemCodec.decode(golden)).isEqualTo(GOLDEN);
    }

    @Test
    void decodingAnEncodedRandomItemReturnsTheOriginal() {
        SplittableRandom random = new SplittableRandom(SEED);
        for (int i = 0; i < ITEMS; i++) {
            Item item = new Item(entries(random, 3));
            assertThat(ItemCodec.decode(ItemCodec.encode(item)))
                    .as("seed %s, item %s", SEED, i)
                    .isEqualTo(item);
        }
    }

    @Test
    void itemWithAnyFlippedBitIsRejected() throws IOException {
        byte[] golden = golden();
        for (int bit = 0; bit < golden.length * 8; bit++) {
            byte[] damaged = golden.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));
            assertThatThrownBy(() -> ItemCodec.decode(damaged)).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void truncatedItemIsRejected() throws IOException {
        byte[] golden = golden();
        for (int length = 0; length < golden.length; length++) {
            byte[] cut = Arrays.copyOf(golden, length);
            assertThatThrownBy(() -> ItemCodec.decode(cut)).isInstanceOf(IllegalStateException.class);
        }
        for (int length = 0; length < golden.length - 4; length++) {
            byte[] cut = Arrays.copyOf(golden, length);
            assertThatThrownBy(() -> ItemCodec.decode(withChecksum(cut)))
                    .as("first %s bytes with a valid checksum", length)
                    .isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void itemInNewerFormatVersionIsRejected() {
        assertThatThrownBy(() -> ItemCodec.decode(withChecksum(new byte[] {2, 0})))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("layout version 2");
        assertThat(ItemCodec.decode(withChecksum(new byte[] {1, 0}))).isEqualTo(Item.EMPTY);
    }

    private static byte[] golden() throws IOException {
        try (InputStream hex = ItemCodecTest.class.getResourceAsStream("/store/v1/item.hex")) {
            assertThat(hex).isNotNull();
            return HexFormat.of().parseHex(new String(hex.readAllBytes(), StandardCharsets.US_ASCII).trim());
        }
    }

    private static byte[] withChecksum(byte[] body) {
        CRC32C crc = new CRC32C();
        crc.update(body);
        return ByteBuffer.allocate(body.length + 4)
                .put(body)
                .putInt((int) crc.getValue())
                .array();
    }

    private static Map<String, ItemValue> entries(SplittableRandom random, int depth) {
        Map<String, ItemValue> entries = new HashMap<>();
        int count = random.nextInt(5);
        for (int i = 0; i < count; i++) {
            entries.put("n" + random.nextInt(100), value(random, depth));
        }
        return entries;
    }

    private static ItemValue value(SplittableRandom random, int depth) {
        return switch (random.nextInt(depth > 0 ? 5 : 3)) {
            case 0 -> ItemValue.of(random.nextLong() >> random.nextInt(64));
            case 1 -> ItemValue.of("é".repeat(random.nextInt(200)));
            case 2 -> {
                byte[] bytes = new byte[random.nextInt(300)];
                random.nextBytes(bytes);
                yield ItemValue.of(Bytes.wrap(bytes));
            }
            case 3 -> {
                List<ItemValue> values = new ArrayList<>();
                for (int i = random.nextInt(4); i > 0; i--) {
                    values.add(value(random, depth - 1));
                }
                yield new ItemValue.Sequence(values);
            }
            default -> new ItemValue.Dictionary(entries(random, depth - 1));
        };
    }
}
