package io.tidemark.audit;

import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.Set;

/**
 * Says which data an audit checks, and how thoroughly.
 *
 * @param deep whether to read and check every batch, instead of only checking that its object exists
 * @param maxOrphanAge how long an unused object may wait for the sweep to delete it; one day more for a segment. The
 *     audit reports an older unused object only if the last sweep is also older than this limit.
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

    public static AuditScope everything() {
        return new AuditScope(true, DEFAULT_MAX_ORPHAN_AGE);
    }
}
