package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.partition.keyindex.KeyFileWriter;
import io.tidemark.record.KeyHashes;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class KeyIndexLayoutTest {

    private static final PartitionId PARTITION =
            new PartitionId(TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e"), 17);
    private static final long TEA = 0x54fba68f61L;

    @Test
    void hashLeavesOutQuotes() {
        assertThat(KeyHashes.ofKeys(Set.of(Bytes.utf8("tea"), Bytes.utf8("\"tea\""))))
                .containsOnly(0L, TEA);
    }

    @Test
    void fileAndListMatchGoldenBytes() {
        ObjectStore objects = EmbeddedStore.inMemory().objects();
        ObjectId id = new ObjectId(StoredItemExample.bytes("018bcfe5687b0102030405060708090a"));
        StoredItemExample golden = StoredItemExample.read(4, "key-files.txt");

        KeyFile file = new KeyFileWriter(objects, PARTITION, id)
                .write(
                        List.of(
                                LongStream.of(KeyFile.entry(TEA, 6)).iterator(),
                                LongStream.of(KeyFile.entry(KeyHashes.SCHEMA, 5))
                                        .iterator()),
                        5,
                        7,
                        9);

        assertThat(objects.get(KeyFile.objectKey(PARTITION, id), 0, 99))
                .contains(StoredItemExample.bytes("000000000100000554fba68f6100000600000000010000054a3b028e"));
        assertThat(new StoredItemExample(
                        KeyFileList.key(PARTITION),
                        new KeyFileList("orders", 7, List.of(file), Optional.empty()).encode()))
                .isEqualTo(golden);
        assertThat(KeyFileList.decode(Optional.of(golden.item())).files()).containsExactly(file);
    }

    @Test
    void filtersMatchGoldenBytes() {
        assertThat(PageKeyFilter.pack(List.of(Set.of(TEA, KeyHashes.SCHEMA), Set.of(KeyHashes.ANY), Set.of()), 99))
                .isEqualTo(StoredItemExample.bytes("884020088000000000000100"));
    }

    @Test
    void filtersThatShrinkStillHaveEachHash() {
        Random random = new Random(SeededTestRunner.firstSeed(1));
        List<Set<Long>> references = IntStream.range(0, 16)
                .mapToObj(i -> random.longs((long) i * i, 1, 1L << KeyHashes.BITS)
                        .boxed()
                        .collect(Collectors.toSet()))
                .toList();

        for (int capacity = 0; capacity < 1_024; capacity += 31) {
            Bytes packed = PageKeyFilter.pack(references, capacity);
            assertThat(packed.size()).isLessThanOrEqualTo(capacity);
            assertThat(PageKeyFilter.unpack(packed, 16))
                    .zipSatisfy(
                            references, (filter, hashes) -> assertThat(hashes).allMatch(hash -> filter.mayHave(hash)));
        }
    }
}
