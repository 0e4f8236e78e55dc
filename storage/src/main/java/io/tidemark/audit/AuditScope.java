package io.tidemark.audit;

import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.Set;

/**
 * Says which data an audit checks, and how thoroughly.
 *
 * @param deep if true, reads and checks every batch; if false, only checks that the objects of the batches exist
 * @param maxOrphanAge age at which an orphan object is reported; segment objects get one extra day. Orphans are not
 *     reported if garbage collection started within this time.
 * @param topics the topics to check; if empty, all stored data is checked
 */
public record AuditScope(boolean deep, Duration maxOrphanAge, Set<TopicName> topics) {
    /** Default age at which an orphan object is reported. Garbage collection starts daily and can take another day. */
    public static final Duration DEFAULT_MAX_ORPHAN_AGE = Duration.ofDays(2);

    public AuditScope {
        topics = Set.copyOf(topics);
    }

    /** Creates a scope for an audit of all stored data. */
    public AuditScope(boolean deep, Duration maxOrphanAge) {
        this(deep, maxOrphanAge, Set.of());
    }

    public static AuditScope quick() {
        return new AuditScope(false, DEFAULT_MAX_ORPHAN_AGE);
    }

    public static AuditScope everything() {
        return new AuditScope(true, DEFAULT_MAX_ORPHAN_AGE);
    }
}
