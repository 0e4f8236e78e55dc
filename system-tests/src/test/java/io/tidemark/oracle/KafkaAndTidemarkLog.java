package io.tidemark.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.simulation.ManualClock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends each call to a Kafka broker and to Tidemark, and checks that the two responses are equal. In cases where
 * Tidemark differs from Kafka on purpose, tests call {@link #broker} and {@link #tidemark} separately. Used by one
 * thread.
 */
final class KafkaAndTidemarkLog implements ComparedLog {
    private static final AtomicInteger TOPICS = new AtomicInteger();

    private final KafkaLog broker;
    private final TidemarkLog tidemark;
    private final ComparedLog compared;
    private final ManualClock clock;
    private final TestStores stores;

    KafkaAndTidemarkLog(TestStores stores) {
        clock = ManualClock.atSystemTime();
        broker = new KafkaLog(KafkaBroker.running().connect());
        this.stores = stores;
        TestProcess process = stores.tidemark(clock, 1);
        tidemark = new TidemarkLog(process);
        compared = stores.access().apply(process);
    }

    KafkaLog broker() {
        return broker;
    }

    TidemarkLog tidemark() {
        return tidemark;
    }

    /**
     * Returns a client that calls only Tidemark, not the Kafka broker. Depending on the test, it calls Tidemark
     * directly or over the network.
     */
    ComparedLog compared() {
        return compared;
    }

    /** Returns the connection to Tidemark's server; empty if the test calls Tidemark directly. */
    Optional<KafkaConnection> connection() {
        return compared instanceof KafkaLog remote ? Optional.of(remote.connection()) : Optional.empty();
    }

    /** Returns the item store and the object store in which Tidemark keeps its data. */
    TestStores stores() {
        return stores;
    }

    ManualClock clock() {
        return clock;
    }

    long nowMs() {
        return clock.millis();
    }

    /**
     * Creates a topic with one partition that never deletes old records. Returns the name of the topic.
     *
     * @param configs more configs of the topic: a name, its value, the next name, and so on
     */
    String topic(String... configs) {
        Map<String, String> all = new HashMap<>(Map.of("retention.ms", "-1"));
        for (int i = 0; i < configs.length; i += 2) {
            all.put(configs[i], configs[i + 1]);
        }
        return topic(1, all);
    }

    /** Creates a topic, and returns its name. The name is always new, because all tests use the same broker. */
    String topic(int partitions, Map<String, String> configs) {
        String topic = "case-" + TOPICS.incrementAndGet();
        assertThat(createTopic(topic, partitions, configs)).isEqualTo(Errors.NONE);
        return topic;
    }

    /** Creates a topic, appends these batches to it, and returns its name. */
    String topicOf(RawBatch... batches) {
        String topic = topic();
        for (RawBatch batch : batches) {
            assertThat(produce(topic, batch.bytes()).error()).isEqualTo(Errors.NONE);
        }
        return topic;
    }

    @Override
    public Errors createTopic(String topic, int partitions, Map<String, String> configs) {
        return same(broker.createTopic(topic, partitions, configs), compared.createTopic(topic, partitions, configs));
    }

    /**
     * Appends the batches to the Kafka broker, then to Tidemark, and checks that the responses are equal. In between,
     * sets Tidemark's clock to the broker's append time, so that both store the same timestamps.
     */
    @Override
    public SortedMap<Integer, ProduceOutcome> produce(String topic, SortedMap<Integer, Bytes> batches) {
        clock.setMillis(ManualClock.atSystemTime().millis());
        SortedMap<Integer, ProduceOutcome> answers = broker.produce(topic, batches);
        IntendedDifferenceFilter.follow(answers, clock);
        return same(withoutDetail(answers), withoutDetail(compared.produce(topic, batches)));
    }

    @Override
    public List<ListOffsetsOutcome> listOffsets(String topic, int partitions, long timestamp) {
        return same(
                broker.listOffsets(topic, partitions, timestamp), compared.listOffsets(topic, partitions, timestamp));
    }

    @Override
    public FetchOutcome fetch(String topic, int partition, long offset, int maxSizeBytes) {
        return same(
                broker.fetch(topic, partition, offset, maxSizeBytes),
                compared.fetch(topic, partition, offset, maxSizeBytes));
    }

    @Override
    public DeleteRecordsOutcome deleteRecords(String topic, int partition, long offset) {
        return same(broker.deleteRecords(topic, partition, offset), compared.deleteRecords(topic, partition, offset));
    }

    /** Removes the log start offset from error responses, because only the broker includes it there. */
    private static SortedMap<Integer, ProduceOutcome> withoutDetail(SortedMap<Integer, ProduceOutcome> answers) {
        SortedMap<Integer, ProduceOutcome> plain = new TreeMap<>(answers);
        plain.replaceAll((_, answer) ->
                answer.error() == Errors.NONE ? answer : ProduceOutcome.refused(answer.error(), answer.recordErrors()));
        return plain;
    }

    private static <T> T same(T brokers, T tidemarks) {
        assertThat(tidemarks).as("Tidemark compared with the broker").isEqualTo(brokers);
        return brokers;
    }
}
