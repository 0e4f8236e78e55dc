package io.tidemark.audit;

import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.Set;

/**
 * Says which data an audit checks, and how thoroughly.
 *
 * @param deep if true, reads and checks every batch; if false, only checks that the objects of the batches exist
 * @param maxOrphanAge age limit for orphans, which are objects that no item refers to. The audit reports older orphans,
 *     unless a sweep has started within the last {@code maxOrphanAge}. For segment objects, the limit is one day
 *     longer.
 * @param topics the topics to check; if empty, all stored data is checked
 */
public record AuditScope(boolean deep, Duration maxOrphanAge, Set<TopicName> topics) {
    /**
     * If an object without references is older than this, the audit reports a problem. Sweeps should delete such an
     * object earlier: a sweep starts every day, and needs at most one more day to finish.
     */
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
