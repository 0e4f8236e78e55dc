package io.tidemark.partition;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.fetch;
import static io.tidemark.simulation.TopicEnvironment.list;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.produce.RecordAppendResult;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.TopicEnvironment;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * Tests a process whose topic cache is stale, because another process has deleted and recreated the topic. The stale
 * cache may cause at most one failed request.
 */
final class RecreatedTopicTest {
    private static final long LATEST = -1;
    private static final int FETCH_BYTES = 1_000;

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final TestProcess process = env.process();

    @Test
    void staleTopicCacheCausesOnlyOneFailedRequest() {
        assertFailsOnce(process -> produce(process, 0, plain("a", 10)));
        assertFailsOnce(process -> records(process, 0));
        assertFailsOnce(process -> list(process, 0, LATEST));
        assertFailsOnce(process -> process.deleteRecords(new DeleteRecordsRequest(
                        TopicEnvironment.TOPIC,
                        List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(0L)))))
                .get(0));
    }

    @Test
    void staleTopicCacheCausesOnlyOneFailedFetch() {
        recreateTopic(1);

        assertThat(fetch(process, 0, 0, FETCH_BYTES))
                .isInstanceOfSatisfying(
                        FetchResult.FailedFetch.class,
                        refused -> assertThat(refused.details().error()).isEqualTo(KafkaError.UNKNOWN_TOPIC_ID));
        assertThat(fetch(process, 0, 0, FETCH_BYTES)).isInstanceOf(FetchedBatches.class);
    }

    @Test
    void requestForNewPartitionOfRecreatedTopicSucceeds() {
        recreateTopic(3);
        assertThat(list(process, 2, LATEST)).isInstanceOf(ResultOrError.Success.class);

        recreateTopic(4);
        assertThat(value(produce(process, 3, plain("a", 10))).baseOffset()).isZero();

        recreateTopic(5);
        assertThat(value(records(process, 4)).offset()).isZero();
    }

    @Test
    void processThatRecreatesATopicCanUseItAtOnce() {
        value(list(process, 0, LATEST));
        value(env.process().topics().delete(TopicEnvironment.TOPIC));
        value(process.topics().create(new NewTopic(TopicEnvironment.TOPIC.value(), Optional.of(1), Map.of())));

        assertThat(list(process, 0, LATEST)).isInstanceOf(ResultOrError.Success.class);
    }

    @Test
    void requestReturnsStorageErrorIfPartitionHeadIsMissing() {
        env.items().delete(PartitionHead.key(env.topic().partition(0)), List.of());

        assertThat(error(list(process, 0, LATEST))).isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);
        assertThat(error(produce(process, 0, plain("a", 10)))).isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);
    }

    private void assertFailsOnce(Function<TestProcess, ResultOrError<?>> operation) {
        recreateTopic(1);

        assertThat(error(operation.apply(process))).isEqualTo(KafkaError.UNKNOWN_TOPIC_ID);
        assertThat(operation.apply(process)).isInstanceOf(ResultOrError.Success.class);
    }

    /**
     * Deletes the topic and creates it again in another process. The tested process still has the old topic in its
     * cache.
     */
    private void recreateTopic(int partitions) {
        value(list(process, 0, LATEST));
        TestProcess other = env.process();
        value(other.topics().delete(TopicEnvironment.TOPIC));
        env.create(TopicEnvironment.TOPIC, partitions);
    }

    private static ResultOrError<RecordAppendResult> records(TestProcess process, int partition) {
        NewRecord line = new NewRecord(1, Optional.empty(), Optional.of(Bytes.utf8("v")), List.of());
        return process.produceRecords(new ProduceRecordsRequest(
                        TopicEnvironment.TOPIC,
                        List.of(new ProduceRecordsRequest.RecordWithPartition(Optional.of(partition), line)),
                        Optional.empty(),
                        Optional.empty()))
                .get(0);
    }

    private static KafkaError error(ResultOrError<?> answer) {
        assertThat(answer).isInstanceOf(ResultOrError.Failure.class);
        return ((ResultOrError.Failure<?>) answer).details().error();
    }
}
