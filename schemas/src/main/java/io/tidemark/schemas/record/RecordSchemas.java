package io.tidemark.schemas.record;

import io.tidemark.RecordPlugins;
import io.tidemark.concurrent.LruCache;
import io.tidemark.delivery.DeliveryFilter;
import io.tidemark.record.ValueCheck;
import io.tidemark.registry.subject.Subject;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.topic.TopicName;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** What the log needs from the registry: it validates new values, and decodes records for subscribers. Thread-safe. */
public final class RecordSchemas {
    /** A value whose version was deleted passes for at most this long. */
    static final Duration SUBJECT_MAX_AGE = Duration.ofSeconds(30);

    private static final int MAX_SUBJECTS = 1_000;
    private static final int FINGERPRINT_BYTES = 48;

    private final SchemaLookup lookup;
    private final Clock clock;
    private final LruCache<String, LiveVersions> subjects = LruCache.ofVaryingEntries(
            MAX_SUBJECTS,
            live -> 2 * LruCache.SMALL_ENTRY_BYTES
                    + FINGERPRINT_BYTES * live.fingerprints().size());

    /** The schemas of a subject's live versions. An import can give one schema several ids, so these are no ids. */
    record LiveVersions(Set<UUID> fingerprints, Instant readAt) {}

    RecordSchemas(SchemaLookup lookup, Clock clock) {
        this.lookup = lookup;
        this.clock = clock;
    }

    /** Returns the plugins that validate and decode records with the schemas of a registry. */
    public static RecordPlugins plugins(SchemaRegistry registry, DeliveryFilter.Compiler filters, Clock clock) {
        RecordSchemas schemas = new RecordSchemas(registry.lookup(), clock);
        return new RecordPlugins(schemas::newCheck, () -> new RecordDecoder(registry.lookup())::decode, filters);
    }

    ValueCheck newCheck(TopicName topic) {
        return new BatchValueCheck(Subject.forValuesOf(topic), this, new SchemaFinder(lookup));
    }

    Optional<LiveVersions> cached(String subject) {
        Instant oldest = clock.instant().minus(SUBJECT_MAX_AGE);
        return subjects.get(subject).filter(live -> live.readAt().isAfter(oldest));
    }

    LiveVersions read(String subject) {
        Instant now = clock.instant();
        LiveVersions live = new LiveVersions(
                lookup.subject(subject).liveVersions().stream()
                        .map(SubjectVersion::fingerprint)
                        .collect(Collectors.toUnmodifiableSet()),
                now);
        subjects.put(subject, live);
        return live;
    }
}
