package io.tidemark.ops.migration.release;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads and writes a sample with today's code. The writers of samples have their own copy, in {@code releases}. */
public record JavaApi(TestProcess log) implements ReleaseApi {

    @Override
    public void createTopic(String topic, int partitions, Map<String, String> configs) {
        value(log.topics().create(new NewTopic(topic, Optional.of(partitions), configs)));
    }

    @Override
    public void deleteTopic(String topic) {
        value(log.topics().delete(new TopicName(topic)));
    }

    @Override
    public void deleteRecords(String topic, int partition, long beforeOffset) {
        var entry = new DeleteRecordsRequest.PartitionDeletion(partition, Optional.of(beforeOffset));
        value(log.deleteRecords(new DeleteRecordsRequest(new TopicName(topic), List.of(entry)))
                .get(0));
    }

    @Override
    public long produce(Optional<String> transactionalId, String topic, int partition, byte[] batch) {
        var entry = new PartitionBatch(partition(topic, partition), Bytes.copyOf(batch));
        return value(log.produce(new ProduceRequest(transactionalId, List.of(entry)))
                        .get(0))
                .baseOffset();
    }

    @Override
    public Producer initProducer(Optional<String> transactionalId) {
        return producer(
                value(log.initProducer(InitProducerIdParameters.begin(transactionalId, Duration.ofMinutes(10)))));
    }

    @Override
    public void endTransaction(String transactionalId, Producer producer, boolean commits) {
        value(log.endTransaction(new EndTransactionRequest(transactionalId, producer.id(), producer.epoch(), commits)));
    }

    @Override
    public void maintain(List<String> steps, List<String> topics) {
        log.maintain(new MaintenanceRequest(
                Duration.ofMinutes(1),
                steps.stream()
                        .map(step -> MaintenanceStepName.parse(step).orElseThrow())
                        .collect(toSet()),
                topics.stream().map(TopicName::new).collect(toSet())));
    }

    @Override
    public Map<String, Integer> topics() {
        return log.topics().list(Optional.empty()).topics().stream()
                .collect(toMap(topic -> topic.name().value(), Topic::partitionCount));
    }

    @Override
    public String describeTopic(String name) {
        Topic topic = value(log.topics().describe(new TopicName(name)));
        return topic.id() + " " + topic.createdAt() + " "
                + new TreeMap<>(topic.config().overrides());
    }

    @Override
    public Map<String, String> configs(String topic) {
        return value(log.topics().describe(new TopicName(topic))).config().described().stream()
                .collect(toMap(config -> config.name(), config -> config.value()));
    }

    @Override
    public Batches fetch(String topic, int partition, long offset, boolean committedOnly) {
        FetchResult result = log.fetch(new FetchRequest(
                partition(topic, partition),
                offset,
                1 << 20,
                isolation(committedOnly),
                Duration.ZERO,
                Optional.empty()));
        if (!(result instanceof FetchedBatches read)) {
            throw new IllegalStateException(result.toString());
        }
        return new Batches(
                read.logStartOffset() + " " + read.lastStableOffset() + " " + read.highWatermark(),
                read.batches().stream()
                        .map(batch -> batch.bytesWithOffset().toByteArray())
                        .toList(),
                read.abortedTransactions().stream()
                        .map(each -> each.producerId() + "@" + each.firstOffset())
                        .toList(),
                read.nextOffset());
    }

    @Override
    public List<Long> lookUp(String topic, int partition, long timestamp, boolean committedOnly) {
        var query = new ListOffsetsRequest.OffsetQuery(partition(topic, partition), timestamp, Optional.empty());
        OffsetLookupResult match =
                value(log.listOffsets(new ListOffsetsRequest(isolation(committedOnly), true, List.of(query)))
                        .get(0));
        return List.of(match.offset().orElse(-1L), match.timestampMs().orElse(-1L));
    }

    @Override
    public List<String> transactions() {
        return value(log.transactions(Optional.empty())).transactions().stream()
                .map(each -> each.transactionalId() + ": " + each.state() + " " + producer(each.producer()) + " "
                        + each.timeout() + " " + each.startedAt() + " " + each.partitions())
                .toList();
    }

    @Override
    public List<String> subscriptions(String topic) {
        return value(log.subscriptions().list(new TopicName(topic))).stream()
                .map(each -> each.subscription().name() + " "
                        + each.subscription().settings().function() + " "
                        + each.state() + " at "
                        + each.partitions().stream()
                                .map(progress -> progress.cursor().next())
                                .toList())
                .toList();
    }

    private static Producer producer(ProducerEpoch producer) {
        return new Producer(producer.producerId(), producer.epoch());
    }

    private static TopicPartition partition(String topic, int partition) {
        return new TopicPartition(new TopicName(topic), partition);
    }

    private static IsolationLevel isolation(boolean committedOnly) {
        return committedOnly ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
    }

    /** Returns the value of a result, or throws its error. */
    public static <T> T value(ResultOrError<T> result) {
        if (result instanceof ResultOrError.Success<T> success) {
            return success.value();
        }
        throw new IllegalStateException(result.toString());
    }
}
