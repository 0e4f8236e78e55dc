package io.tidemark.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.oracle.ComparedLog.ListOffsetsOutcome;
import io.tidemark.oracle.ComparedLog.ProduceOutcome;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.ManualClock;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.Errors;

/**
 * Transactional producer that sends each request to a Kafka broker and to Tidemark. Checks that the two responses are
 * equal. Used by one thread.
 */
final class KafkaAndTidemarkProducer {
    private static final int TRANSACTIONAL_BIT = 0x10;
    private static final AtomicInteger IDS = new AtomicInteger();

    private final KafkaAndTidemarkLog logs;
    private final KafkaTransactions broker;
    private final TidemarkTransactions tidemark;
    private final String transactionalId = "transactions-" + IDS.incrementAndGet();
    private Optional<ProducerEpoch> current = Optional.empty();
    private int sequence;

    KafkaAndTidemarkProducer(KafkaAndTidemarkLog logs) {
        this.logs = logs;
        this.broker = new KafkaTransactions(KafkaBroker.running().connect());
        this.tidemark = new TidemarkTransactions(logs);
    }

    /**
     * Creates another producer, with its own transactional id. It writes to the same Kafka broker and Tidemark instance
     * as this producer.
     */
    KafkaAndTidemarkProducer other() {
        return new KafkaAndTidemarkProducer(logs);
    }

    KafkaAndTidemarkLog logs() {
        return logs;
    }

    /**
     * Returns the producer id and epoch of the open transaction. If no transaction is open, returns the producer id and
     * epoch of the next one.
     */
    ProducerEpoch current() {
        return current.orElseThrow();
    }

    /** Requests a producer id and epoch from the broker, unless this producer already has them. */
    void begin() {
        if (current.isEmpty()) {
            current = Optional.of(broker.init(transactionalId));
            sequence = 0;
        }
    }

    void append(String topic, RawBatch batch) {
        assertThat(logs.produce(topic, batch.bytes()).error()).isEqualTo(Errors.NONE);
    }

    /**
     * Appends a batch with one record for each timestamp, as part of the transaction. The first batch opens the
     * transaction.
     */
    void write(String topic, long... timestampsMs) {
        assertThat(tryWrite(topic, current(), sequence, timestampsMs)).isEqualTo(Errors.NONE);
        sequence += timestampsMs.length;
    }

    Errors tryWrite(String topic, ProducerEpoch transaction, int baseSequence, long... timestampsMs) {
        RawBatch batch = RawBatch.of(timestampsMs).by(transaction.producerId(), transaction.epoch(), baseSequence);
        return produce(topic, transactional(batch));
    }

    /**
     * Sends a batch that has the id of this producer, but is not marked as transactional. Returns the error in the
     * response.
     */
    Errors produceOutsideTransaction(String topic, RawBatch batch) {
        return produce(
                topic,
                batch.by(current().producerId(), current().epoch(), sequence).bytes());
    }

    private Errors produce(String topic, Bytes batch) {
        logs.clock().setMillis(ManualClock.atSystemTime().millis());
        ProduceOutcome brokers = broker.produce(topic, transactionalId, batch);
        if (brokers.logAppendTimeMs() >= 0) {
            logs.clock().setMillis(brokers.logAppendTimeMs());
        }
        ProduceOutcome tidemarks = tidemark.produce(topic, transactionalId, batch);
        assertThat(tidemarks.error()).isEqualTo(brokers.error());
        if (brokers.error() == Errors.NONE) {
            assertThat(tidemarks).isEqualTo(brokers);
        }
        return brokers.error();
    }

