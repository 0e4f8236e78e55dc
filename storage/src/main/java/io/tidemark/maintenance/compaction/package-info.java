/**
 * Log compaction: keeps only the newest record of each key.
 *
 * <p>Compacting a partition (a "pass") takes three steps:
 *
 * <ol>
 *   <li>Read the records that are not compacted yet. Store the newest offset of each key in a map of limited size.
 *   <li>Read all segments in offset order. Rewrite each segment that contains outdated records.
 *   <li>Store in the partition head up to which offset the log is now compacted (the field {@code cleaned}).
 * </ol>
 *
 * <p>If time runs out, the next maintenance run resumes the compaction.
 *
 * <p>If another process changes a segment during step 2, compaction stops instead of skipping that segment. The segment
 * may still hold an old value of a deleted key. If compaction went on and removed the key's tombstone, consumers would
 * see the old value again.
 *
 * <p>Source of the rules: {@code org.apache.kafka.storage.internals.log.Cleaner}, KIP-58, KIP-354, KIP-534.
 */
@NullMarked
package io.tidemark.maintenance.compaction;

import org.jspecify.annotations.NullMarked;
