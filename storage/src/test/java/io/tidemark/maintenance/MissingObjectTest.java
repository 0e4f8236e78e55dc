package io.tidemark.maintenance;

import static io.tidemark.maintenance.CompactedTopicEnvironment.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.BatchReference;
import io.tidemark.log.IsolationLevel;
import io.tidemark.record.StoredBatch;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One batch object is gone from a bucket, which cannot know whether it comes back. */
final class MissingObjectTest {
    private final CompactedTopicEnvironment log = new CompactedTopicEnvironment(1, "cleanup.policy", "delete");

    private void appendAndLose(int batches, int lost) {
        for (int i = 0; i < batches; i++) {
            log.append("k=" + "v".repeat(5_000) + "@" + i);
            if (i == lost) {
                BatchReference.InObject batch =
                        (BatchReference.InObject) log.head(log.partition).tail().get(i);
                log.objects().delete(List.of(batch.object().objectKey()));
            }
        }
    }

    @Test
    void fetchEndsBeforeTheObjectAndTheNextOneNamesRepair() {
        log.append("a=v@1", "b=v@1");
        log.merge();
        appendAndLose(3, 1);

        assertThat(log.fetch(0, 1 << 20).batches())
                .extracting(StoredBatch::baseOffset)
                .containsExactly(0L, 2L);
        assertThat(log.fetch(0, 1 << 20).nextOffset()).isEqualTo(3);
        assertThat(CompactedTopicEnvironment.fetch(log.process(), ORDERS, 3, 1 << 20, IsolationLevel.READ_COMMITTED))
                .asString()
                .contains("KAFKA_STORAGE_ERROR", "tidemark repair");
    }

    @Test
    void mergeThatLeavesOutTheLargestTimestampRebuildsTheIndex() {
        log.append("k=v@4000000000000");
        log.append("k=v@10");
        log.deleteBefore(1);

        log.merge();

        assertThat(log.head(log.partition).timeIndex().maxTimestampMs()).isEqualTo(10);
        log.assertConsistent("after the merge");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 40})
    void mergeNeedsNothingBelowTheLogStart(int batches) {
        appendAndLose(batches, 0);
        log.deleteBefore(1);

        log.merge();

        assertThat(log.offsets().merged()).isEqualTo(batches);
        assertThat(log.existingOffsets()).hasSize(batches - 1).startsWith(1L);
        log.assertConsistent("after the merge");
    }
}
