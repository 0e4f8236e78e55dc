import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;

import io.tidemark.Tidemark;
import io.tidemark.admin.NewTopic;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.log.FetchAnswer;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.Fetched;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.ListedOffset;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.StepName;
import io.tidemark.ops.migration.release.ReleaseApi;
import io.tidemark.ops.migration.release.SampleWriter;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.Answer;
import io.tidemark.record.Bytes;
import io.tidemark.store.Environment;
import io.tidemark.store.ItemStore;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/** Writes the sample of layout 1 with release 0.1.0, whose types have other names. Argument: the sample's directory. */
public record WriteLayout1(Tidemark log) implements ReleaseApi {

    public static void main(String[] arguments) throws Exception {
        Path sample = Path.of(arguments[0]);
        SampleWriter data = new SampleWriter();
        try (EmbeddedStore store = EmbeddedStore.open(sample.resolve("data"))) {
            ReleaseApi api = open(store, data, 1);
            data.writeHistory(api);
            data.writeRecent(api, new StoreUnavailableException(StoreUnavailableException.Effect.UNKNOWN, "no reply"));
        }
        // A start empties the journal, which keeps the sample small.
        try (EmbeddedStore store = EmbeddedStore.open(sample.resolve("data"))) {
            ReleaseApi api = open(store, data, 2);
            data.writeUnfinishedTransactions(api);
            data.finish(api, sample);
        }
    }

    private static ReleaseApi open(EmbeddedStore store, SampleWriter data, long seed) {
        return new WriteLayout1(new Tidemark(
                store.objects(),
                data.intercept(ItemStore.class, store.items()),
                new Environment(data.clock(), new Random(seed), pause -> {}, Runnable::run)));
    }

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
        var entry = new DeleteRecordsRequest.Entry(partition, Optional.of(beforeOffset));
        value(log.deleteRecords(new DeleteRecordsRequest(new TopicName(topic), List.of(entry))).get(0));
    }

    @Override
    public long produce(Optional<String> transactionalId, String topic, int partition, byte[] batch) {
        var entry = new PartitionBatch(partition(topic, partition), Bytes.copyOf(batch));
        return value(log.produce(new ProduceRequest(transactionalId, List.of(entry))).get(0)).baseOffset();
    }

    @Override
    public Producer initProducer(Optional<String> transactionalId) {
        return producer(value(log.initProducer(InitProducerRequest.begin(transactionalId, Duration.ofMinutes(10)))));
    }

    @Override
    public void endTransaction(String transactionalId, Producer producer, boolean commits) {
        value(log.endTransaction(new EndTransactionRequest(transactionalId, producer.id(), producer.epoch(), commits)));
    }

    @Override
    public void maintain(List<String> steps, List<String> topics) {
        log.maintain(new MaintenanceRequest(
                Duration.ofMinutes(1),
                steps.stream().map(step -> StepName.parse(step).orElseThrow()).collect(toSet()),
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
        return topic.id() + " " + topic.createdAt() + " " + new TreeMap<>(topic.config().overrides());
    }

    @Override
    public Map<String, String> configs(String topic) {
        return value(log.topics().describe(new TopicName(topic))).config().described().stream()
                .collect(toMap(config -> config.name(), config -> config.value()));
    }

    @Override
    public Batches fetch(String topic, int partition, long offset, boolean committedOnly) {
        FetchAnswer result = log.fetch(new FetchRequest(
                partition(topic, partition), offset, 1 << 20, isolation(committedOnly), Duration.ZERO, Optional.empty()));
        if (!(result instanceof Fetched read)) {
            throw new IllegalStateException(result.toString());
        }
        return new Batches(
                read.logStartOffset() + " " + read.lastStableOffset() + " " + read.highWatermark(),
                read.batches().stream().map(batch -> batch.stamped().toByteArray()).toList(),
                read.abortedTransactions().stream().map(each -> each.producerId() + "@" + each.firstOffset()).toList(),
                read.nextOffset());
    }

    @Override
    public List<Long> lookUp(String topic, int partition, long timestamp, boolean committedOnly) {
        var query = new ListOffsetsRequest.Entry(partition(topic, partition), timestamp, Optional.empty());
        ListedOffset match =
                value(log.listOffsets(new ListOffsetsRequest(isolation(committedOnly), true, List.of(query))).get(0));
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
        return List.of();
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

    private static <T> T value(Answer<T> result) {
        if (result instanceof Answer.Given<T> success) {
            return success.value();
        }
        throw new IllegalStateException(result.toString());
    }
}
