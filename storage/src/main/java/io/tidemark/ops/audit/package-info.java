/**
 * Checks all stored data for errors, such as lost objects and damaged items. {@link io.tidemark.ops.audit.AuditRule}
 * lists what is checked. An audit never changes anything.
 *
 * <p>An audit is independent of the normal read path, and can run while the log is in use. Data that moves during the
 * audit can cause a false alarm. In that case, the audit checks the partition again.
 */
@NullMarked
package io.tidemark.ops.audit;

import org.jspecify.annotations.NullMarked;
