package io.tidemark.schemas.record;

import io.tidemark.record.Bytes;
import io.tidemark.record.KafkaError;
import io.tidemark.record.KafkaErrorDetails;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.ValueCheck;
import io.tidemark.schemas.registry.RegisteredSchema;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Checks that the values of one batch fit live versions of a subject. Used by one thread. */
final class BatchValueCheck implements ValueCheck {
    /** Each value has its own limits, but a batch can have a million values. */
    static final Duration TIME_LIMIT = Duration.ofSeconds(10);

    /** After this many values that have used up their limits, the rest of the batch is refused unseen. */
    static final int MAX_COSTLY_VALUES = 5;

    private static final int VALUES_PER_LOOK_AT_THE_CLOCK = 8;

    private final String subject;
    private final RecordSchemas subjects;
    private final SchemaFinder schemas;
    private final Clock clock;
    private final long endMs;
    private Optional<RecordSchemas.LiveVersions> live;
    private boolean hasReadSubject;
    private Optional<Accepted> last = Optional.empty();
    private int values;
    private int costlyValues;

    /** A schema that belongs to the subject. Most batches have only one. */
    private record Accepted(SchemaTag tag, int id, Codec codec) {}

    BatchValueCheck(String subject, RecordSchemas subjects, SchemaFinder schemas, Clock clock) {
        this.subject = subject;
        this.subjects = subjects;
        this.schemas = schemas;
        this.clock = clock;
        this.endMs = clock.millis() + TIME_LIMIT.toMillis();
        this.live = subjects.cached(subject);
    }

    @Override
    public Optional<KafkaErrorDetails> refusal(Bytes value, List<RecordHeader> headers) {
        if (++values % VALUES_PER_LOOK_AT_THE_CLOCK == 0 && clock.millis() > endMs) {
            return Optional.of(new KafkaErrorDetails(
                    KafkaError.MESSAGE_TOO_LARGE,
                    "the batch takes more than " + TIME_LIMIT.toSeconds()
                            + " seconds to validate; send smaller batches"));
        }
        if (costlyValues == MAX_COSTLY_VALUES) {
            return invalid("the value was not validated, because earlier ones have exceeded the limits");
        }
        return TaggedBytes.find(RecordPart.VALUE, value, headers)
                .map(this::refusal)
                .orElseGet(() -> invalid("the value names no schema, but the topic needs one of " + subject));
    }

    private Optional<KafkaErrorDetails> refusal(TaggedBytes data) {
        if (last.isEmpty() || !last.get().tag().equals(data.tag())) {
            Optional<RegisteredSchema> schema = schemas.find(RecordPart.VALUE, data.tag());
            if (schema.isEmpty()) {
                return invalid("the registry has no schema with the " + data.tag());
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
            costlyValues += e.isCostly() ? 1 : 0;
            return invalid("the value does not fit schema " + last.get().id() + ": " + e.getMessage());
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
