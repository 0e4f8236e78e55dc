package io.tidemark.schemas.record;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.CpuLimit;
import io.tidemark.concurrent.CpuLimitException;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.ValueCheck;
import io.tidemark.schemas.registry.RegisteredSchema;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Checks that the values of one batch fit live versions of a subject. Used by one thread. */
final class BatchValueCheck implements ValueCheck {
    /** If the request has used less time before this batch, the batch alone is too costly. */
    private static final Duration LITTLE = CpuLimit.MAX.dividedBy(10);

    private final String subject;
    private final RecordSchemas subjects;
    private final SchemaFinder schemas;
    private final boolean hasWholeBudget = CpuBudget.used().compareTo(LITTLE) < 0;
    private Optional<RecordSchemas.LiveVersions> live;
    private boolean hasReadSubject;
    private Optional<Accepted> last = Optional.empty();

    /** A schema that belongs to the subject. Most batches have only one. */
    private record Accepted(SchemaTag tag, int id, Codec codec) {}

    BatchValueCheck(String subject, RecordSchemas subjects, SchemaFinder schemas) {
        this.subject = subject;
        this.subjects = subjects;
        this.schemas = schemas;
        this.live = subjects.cached(subject);
    }

    @Override
    public Optional<KafkaErrorDetails> refusal(Bytes value, List<RecordHeader> headers) {
        try {
            CpuBudget.check("Send smaller batches, because these values are slow to validate.");
        } catch (CpuLimitException e) {
            // A batch must not fail for good because of other batches.
            KafkaError error =
                    hasWholeBudget && !e.isBusy() ? KafkaError.MESSAGE_TOO_LARGE : KafkaError.REQUEST_TIMED_OUT;
            return Optional.of(new KafkaErrorDetails(error, String.valueOf(e.getMessage())));
        }
        return TaggedBytes.find(RecordPart.VALUE, value, headers)
                .map(this::refusal)
                .orElseGet(() -> invalid("the value has no schema id, but the topic requires a schema of " + subject));
    }

    private Optional<KafkaErrorDetails> refusal(TaggedBytes data) {
        if (last.isEmpty() || !last.get().tag().equals(data.tag())) {
            Optional<RegisteredSchema> schema = schemas.find(data.tag());
            if (schema.isEmpty()) {
                return invalid(schemas.causeOfMiss(data.tag()));
            }
            if (!isLive(schema.get())) {
                return invalid("the schema with the " + data.tag() + " is not a live version of " + subject);
            }
            last = Optional.of(new Accepted(data.tag(), schema.get().id(), schemas.codecOf(schema.get())));
        }
        try {
            last.get().codec().check(data);
            return Optional.empty();
        } catch (MisfitException e) {
            return invalid("the value does not match schema " + last.get().id() + ": " + e.getMessage());
        }
    }

    /** Reads the subject again before it refuses, because the cache may not know a new version. */
    private boolean isLive(RegisteredSchema schema) {
        if (!hasReadSubject && !contains(schema)) {
            live = Optional.of(subjects.read(subject));
            hasReadSubject = true;
        }
        return contains(schema);
    }

    private boolean contains(RegisteredSchema schema) {
        return live.filter(known -> known.fingerprints().contains(schema.fingerprint()))
                .isPresent();
    }

    private static Optional<KafkaErrorDetails> invalid(String message) {
        return Optional.of(new KafkaErrorDetails(KafkaError.INVALID_RECORD, message));
    }
}
