package io.tidemark.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.producer.ProducerState.Batch;
import io.tidemark.producer.SequenceRules.Verdict;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.store.SeededTestRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.BatchMetadata;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.ProducerAppendInfo;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends random batches of one producer to Tidemark's rules and to Kafka's class {@link ProducerStateManager}. Both must
 * give the same results.
 */
final class KafkaSequenceRulesTest {
    private static final int HISTORIES = 200;
    private static final int BATCHES = 200;
    private static final long PRODUCER = 9;

    @TempDir
    Path directory;

    @Test
    void randomSequencesAreAcceptedOrRejectedAsInKafka() throws IOException {
        for (long seed : SeededTestRunner.seeds(HISTORIES)) {
            compare(seed);
        }
    }

    private void compare(long seed) throws IOException {
        Random random = new Random(seed);
        ProducerStateManager kafka = new ProducerStateManager(
                new TopicPartition("judge", 0),
                directory.toFile(),
                900_000,
                new ProducerStateManagerConfig(86_400_000, false),
                Time.SYSTEM);
        Optional<ProducerState> ours = Optional.empty();
        List<SequenceRange> sent = new ArrayList<>();
        long high = 0;
        for (int i = 0; i < BATCHES; i++) {
            SequenceRange next = next(random, ours, sent);
            Verdict verdict = SequenceRules.decide(ours, next.idAndSequence(), next.count());

            assertThat(summary(verdict))
                    .as("seed %d, batch %d: %s", seed, i, next)
                    .isEqualTo(judged(kafka, next, high));
            if (verdict instanceof Verdict.Next appended) {
                ours = Optional.of(new ProducerState(
                        next.idAndSequence().producerEpoch(),
                        appended.nextSequence(),
                        1,
                        Stream.concat(Stream.of(new Batch(next.count(), high)), appended.kept().stream())
                                .toList()));
                sent.add(next);
                high += next.count();
            }
        }
        assertThat(high).as("seed %d appends something", seed).isPositive();
    }

    private record SequenceRange(ProducerIdAndSequence idAndSequence, int count) {}

    /**
     * Returns a random batch: the next in sequence, a duplicate, or one out of order. Sequences start near
     * {@code Integer.MAX_VALUE}, to test the wraparound.
     */
    private static SequenceRange next(Random random, Optional<ProducerState> known, List<SequenceRange> sent) {
        int choice = random.nextInt(100);
        int count = 1 + random.nextInt(choice % 2 == 0 ? 3 : Integer.MAX_VALUE / 4);
        if (known.isEmpty()) {
            return new SequenceRange(idAndSequence(random.nextInt(3), Integer.MAX_VALUE - random.nextInt(20)), count);
        }
        int epoch = known.get().epoch();
        if (choice < 50) {
            return new SequenceRange(idAndSequence(epoch, known.get().nextSequence()), count);
        }
        if (choice < 80) {
            return sent.get(Math.max(0, sent.size() - 1 - random.nextInt(7)));
        }
        if (choice < 90) {
            return new SequenceRange(
                    idAndSequence(epoch, SequenceNumbers.after(known.get().nextSequence(), random.nextInt(5))), count);
        }
        int anyEpoch = Math.max(0, epoch - 1 + random.nextInt(3));
        return new SequenceRange(idAndSequence(anyEpoch, random.nextInt(3) * random.nextInt(5)), count);
    }

    private static ProducerIdAndSequence idAndSequence(int epoch, int baseSequence) {
        return new ProducerIdAndSequence(PRODUCER, (short) epoch, baseSequence);
    }

    private static String summary(Verdict verdict) {
        if (verdict instanceof Verdict.AlreadyAppended duplicate) {
            return "duplicate of " + duplicate.baseOffset();
        }
        return verdict instanceof Verdict.InvalidBatch refused
                ? refused.details().error().name()
                : "next";
    }

    /** Returns Kafka's result for the batch: "next" (accepted), "duplicate of" an offset, or the name of an error. */
    private static String judged(ProducerStateManager kafka, SequenceRange next, long high) {
        ProducerIdAndSequence idAndSequence = next.idAndSequence();
        int lastSequence = SequenceNumbers.after(idAndSequence.baseSequence(), next.count() - 1);
        Optional<BatchMetadata> duplicate = kafka.lastEntry(PRODUCER)
                .filter(entry -> entry.producerEpoch() == idAndSequence.producerEpoch())
                .map(ProducerStateEntry::batchMetadata)
                .flatMap(batches -> batches.stream()
                        .filter(batch ->
                                batch.firstSeq() == idAndSequence.baseSequence() && batch.lastSeq() == lastSequence)
                        .findFirst());
        if (duplicate.isPresent()) {
            return "duplicate of " + duplicate.get().firstOffset();
        }
        ProducerAppendInfo append = kafka.prepareUpdate(PRODUCER, AppendOrigin.CLIENT);
        try {
            append.appendDataBatch(
                    idAndSequence.producerEpoch(),
                    idAndSequence.baseSequence(),
                    lastSequence,
                    1_700_000_000_000L,
                    new LogOffsetMetadata(high),
                    high + next.count() - 1,
                    false);
        } catch (OutOfOrderSequenceException _) {
            return KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER.name();
        } catch (InvalidProducerEpochException _) {
            return KafkaError.INVALID_PRODUCER_EPOCH.name();
        }
        kafka.update(append);
        return "next";
    }
}
