/**
 * Scheduled maintenance, with one class per step, such as sealing or merging.
 *
 * <p>Steps are idempotent, so they can be repeated after a crash.
 *
 * <p>Each step commits with one conditional update of the partition head. Concurrent appends do not make this update
 * fail. If two processes run the same step, only one commits.
 */
@NullMarked
package io.tidemark.maintenance;

import org.jspecify.annotations.NullMarked;
