/**
 * Deletes the items of deleted topics, and orphan objects: objects that no item refers to. Also adds missing entries to
 * the maintenance queue.
 *
 * <p>Orphans are removed by mark-and-sweep garbage collection:
 *
 * <ol>
 *   <li>Write a cutoff time ({@code objectCutoffMs}) into each partition head. The partition then rejects batches
 *       uploaded before the cutoff. If other processes can write too, as on AWS, the cutoff is at least one hour
 *       ago. This gives their in-flight appends time to commit.
 *   <li>Mark all referenced objects. Read the heads first, then the pages and segments. If any read
 *       fails, delete nothing.
 *   <li>Delete the objects that are older than the cutoff and were not marked.
 * </ol>
 *
 * <p>A concurrent seal or merge is safe: its objects are either already marked or newer than the cutoff. A partition
 * that is created during the sweep starts with a later cutoff.
 */
@NullMarked
package io.tidemark.sweep;

import org.jspecify.annotations.NullMarked;
