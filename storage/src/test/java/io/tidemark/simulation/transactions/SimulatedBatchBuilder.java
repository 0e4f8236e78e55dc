package io.tidemark.simulation.transactions;

import io.tidemark.common.Bytes;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Builds the batches of one simulated producer. Each record has a unique value, such as {@code t0:17}: the name of the
 * producer and a number. Used by one thread.
 */
final class SimulatedBatchBuilder {
    private static final int MAX_RECORDS = 3;
    private static final int MAX_AGE_MS = 5_000;

    private final String sender;
    private final Clock clock;
    private final Random random;
    private int number;

    /** Batch that a simulated producer sends, and the values of its records. */
    record BatchWithValues(Bytes batch, List<String> values) {

        void acknowledged(
                ExpectedPartitionRecords partition,
                long baseOffset,
                Optional<ProducerAndTransactionNumber> transaction) {
            for (int i = 0; i < values.size(); i++) {
                partition.acknowledged(values.get(i), baseOffset + i, transaction);
            }
        }
    }

    SimulatedBatchBuilder(String sender, Clock clock, Random random) {
        this.sender = sender;
        this.clock = clock;
        this.random = random;
    }

    String sender() {
        return sender;
    }

    Random random() {
        return random;
    }

    BatchWithValues plain() {
        return next(Optional.empty(), false);
    }

    BatchWithValues idempotent(ProducerEpoch producer, int sequence) {
        return next(Optional.of(idAndSequence(producer, sequence)), false);
    }

    BatchWithValues transactional(ProducerEpoch transaction, int sequence) {
        return next(Optional.of(idAndSequence(transaction, sequence)), true);
    }

    private static ProducerIdAndSequence idAndSequence(ProducerEpoch producer, int sequence) {
        return new ProducerIdAndSequence(producer.producerId(), producer.epoch(), sequence);
    }

    private BatchWithValues next(Optional<ProducerIdAndSequence> idAndSequence, boolean transactional) {
        List<NewRecord> records = new ArrayList<>();
        List<String> values = new ArrayList<>();
        for (int i = 0; i <= random.nextInt(MAX_RECORDS); i++) {
            String value = sender + ":" + number++;
            values.add(value);
            records.add(new NewRecord(
                    clock.millis() - random.nextInt(MAX_AGE_MS),
                    Optional.empty(),
                    Optional.of(Bytes.utf8(value)),
                    List.of()));
        }
        return new BatchWithValues(
                BatchWriter.write(records, CompressionCodec.UNCOMPRESSED, idAndSequence, transactional), values);
    }
}
