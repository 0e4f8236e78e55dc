package io.tidemark.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.ObjectId;
import io.tidemark.partition.BatchByteRange.BatchSource;
import io.tidemark.partition.BatchByteRange.ContentKind;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BatchLoaderTest {
    private static final PartitionId PARTITION = new PartitionId(TopicId.random(new Random(1)), 0);
    private static final int MAX = BatchLoader.CHUNK_SIZE_BYTES;

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1})
    void batchesAreLoadedWithReadsOfLimitedSize(int excess) {
        List<List<Long>> chunks = chunks(0, page(0, 5, MAX - 5 - 7), page(2, 7 + excess), page(3, 11));

        List<List<Long>> full = List.of(List.of(0L, 1L, 2L), List.of(3L));
        List<List<Long>> tooLarge = List.of(List.of(0L, 1L), List.of(2L, 3L));
        assertThat(chunks).isEqualTo(excess <= 0 ? full : tooLarge);
    }

    @Test
    void batchLargerThanMaximumReadSizeIsLoadedAlone() {
        assertThat(chunks(0, page(0, 5, MAX + 1, 7), page(3, MAX + 1)))
                .containsExactly(List.of(0L), List.of(1L), List.of(2L), List.of(3L));
    }

    @Test
    void batchesBelowTheRequestedOffsetAreNotLoaded() {
        assertThat(chunks(2, page(0, 5, 5, 5), page(3, 5))).containsExactly(List.of(2L, 3L));
        assertThat(chunks(4, page(0, 5, 5, 5), page(3, 5))).isEmpty();
    }

    @Test
    void batchThatIsShorterThanItsByteRangeIsReportedAsDamaged() {
        Bytes batch = RawBatchBuilder.plain("r", 1);
        BatchSource source = new BatchSource.Stored("object", 0, ContentKind.BATCH, Optional.empty());
        BatchByteRange tooLong = new BatchByteRange(source, batch.size() + 1, 0, 0, Optional.empty(), 1);
        try (EmbeddedStore store = EmbeddedStore.inMemory()) {
            store.objects().putIfAbsent("object", Bytes.concat(List.of(batch, batch)));

            assertThatThrownBy(() -> new BatchLoader(store.objects()).load(List.of(tooLong)))
                    .isInstanceOf(CorruptBatchException.class)
                    .hasMessageContaining("bytes instead of");
        }
    }

    /**
     * Groups the batches of these pages into chunks that are small enough to load at once. Returns the base offsets of
     * the batches in each chunk.
     */
    private static List<List<Long>> chunks(long from, BatchReferencePage... pages) {
        return BatchLoader.chunks(PARTITION, List.of(pages), from).stream()
                .map(chunk -> chunk.stream().map(BatchByteRange::baseOffset).toList())
                .toList();
    }

    /** Returns a page whose batches have these sizes and one record each. */
    private static BatchReferencePage page(long baseOffset, int... sizesBytes) {
        ObjectId object = ObjectId.create(Instant.EPOCH, new Random(baseOffset));
        return new BatchReferencePage(
                baseOffset,
                Arrays.stream(sizesBytes)
                        .<BatchReference>mapToObj(size -> new BatchReference.SingleBatch(object, false, 0, size, 0, 1))
                        .toList());
    }
}
