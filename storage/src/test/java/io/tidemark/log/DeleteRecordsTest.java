package io.tidemark.log;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.log.DeleteRecordsRequest.PartitionDeletion;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DeleteRecordsTest {
    private final TopicEnvironment env = TopicEnvironment.inMemory(2);
    private final TestProcess process = env.process();

    @Test
    void deleteRecordsNeverLowersTheLogStart() {
        append(5);

        assertThat(delete(process, 3)).isEqualTo(ResultOrError.of(3L));
        assertThat(delete(process, 3)).isEqualTo(ResultOrError.of(3L));
        assertThat(delete(process, 0)).isEqualTo(ResultOrError.of(3L));
        assertThat(delete(process, 5)).isEqualTo(ResultOrError.of(5L));
        assertThat(env.head(0).offsets()).isEqualTo(new PartitionHead.Offsets(5, 5, 0, 0, 0, 0, DroppedOffsets.NONE));
    }

    @Test
    void deleteRecordsWithoutOffsetDeletesUpToHighWatermark() {
        append(4);

        assertThat(delete(process, new PartitionDeletion(0, Optional.empty()))).containsExactly(ResultOrError.of(4L));
        assertThat(delete(process, new PartitionDeletion(1, Optional.empty()))).containsExactly(ResultOrError.of(0L));
    }

    @Test
    void deleteRecordsWithOffsetOutsideTheLogIsRejected() {
        append(4);

        assertRefused(delete(process, 5), KafkaError.OFFSET_OUT_OF_RANGE);
        assertRefused(delete(process, -2), KafkaError.OFFSET_OUT_OF_RANGE);
        assertThat(env.head(0).offsets().low()).isZero();
    }

    @Test
    void partitionListedTwiceIsRejectedWithoutAffectingOthers() {
        append(2);

        List<ResultOrError<Long>> answers = delete(
                process,
                new PartitionDeletion(1, Optional.of(0L)),
                new PartitionDeletion(0, Optional.of(1L)),
                new PartitionDeletion(2, Optional.of(0L)),
                new PartitionDeletion(1, Optional.of(0L)));

        assertRefused(answers.get(0), KafkaError.INVALID_REQUEST);
        assertThat(answers.get(1)).isEqualTo(ResultOrError.of(1L));
        assertRefused(answers.get(2), KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertRefused(answers.get(3), KafkaError.INVALID_REQUEST);
    }

    @Test
    void deleteRecordsIsRejectedIfCleanupPolicyIsOnlyCompact() {
        value(process.topics().create(new NewTopic("compacted", Optional.of(1), Map.of("cleanup.policy", "compact"))));
        value(process.topics()
                .create(new NewTopic("both", Optional.of(1), Map.of("cleanup.policy", "compact,delete"))));

        assertRefused(deleteOf("compacted"), KafkaError.POLICY_VIOLATION);
        assertThat(deleteOf("both")).isEqualTo(ResultOrError.of(0L));
        assertRefused(deleteOf("unknown"), KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void deleteRecordsSeesCleanupPolicyChangedByAnotherProcess() {
        value(process.topics().create(new NewTopic("policy", Optional.of(1), Map.of("cleanup.policy", "compact"))));
        assertRefused(deleteOf("policy"), KafkaError.POLICY_VIOLATION);
        value(env.process()
                .topics()
                .alterConfigs(
                        new TopicName("policy"), List.of(TopicConfigChange.set("cleanup.policy", "compact,delete"))));

        assertThat(deleteOf("policy")).isEqualTo(ResultOrError.of(0L));
    }

    @Test
    void deletingPartOfAPageKeepsTheMaxTimestampInTheHead() {
        append(16);

        delete(process, 15);

        assertThat(env.head(0).timeIndex()).isEqualTo(new PartitionHead.TimeIndexState(115, 1, 0));
    }

    @Test
    void deletingAllPagesResetsTheStoredMaxTimestamp() {
        append(20);

        delete(process, 16);
        assertThat(env.head(0).timeIndex()).isEqualTo(new PartitionHead.TimeIndexState(-1, 1, 16));

        delete(process, 19);
        assertThat(env.head(0).timeIndex()).isEqualTo(new PartitionHead.TimeIndexState(-1, 1, 19));
    }

    @Test
    void deleteRecordsRetriesAfterConcurrentDeleteRecords() {
        append(5);
        FaultInjector faults = new FaultInjector().beforeFirst(StoreCall::isHeadUpdate, () -> delete(process, 2));

        assertThat(delete(env.process(faults), 4)).isEqualTo(ResultOrError.of(4L));
        assertThat(faults.triggered()).isTrue();
    }

    @Test
    void deleteRecordsDoesNotUndoALargerConcurrentDeletion() {
        append(5);
        FaultInjector faults = new FaultInjector().beforeFirst(StoreCall::isHeadUpdate, () -> delete(process, 5));

        assertThat(delete(env.process(faults), 2)).isEqualTo(ResultOrError.of(5L));
        assertThat(env.head(0).offsets().low()).isEqualTo(5);
    }

    @Test
    void deleteRecordsSucceedsIfAConcurrentAppendCreatesAPage() {
        append(15);
        FaultInjector faults = new FaultInjector().beforeFirst(StoreCall::isHeadUpdate, () -> append(1));

        assertThat(delete(env.process(faults), 3)).isEqualTo(ResultOrError.of(3L));
        assertThat(env.head(0).offsets().sealed()).isEqualTo(16);
        assertThat(env.head(0).timeIndex())
                .as("deleted within the sealed batches")
                .isEqualTo(new PartitionHead.TimeIndexState(114, 1, 0));
    }

    @Test
    void deleteRecordsTimesOutAfterTooManyWriteConflicts() {
        append(100);
        long[] next = {1};
        FaultInjector racing = new FaultInjector().beforeEach((call, _) -> {
            if (call.isHeadUpdate()) {
                assertThat(delete(process, next[0]++)).isInstanceOf(ResultOrError.Success.class);
            }
        });

        assertRefused(delete(env.process(racing), 90), KafkaError.REQUEST_TIMED_OUT);
        assertThat(env.head(0).offsets().low()).isEqualTo(20);
    }

    @Test
    void recordsAppendedDuringDeleteRecordsAreKept() {
        append(3);
        FaultInjector faults = new FaultInjector().beforeFirst(StoreCall::isHeadUpdate, () -> append(2));

        assertThat(delete(env.process(faults), new PartitionDeletion(0, Optional.empty())))
                .containsExactly(ResultOrError.of(3L));
        assertThat(TopicEnvironment.readFrom(process, 0, 3)).hasSize(2);
    }

    @Test
    void deleteRecordsReturnsUnknownTopicIfTopicIsDeletedMeanwhile() {
        FaultInjector faults = new FaultInjector()
                .beforeFirst(
                        StoreCall::isHeadUpdate, () -> value(process.topics().delete(TopicEnvironment.TOPIC)));
        append(3);

        assertRefused(delete(env.process(faults), 2), KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    }

    /**
     * Appends this number of batches to partition 0, with one record each. The timestamps are 100, 101, 102 and so on.
     */
    private void append(int batches) {
        for (int i = 0; i < batches; i++) {
            value(produce(process, 0, plain("r", 100 + i)));
        }
    }

    private static ResultOrError<Long> delete(TestProcess process, long before) {
        return delete(process, new PartitionDeletion(0, Optional.of(before))).get(0);
    }

    private static List<ResultOrError<Long>> delete(TestProcess process, PartitionDeletion... entries) {
        return process.deleteRecords(new DeleteRecordsRequest(TopicEnvironment.TOPIC, List.of(entries)));
    }

    private ResultOrError<Long> deleteOf(String topic) {
        return process.deleteRecords(new DeleteRecordsRequest(
                        new TopicName(topic), List.of(new PartitionDeletion(0, Optional.of(0L)))))
                .get(0);
    }

    private static void assertRefused(ResultOrError<Long> answer, KafkaError error) {
        assertThat(answer)
                .isInstanceOfSatisfying(
                        ResultOrError.Failure.class,
                        refused -> assertThat(refused.details().error()).isEqualTo(error));
    }
}
