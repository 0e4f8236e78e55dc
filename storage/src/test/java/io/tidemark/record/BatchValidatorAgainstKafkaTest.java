package io.tidemark.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.RecordError;
import io.tidemark.common.ResultOrError;
import io.tidemark.store.SeededTestRunner;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.junit.jupiter.api.Test;

/**
 * Validates random batches with Tidemark and with Kafka's own classes. Both must accept the same batches and store the
 * same bytes. Only the differences in {@link Difference} are allowed.
 */
@Exhaustive
class BatchValidatorAgainstKafkaTest {
    private static final int CASES = 5_000;
    private static final long SEED_WITH_KEY_LENGTH_MINUS_FIVE = 572598351;
    private static final long SEED = SeededTestRunner.firstSeed(20260101L);

    private final BatchValidator validator = new BatchValidator(16 << 20, /* collectsTimeEntries= */ true);
    private final Map<Difference, Integer> differences = new EnumMap<>(Difference.class);
    private final Set<Errors> equalErrors = EnumSet.noneOf(Errors.class);
    private final Set<Errors> errorsInsteadOfUnknown = EnumSet.noneOf(Errors.class);
    private int equalBatches;
    private int equalRejections;

    /** Cases in which Tidemark deliberately differs from Kafka, each with the error that Tidemark returns. */
    private enum Difference {
        LOG_APPEND_TIME_ON_A_CREATE_TIME_TOPIC(Errors.INVALID_TIMESTAMP),
        WRONG_DELTAS_IN_A_BATCH_THAT_KEEPS_ITS_CODEC(Errors.INVALID_RECORD),
        UNUSED_ATTRIBUTE_BITS(Errors.INVALID_RECORD),
        NEGATIVE_PRODUCER_EPOCH(Errors.INVALID_RECORD),
        TRANSACTION_WITHOUT_A_PRODUCER(Errors.INVALID_RECORD),
        NEGATIVE_TIMESTAMP_IN_ANOTHER_CODEC(Errors.INVALID_TIMESTAMP),
        RECORD_LENGTH_THAT_KAFKA_DOES_NOT_CHECK(Errors.INVALID_RECORD),
        /** Each negative length means null. Kafka writes -1 when it recompresses, and Tidemark keeps the bytes. */
        LENGTH_BELOW_MINUS_ONE_IN_ANOTHER_CODEC(Errors.NONE),
        /**
         * A batch has a producer id below -1, and must be recompressed with the topic's codec. Kafka rejects this
         * batch. Tidemark accepts it as a batch without a producer.
         */
        PRODUCER_ID_BELOW_MINUS_ONE_IN_ANOTHER_CODEC(Errors.NONE);

        private final Errors error;

        Difference(Errors error) {
            this.error = error;
        }
    }

    @Test
    void randomBatchesAreValidatedAndStoredAsInKafka() {
        for (int i = 0; i < CASES; i++) {
            compare(SEED + i);
        }
        compare(SEED_WITH_KEY_LENGTH_MINUS_FIVE);

        System.out.printf(
                "seed %d: %d equal batches, %d equal errors %s, intended differences %s, instead of"
                        + " UNKNOWN_SERVER_ERROR %s%n",
                SEED, equalBatches, equalRejections, equalErrors, differences, errorsInsteadOfUnknown);
        assertThat(equalBatches).isGreaterThan(CASES / 4);
        assertThat(equalRejections).isGreaterThan(CASES / 10);
        assertThat(equalErrors).isEqualTo(KafkaValidator.knownErrors());
        assertThat(errorsInsteadOfUnknown).contains(Errors.INVALID_RECORD);
        assertThat(differences).containsOnlyKeys(Difference.values());
    }

    private void compare(long seed) {
        RandomBatch batch = RandomBatch.of(new SplittableRandom(seed));
        KafkaValidator.ValidationResult kafka = KafkaValidator.validate(batch.raw(), batch.rules(), RandomBatch.NOW_MS);
        KafkaValidator.ValidationResult tidemark = validate(batch);
        Errors error = tidemark.error();
        if (tidemark.equals(kafka)) {
            countEqual(error);
            return;
        }
        if (kafka.error() == Errors.UNKNOWN_SERVER_ERROR && error != Errors.NONE) {
            errorsInsteadOfUnknown.add(error);
            return;
        }
        if (error == Errors.NONE
                && kafka.error() == Errors.NONE
                && spellNullDifferently(kafka.stored(), tidemark.stored())) {
            differences.merge(Difference.LENGTH_BELOW_MINUS_ONE_IN_ANOTHER_CODEC, 1, Integer::sum);
            return;
        }
        boolean rejectsMoreRecords = error != Errors.NONE
                && error == kafka.error()
                && tidemark.invalidRecords().containsAll(kafka.invalidRecords());
        List<Difference> reasons = possibleDifferences(batch).stream()
                .filter(reason -> reason.error == error || rejectsMoreRecords)
                .toList();
        assertThat(reasons)
                .as("reason for a difference with seed %d: %s%nKafka %s%nTidemark %s", seed, batch, kafka, tidemark)
                .isNotEmpty();
        reasons.forEach(reason -> differences.merge(reason, 1, Integer::sum));
    }

