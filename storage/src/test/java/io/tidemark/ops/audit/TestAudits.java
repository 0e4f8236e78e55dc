package io.tidemark.ops.audit;

/** Scopes of audits for tests. */
public final class TestAudits {
    /** Checks all topics, and reads each batch. */
    public static final AuditScope EVERYTHING = new AuditScope(true, AuditScope.DEFAULT_MAX_ORPHAN_AGE);

    private TestAudits() {}
}
