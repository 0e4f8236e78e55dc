/**
 * Log compaction: keeps only the newest record of each key.
 *
 * <p>Compacting a partition (a "pass") takes three steps:
 *
 * <ol>
 *   <li>Read the record keys that are not compacted yet into a map of limited size.
 *   <li>Read all segments in offset order. Rewrite each segment that contains outdated records.
 *   <li>Advance the offset {@code cleaned} in the partition head. Everything below it is now compacted.
 * </ol>
 *
 * <p>If time runs out, the next maintenance run resumes the compaction.
 *
 * <p>Compaction stops if another process changes a segment. That segment may still hold an old record of a deleted key.
 * If compaction continued and removed the key's tombstone, the old record would reappear.
 *
 * <p>Source of the rules: {@code org.apache.kafka.storage.internals.log.Cleaner}, KIP-58, KIP-354, KIP-534.
 */
@NullMarked
package io.tidemark.compaction;

import org.jspecify.annotations.NullMarked;
