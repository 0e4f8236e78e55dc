package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.producer.TransactionalId;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class TransactionMaintenanceTaskTest {
    private static final Instant AT = Instant.ofEpochMilli(1_700_000_000_123L);
    private static final TransactionMaintenanceTask DUE =
            new TransactionMaintenanceTask(new TransactionalId("orders#1"), AT);

    @Test
    void encodingMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read("due-transaction.txt");

        assertThat(new StoredItemExample(DUE.key(), DUE.encode())).isEqualTo(golden);
        assertThat(MaintenanceQueueEntry.decode(golden.key(), golden.item())).isEqualTo(DUE);
    }

    @Test
    void maintenanceTaskForAPartitionIsNotDecodedAsATransactionTask() {
        PartitionMaintenanceTask partition = PartitionMaintenanceTask.notBefore(
                new TopicName("orders"), new PartitionId(TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e"), 1), AT);

        assertThat(MaintenanceQueueEntry.decode(partition.key(), partition.encode()))
                .isEqualTo(partition);
    }

    @Test
    void maintenanceTaskIsNotDueBeforeItsScheduledTime() {
        ItemRangeQuery before = PartitionMaintenanceTask.due(3, AT.minusMillis(1), 5);
        ItemRangeQuery then = PartitionMaintenanceTask.due(3, AT, 5);

        assertThat(DUE.key().partitionKey()).isEqualTo(then.partition());
        assertThat(DUE.key().sortKey()).isBetween(then.from(), then.to());
        assertThat(DUE.key().sortKey()).isGreaterThan(before.to());
    }

    @Test
    void maintenanceQueueEntryWithInvalidTimeIsRejected() {
        ItemKey key = new ItemKey("N#0", "due#0000000000000000000x#x#a");

        assertThatThrownBy(() -> MaintenanceQueueEntry.decode(key, DUE.encode()))
                .isInstanceOf(UnreadableItemException.class);
    }
}
