package io.tidemark.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.OpenTransactions;
import io.tidemark.layout.PartitionHead;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.producer.ProducerState;
import io.tidemark.store.ItemSize;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that the largest possible partition head fits into an item of DynamoDB. */
final class HeadSizeTest {
    private static final PartitionId PARTITION =
            new PartitionId(TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e"), Integer.MAX_VALUE);
    private static final long FAR = Long.MAX_VALUE - AppendDecision.MAX_PRODUCERS;
    private static final BatchReference.InObject LONGEST = new BatchReference.Run(
            new ObjectId(Bytes.wrap(new byte[ObjectId.SIZE_BYTES])),
            true,
            Integer.MAX_VALUE,
            Integer.MAX_VALUE,
            Integer.MAX_VALUE,
            -1,
            Long.MAX_VALUE);

    @Test
    void largestHeadIsBelowTwoThirdsOfTheItemSizeLimit() {
        assertThat(LONGEST.packed().size()).isEqualTo(BatchReference.MAX_PACKED_SIZE_BYTES);
        assertThat(largestHeadBytes()).isLessThan(ItemSize.MAX_ITEM_BYTES * 2L / 3);
    }

    /** Returns the worst-case size of a partition head: as many batches, producers and transactions as possible. */
    private static long largestHeadBytes() {
        Map<Long, ProducerState> producers = new HashMap<>();
        Map<ProducerAndTransactionNumber, Long> open = new HashMap<>();
        ProducerState.Batch batch = new ProducerState.Batch(Integer.MAX_VALUE, Long.MAX_VALUE);
        for (long id = FAR; id < FAR + AppendDecision.MAX_PRODUCERS; id++) {
            producers.put(
                    id,
                    new ProducerState(
                            Short.MAX_VALUE,
                            Integer.MAX_VALUE,
                            255,
                            Collections.nCopies(ProducerState.MAX_BATCHES, batch)));
            open.put(
                    new ProducerAndTransactionNumber(new ProducerEpoch(id, Short.MAX_VALUE), Integer.MAX_VALUE),
                    Long.MAX_VALUE);
        }
        PartitionHead fullest = new PartitionHead(
                new PartitionHead.Offsets(FAR, FAR, FAR, FAR, FAR, 0, DroppedOffsets.NONE),
                Collections.nCopies(AppendDecision.MAX_TAIL_LENGTH, LONGEST),
                new PartitionHead.TimeIndexState(FAR, FAR, FAR),
                new PartitionHead.Fencing(FAR, FAR, FAR),
                FAR,
                producers,
                new OpenTransactions(open, open));
        return ItemSize.bytes(PartitionHead.key(PARTITION), fullest.encode());
    }
}
