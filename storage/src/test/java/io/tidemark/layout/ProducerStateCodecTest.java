package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.producer.ProducerState;
import io.tidemark.producer.ProducerState.Batch;
import io.tidemark.store.Item;
import io.tidemark.store.ItemValue;
import io.tidemark.store.SeededTestRunner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ProducerStateCodecTest {

    @Test
    void randomProducerStatesAreDecodedUnchanged() {
        Random random = new Random(SeededTestRunner.firstSeed(23));
        Map<Long, ProducerState> producers = new HashMap<>();
        for (long id = 0; id < 500; id++) {
            List<Batch> batches = new ArrayList<>();
            long offset = random.nextLong() >>> 1;
            for (int i = random.nextInt(ProducerState.MAX_BATCHES + 1); i > 0; i--) {
                batches.add(new Batch(1 + random.nextInt(Integer.MAX_VALUE), offset));
                offset = random.nextLong(offset + 1);
            }
            producers.put(
                    id * id * id,
                    new ProducerState(
                            (short) random.nextInt(Short.MAX_VALUE + 1),
                            random.nextInt() & Integer.MAX_VALUE,
                            random.nextInt(256),
                            batches));
        }

        assertThat(decoded(producers)).isEqualTo(producers);
    }

    @Test
    void maximumFieldValuesSurviveARoundTrip() {
        Batch batch = new Batch(Integer.MAX_VALUE, Long.MAX_VALUE);
        ProducerState largest =
                new ProducerState(Short.MAX_VALUE, Integer.MAX_VALUE, 255, List.of(batch, batch, batch, batch, batch));

        assertThat(decoded(Map.of(Long.MAX_VALUE, largest))).isEqualTo(Map.of(Long.MAX_VALUE, largest));
    }

    @Test
    void binaryEncodingOfProducerStateOmitsTheNewestBatchOffset() {
        ProducerState one = new ProducerState((short) 1, 5, 9, List.of(new Batch(2, 100), new Batch(3, 50)));
        ProducerState other = new ProducerState((short) 1, 5, 9, List.of(new Batch(2, 777), new Batch(3, 50)));

        assertThat(ProducerStateCodec.pack(one)).isEqualTo(ProducerStateCodec.pack(other));
        assertThat(ProducerStateCodec.pack(one)).isEqualTo(StoredItemExample.bytes("01050902" + "0332"));
    }

    @Test
    void typicalProducerStateIsEncodedInAtMost35Bytes() {
        long offset = 10_000_000_000L;
        ProducerState typical = new ProducerState(
                (short) 0,
                1_000_000,
                9,
                List.of(
                        new Batch(100, offset),
                        new Batch(100, offset - 300),
                        new Batch(100, offset - 600),
                        new Batch(100, offset - 900),
                        new Batch(100, offset - 1_200)));
        int nameBytes = 2 * ProducerStateCodec.name(5_000).length();
        int numberBytes = 7;

        assertThat(nameBytes + ProducerStateCodec.pack(typical).size() + numberBytes)
                .isLessThanOrEqualTo(35);
    }

    @Test
    void producerIdEncodedAsMapKeyIsDecodedUnchanged() {
        for (long id : List.of(0L, 1L, 255L, 256L, 900L, 1L << 62, Long.MAX_VALUE)) {
            assertThat(ProducerStateCodec.parse(ProducerStateCodec.name(id))).isEqualTo(id);
        }
        assertThat(ProducerStateCodec.name(0)).isEqualTo("AA");
    }

    private static Map<Long, ProducerState> decoded(Map<Long, ProducerState> producers) {
        Item item = new Item(Map.of(
                "v",
                ItemValue.of(ItemFormatVersion.CURRENT),
                ProducerStateCodec.STATES,
                ProducerStateCodec.encodeStates(producers),
                ProducerStateCodec.NEWEST_OFFSETS,
                ProducerStateCodec.encodeNewestOffsets(producers)));
        return ProducerStateCodec.decode(ItemFormatVersion.read("a head", item));
    }
}
