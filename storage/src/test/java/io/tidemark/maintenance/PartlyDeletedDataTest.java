package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.log.DeleteRecordsRequest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Checks that maintenance keeps the page or segment that contains the log start, because some of its records are not
 * deleted.
 */
final class PartlyDeletedDataTest {
    /** Number of appended batches that fill one page of batch references. */
    private static final int PAGE = 16;

    private final OnePartitionEnvironment heads = new OnePartitionEnvironment(61);

    @Test
    void pageIsKeptUntilItsLastRecordIsDeleted() {
        append();
        append();

        assertRemovedOnlyWithItsLastRecord();
    }

    @Test
    void segmentIsKeptUntilItsLastRecordIsDeleted() {
        append();
        heads.mergeAll();
        append();

        assertRemovedOnlyWithItsLastRecord();
    }

    private void assertRemovedOnlyWithItsLastRecord() {
        deleteBefore(PAGE - 1);
        assertThat(remove()).isInstanceOf(MaintenanceStepResult.Idle.class);
        assertThat(heads.readAll(heads.topic, 0)).isEqualTo(PAGE + 1);

        deleteBefore(PAGE);
        assertThat(remove()).isInstanceOf(MaintenanceStepResult.Done.class);
        assertThat(heads.readAll(heads.topic, 0)).isEqualTo(PAGE);
    }

    private void append() {
        for (int i = 0; i < PAGE; i++) {
            heads.append(heads.topic, 0, heads.now().toEpochMilli());
        }
    }

    private void deleteBefore(long offset) {
        var _ = heads.process()
                .deleteRecords(new DeleteRecordsRequest(
                        heads.topic.name(),
                        List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(offset)))));
    }

    private MaintenanceStepResult remove() {
        return heads.run(new DeleteObsoletePagesAndSegmentsStep(heads.items()), heads.head());
    }
}
