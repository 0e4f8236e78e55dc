package io.tidemark.ops.audit;

import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.Set;

/**
 * Says which data an audit checks, and how thoroughly.
 *
 * @param deep whether to read and check every batch, instead of only checking that its object exists
 * @param maxOrphanAge used to detect that the sweep no longer runs. The audit reports an unused object if both the
 *     object and the last sweep are older than this. For segment objects, the age limit is one day longer, because the
 *     sweep keeps them one day longer.
 * @param topics the topics to check; if empty, all stored data is checked
 */
public record AuditScope(boolean deep, Duration maxOrphanAge, Set<TopicName> topics) {
    /** Time that the sweep may need to delete an unused object: one day until it starts, and one day to finish. */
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
}
