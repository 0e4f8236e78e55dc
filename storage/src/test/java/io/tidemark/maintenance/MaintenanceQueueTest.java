package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.TransactionMaintenanceTask;
import io.tidemark.producer.TransactionalId;
import io.tidemark.store.ItemStore;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class MaintenanceQueueTest {
    private static final Instant TEN = Instant.parse("2026-05-01T10:00:00Z");

    private final ItemStore items = EmbeddedStore.inMemory().items();
    private final MaintenanceQueue queue = new MaintenanceQueue(items);
    private final PartitionMaintenanceTask entry = PartitionMaintenanceTask.notBefore(
            new TopicName("orders"), new PartitionId(TopicId.parse("0b7e6a5c-9d4f-4c1e-8a2b-3f5d7c9e1b20"), 0), TEN);
    private final TransactionMaintenanceTask transaction =
            new TransactionMaintenanceTask(new TransactionalId("t"), TEN);

    /**
     * Maintenance replaces a queue entry by writing a new one and deleting the old one. If both have the same due time,
     * they are the same item, so the old one must not be deleted.
     */
    @Test
    void reschedulingATaskToTheSameTimeKeepsItsQueueEntry() {
        queue.put(entry);
        queue.put(transaction);

        queue.replace(List.of(entry), Optional.of(entry));
        queue.replace(transaction, Optional.of(TEN));

        assertThat(items.get(entry.key())).isPresent();
        assertThat(items.get(transaction.key())).isPresent();
    }

    @Test
    void postponingATaskReplacesItsQueueEntry() {
        queue.put(entry);

        QueuedPartition.of(queue, List.of(entry)).get(0).postpone(TEN.plus(PartitionMaintenanceTask.STEP));

        assertThat(items.get(entry.key())).isEmpty();
        assertThat(items.get(PartitionMaintenanceTask.notBefore(entry.topic(), entry.partition(), TEN.plusMillis(1))
                        .key()))
                .isPresent();
    }
}
