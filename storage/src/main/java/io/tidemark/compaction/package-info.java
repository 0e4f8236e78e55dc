/**
 * Log compaction: keeps only the newest record of each key.
 *
 * <p>A compaction pass has three steps:
 *
 * <ol>
 *   <li>Read the record keys that are not compacted yet into a map of limited size.
 *   <li>Read all segments in offset order. Rewrite each segment that contains outdated records.
 *   <li>Advance the offset {@code cleaned} in the partition head. Everything below it is now compacted.
 * </ol>
 *
 * <p>If a maintenance run reaches its time limit, the next run continues the pass.
 *
 * <p>If another process changes a segment during the pass, the pass stops. Otherwise, the pass could remove a tombstone
 * while an older record with the same key still exists. Readers would then see the old record again.
 *
 * <p>Source of the rules: {@code org.apache.kafka.storage.internals.log.Cleaner}, KIP-58, KIP-354, KIP-534.
 */
@NullMarked
package io.tidemark.compaction;

import org.jspecify.annotations.NullMarked;