    private KafkaValidator.ValidationResult validate(RandomBatch batch) {
        ResultOrError<ValidatedBatch> answer = validator.prepare(
                batch.raw(), batch.rules(), Optional.empty(), Instant.ofEpochMilli(RandomBatch.NOW_MS));
        if (answer instanceof ResultOrError.Success<ValidatedBatch> success) {
            return KafkaValidator.ValidationResult.accepted(
                    success.value().bytes(), success.value().maxTimestampMs());
        }
        KafkaErrorDetails refusal = ((ResultOrError.Failure<ValidatedBatch>) answer).details();
        List<Integer> invalidRecords =
                refusal.recordErrors().stream().map(RecordError::batchIndex).toList();
        return KafkaValidator.ValidationResult.rejected(
                Errors.forCode(refusal.error().code()), invalidRecords);
    }

    /** Kafka reads equal records of equal sizes, under equal headers, but from other bytes. */
    private static boolean spellNullDifferently(Bytes one, Bytes other) {
        int from = HandmadeBatchBuilder.ATTRIBUTES;
        int length = HandmadeBatchBuilder.PAYLOAD - from;
        return one.part(from, length).equals(other.part(from, length))
                && Utils.toList(parse(one)).equals(Utils.toList(parse(other)))
                && !inflate(one).equals(inflate(other));
    }

    private static Bytes inflate(Bytes batch) {
        try (InputStream records = parse(batch).recordInputStream(BufferSupplier.NO_CACHING)) {
            return Bytes.wrap(records.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static DefaultRecordBatch parse(Bytes batch) {
        return (DefaultRecordBatch) MemoryRecords.readableRecords(batch.sharedWritableBuffer())
                .batches()
                .iterator()
                .next();
    }

    private void countEqual(Errors error) {
        if (error == Errors.NONE) {
            equalBatches++;
        } else {
            equalRejections++;
            equalErrors.add(error);
        }
    }

    /** Returns the intended differences between Tidemark and Kafka that this batch can cause. */
    private static Set<Difference> possibleDifferences(RandomBatch input) {
        Set<Difference> reasons = EnumSet.noneOf(Difference.class);
        DefaultRecordBatch batch = parse(input.raw());
        int attributes = input.raw().asByteBuffer().getShort(HandmadeBatchBuilder.ATTRIBUTES);
        if ((attributes & 0x08) != 0 && input.rules().timestampType() == TimestampType.CREATE_TIME) {
            reasons.add(Difference.LOG_APPEND_TIME_ON_A_CREATE_TIME_TOPIC);
        }
        if ((attributes & 0xFFC0) != 0) {
            reasons.add(Difference.UNUSED_ATTRIBUTE_BITS);
        }
        if (batch.hasProducerId() && batch.producerEpoch() < 0) {
            reasons.add(Difference.NEGATIVE_PRODUCER_EPOCH);
        }
        if (batch.isTransactional() && !batch.hasProducerId()) {
            reasons.add(Difference.TRANSACTION_WITHOUT_A_PRODUCER);
        }
        boolean changesCodec = input.rules()
                .compression()
                .filter(codec -> codec.compression().type().id != (attributes & 7))
                .isPresent();
        if (batch.producerId() < -1 && changesCodec) {
            reasons.add(Difference.PRODUCER_ID_BELOW_MINUS_ONE_IN_ANOTHER_CODEC);
        }
        try {
            int index = 0;
            for (Record record : batch) {
                boolean deltaWrong = record.offset() != index++;
                if (deltaWrong && !changesCodec) {
                    reasons.add(Difference.WRONG_DELTAS_IN_A_BATCH_THAT_KEEPS_ITS_CODEC);
                }
                if (record.timestamp() < -1 && changesCodec) {
                    reasons.add(Difference.NEGATIVE_TIMESTAMP_IN_ANOTHER_CODEC);
                }
            }
        } catch (RuntimeException _) {
            reasons.add(Difference.RECORD_LENGTH_THAT_KAFKA_DOES_NOT_CHECK);
        }
        return reasons;
    }
}
