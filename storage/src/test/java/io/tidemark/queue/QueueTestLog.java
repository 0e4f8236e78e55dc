package io.tidemark.queue;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.ShareItem;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.queue.group.GroupId;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.range.PageLimits;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** The topic {@code orders} with the queue {@code billing}, and a process whose store calls a test can break. */
final class QueueTestLog {
    static final QueueName QUEUE = new QueueName(TopicEnvironment.TOPIC, new GroupId("billing"));
    static final TopicName DEAD_LETTERS = new TopicName("dlq.billing");

    /** After this time, a lock of the default duration can be taken. */
    static final Duration EXPIRY = Duration.ofMillis(32_001);

    final TopicEnvironment env;
    final FaultInjector faults = new FaultInjector();
    final TestProcess process;
    final QueueService queues;
    final QueueAdmin admin;

    /** The queue does not exist yet. */
    QueueTestLog(int partitions) {
        this.env = TopicEnvironment.inMemory(partitions);
        this.process = env.process(faults);
        this.queues = process.queues();
        this.admin = queues.admin();
    }

    /** Creates the queue at the log start, without dead letters. */
    QueueTestLog created() {
        value(admin.create(QUEUE, Optional.of(QueueEntry.EARLIEST), List.of()));
        return this;
    }

    void configure(String name, Object value) {
        value(process.groups().alterConfigs(QUEUE.group(), List.of(TopicConfigChange.set(name, value.toString()))));
    }

    /** Appends one batch with the current time. */
    void append(int partition, int records) {
        value(TopicEnvironment.produce(env.process(), partition, RawBatchBuilder.plain("v", timestamps(records))));
    }

    void append(NewRecord... records) {
        value(TopicEnvironment.produce(env.process(), 0, BatchWriter.plain(List.of(records), Optional.empty())));
    }

    /** Changes the last byte of a batch in the tail of partition 0. */
    void damageBatch(int index) {
        env.damageBatch(TopicEnvironment.partition(0), index);
    }

    NewRecord sized(int valueBytes) {
        return new NewRecord(
                env.clock().millis(), Optional.empty(), Optional.of(Bytes.wrap(new byte[valueBytes])), List.of());
    }

    /** Appends one batch to partition 0 in a transaction. Returns what commits or aborts it. */
    Consumer<Boolean> begin(int records) {
        TestProcess log = env.process();
        Optional<String> id = Optional.of("producer");
        ProducerEpoch producer = value(log.initProducer(InitProducerIdParameters.begin(id, Duration.ofMinutes(10))));
        Bytes batch = RawBatchBuilder.transactional(
                RawBatchBuilder.idAndSequence(producer.producerId(), producer.epoch(), 0), "t", timestamps(records));
        value(log.produce(new ProduceRequest(id, List.of(new PartitionBatch(TopicEnvironment.partition(0), batch))))
                .get(0));
        return commits -> value(log.endTransaction(
                new EndTransactionRequest(id.orElseThrow(), producer.producerId(), producer.epoch(), commits)));
    }

    private long[] timestamps(int count) {
        return LongStream.generate(env.clock()::millis).limit(count).toArray();
    }

    /** A record needs its value and one more byte of the page. */
    static PageLimits page(int records, int bytes) {
        return new PageLimits(
                records, bytes, record -> 1 + record.value().map(Bytes::size).orElse(0), RequestDeadline.NONE);
    }

    static Acknowledgements all(Acknowledgement... acknowledgements) {
        return new Acknowledgements(List.of(acknowledgements), Optional.empty());
    }

    ResultOrError<Received> tryToReceive(int limit, Acknowledgement... acknowledgements) {
        return queues.receive(QUEUE, all(acknowledgements), page(limit, 1 << 20));
    }

    Received receive(int limit, Acknowledgement... acknowledgements) {
        return value(tryToReceive(limit, acknowledgements));
    }

    List<Acknowledgement.Result> acknowledge(Acknowledgement... acknowledgements) {
        return value(queues.acknowledge(QUEUE, all(acknowledgements)));
    }

    /** @param offsets none for all records of the first lock */
    static Acknowledgement say(Acknowledgement.Type type, Received received, Long... offsets) {
        return new Acknowledgement(
                received.records().get(0).lock(),
                type,
                Optional.of(Set.of(offsets)).filter(named -> !named.isEmpty()));
    }

    static List<Long> offsets(Received received) {
        return received.records().stream().map(ReceivedRecord::offset).toList();
    }

    static List<Integer> deliveryCounts(Received received) {
        return received.records().stream().map(ReceivedRecord::deliveryCount).toList();
    }

    QueueStatus status() {
        return value(env.process().queues().admin().describe(QUEUE));
    }

    ItemKey shareKey(int partition) {
        return ShareItem.key(new PartitionId(env.topic().id(), partition), QUEUE.group());
    }

    Item shareItem() {
        return env.items().get(shareKey(0)).orElseThrow();
    }

    boolean isShareUpdate(StoreCall call) {
        return call.kind() == StoreCall.CallType.UPDATE && call.isFor(shareKey(0));
    }

    static void assertRefused(ResultOrError<?> answer, KafkaError error, String message) {
        assertThat(answer).isInstanceOfSatisfying(ResultOrError.Failure.class, failure -> {
            assertThat(failure.details().error()).isEqualTo(error);
            assertThat(failure.details().message()).contains(message);
        });
    }
}
