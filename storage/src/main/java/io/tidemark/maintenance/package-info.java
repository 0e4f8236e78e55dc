/**
 * Scheduled maintenance, with one class per step.
 *
 * <p>Steps are idempotent. After a crash at any point, the next maintenance run repeats the step.
 *
 * <p>Each step commits with one conditional update of the partition head. The condition ignores unrelated fields, so
 * appends cause no conflicts. If two processes race on a step, the loser skips the step.
 */
@NullMarked
package io.tidemark.maintenance;

import org.jspecify.annotations.NullMarked;
