package io.tidemark.ops.audit;

/**
 * A problem that an audit has found in the stored data.
 *
 * @param where the location of the problem, such as {@code orders-0 offset 42} or the key of an object
 * @param detail what is wrong there, as a text for the operator
 */
public record AuditFinding(AuditRule rule, String where, String detail) {}