    /**
     * Commits or aborts the transaction in Kafka and in Tidemark, and checks that both store the same marker. Returns
     * the timestamp of this marker.
     */
    long end(String topic, boolean committed) {
        ProducerEpoch ended = current();
        long high = logs.broker().listOffset(topic, -1).offset();
        current = Optional.of(broker.end(topic, transactionalId, ended, committed));
        sequence = 0;
        Bytes marker = logs.broker().marker(topic, high);
        long markerMs = ByteBuffer.wrap(marker.toByteArray()).getLong(RawBatch.MAX_TIMESTAMP);
        logs.clock().setMillis(markerMs);
        tidemark.end(topic, ended, committed);
        assertThat(logs.tidemark().fetch(topic, 0, high, 1_000).batches()).containsExactly(madeAt(marker, markerMs));
        return markerMs;
    }

    ListOffsetsOutcome listCommitted(String topic, long timestamp) {
        ListOffsetsOutcome brokers = broker.listCommitted(topic, timestamp);
        assertThat(tidemark.listCommitted(topic, timestamp)).isEqualTo(brokers);
        return brokers;
    }

    /** Checks a READ_COMMITTED timestamp lookup whose result differs on purpose between Kafka and Tidemark. */
    void listCommitted(String topic, long timestamp, ListOffsetsOutcome ofBroker, ListOffsetsOutcome ofTidemark) {
        assertThat(broker.listCommitted(topic, timestamp)).isEqualTo(ofBroker);
        assertThat(tidemark.listCommitted(topic, timestamp)).isEqualTo(ofTidemark);
    }

    /**
     * Fetches with READ_COMMITTED from Kafka and from Tidemark, and checks that the responses are equal. Ignores the
     * order of the aborted transactions. Also ignores aborted transactions that begin after the fetched batches,
     * because only Kafka returns them.
     */
    ReadCommittedResult fetchCommitted(String topic, long offset, int maxSizeBytes) {
        ReadCommittedResult brokers = sorted(broker.fetchCommitted(topic, offset, maxSizeBytes));
        assertThat(sorted(tidemark.fetchCommitted(topic, offset, maxSizeBytes)))
                .as("from %d on", offset)
                .isEqualTo(brokers);
        return brokers;
    }

    private static ReadCommittedResult sorted(ReadCommittedResult read) {
        List<Bytes> batches = read.read().batches();
        long end = batches.isEmpty() ? 0 : end(batches.getLast());
        return new ReadCommittedResult(
                read.read(),
                read.aborted().stream()
                        .filter(each -> each.firstOffset() < end)
                        .sorted(Comparator.comparingLong(ReadCommittedResult.Aborted::firstOffset))
                        .toList());
    }

    private static long end(Bytes batch) {
        ByteBuffer header = ByteBuffer.wrap(batch.toByteArray());
        return header.getLong(RawBatch.BASE_OFFSET) + header.getInt(RawBatch.LAST_OFFSET_DELTA) + 1;
    }

    /**
     * Returns a copy of a transaction marker with the given base timestamp. With LogAppendTime, this field can differ
     * between Kafka and Tidemark, so the test overwrites it before comparing their markers.
     */
    private static Bytes madeAt(Bytes marker, long timeMs) {
        byte[] batch = marker.toByteArray();
        ByteBuffer.wrap(batch).putLong(RawBatch.BASE_TIMESTAMP, timeMs);
        return RawBatch.withCrc(batch);
    }

    /**
     * Creates a topic with time-based segment rolling turned off. Test records have old timestamps, but transaction
     * markers have the current time. So Kafka would start a new segment at each marker, and its timestamp lookups could
     * then miss records.
     */
    String topic(String... configs) {
        String[] all = Arrays.copyOf(configs, configs.length + 2);
        all[configs.length] = "segment.ms";
        all[configs.length + 1] = Long.toString(Long.MAX_VALUE);
        return logs.topic(all);
    }

    static Bytes transactional(RawBatch batch) {
        return batch.forged(header -> header.putShort(
                RawBatch.ATTRIBUTES, (short) (header.getShort(RawBatch.ATTRIBUTES) | TRANSACTIONAL_BIT)));
    }
}
