package io.tidemark.log;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.START_MS;
import static io.tidemark.simulation.TopicEnvironment.list;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.ResultOrError;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.simulation.TopicEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that a lookup finds a record with the timestamp {@code Long.MAX_VALUE} wherever it is stored. */
final class LargestTimestampTest {
    private static final long MAX_TIMESTAMP = -3;
    private static final int BATCHES = 33;

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final TestProcess process = env.process();

    @Test
    void lookupFindsLargestPossibleTimestampWhereverItIsStored() {
        value(produce(process, 0, plain("early", -1, START_MS)));
        value(produce(process, 0, plain("far", Long.MAX_VALUE)));
        assertFound("in the tail");

        for (int i = 2; i < BATCHES; i++) {
            value(produce(process, 0, plain("late" + i, START_MS + i)));
        }
        assertThat(env.head(0).offsets().sealed()).isPositive();
        assertFound("in a page");

        maintain();
        assertThat(env.head(0).offsets().merged()).isPositive();
        assertFound("in a segment");

        deleteTo(3);
        assertThat(list(process, 0, Long.MAX_VALUE)).isEqualTo(ResultOrError.of(OffsetLookupResult.NO_MATCH));
        assertThat(list(process, 0, MAX_TIMESTAMP)).isEqualTo(match(BATCHES, START_MS + BATCHES - 1));
        maintain();
        assertThat(list(process, 0, START_MS + 2)).isEqualTo(match(3, START_MS + 2));
        assertThat(list(process, 0, MAX_TIMESTAMP)).isEqualTo(match(BATCHES, START_MS + BATCHES - 1));
    }

    private void assertFound(String where) {
        assertThat(list(process, 0, Long.MAX_VALUE)).as(where).isEqualTo(match(2, Long.MAX_VALUE));
        assertThat(list(process, 0, Long.MAX_VALUE - 1)).as(where).isEqualTo(match(2, Long.MAX_VALUE));
        assertThat(list(process, 0, MAX_TIMESTAMP)).as(where).isEqualTo(match(2, Long.MAX_VALUE));
        assertThat(list(process, 0, 0)).as(where).isEqualTo(match(1, START_MS));
    }

    private void maintain() {
        env.clock().advance(Duration.ofHours(26));
        assertThat(process.maintain(MaintenanceRequest.due(Duration.ofMinutes(10)))
                        .failed())
                .isEmpty();
        assertThat(new DataIntegrityAudit(env.objects(), env.items(), env.clock(), Runnable::run)
                        .run(TestAudits.EVERYTHING)
                        .findings())
                .isEmpty();
    }

    private void deleteTo(long offset) {
        value(process.deleteRecords(new DeleteRecordsRequest(
                        TopicEnvironment.TOPIC,
                        List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(offset)))))
                .get(0));
    }

    private static ResultOrError<OffsetLookupResult> match(long offset, long timestampMs) {
        return ResultOrError.of(new OffsetLookupResult(Optional.of(offset), Optional.of(timestampMs), Optional.of(0)));
    }
}
