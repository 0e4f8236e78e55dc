/**
 * Deletes the items of deleted topics, and orphan objects: objects that no item refers to. Also adds missing entries to
 * the maintenance queue.
 *
 * <p>Orphans are removed by mark-and-sweep garbage collection:
 *
 * <ol>
 *   <li>Write a cutoff time ({@code objectCutoffMs}) into each partition head. The partition then rejects batches
 *       uploaded before the cutoff. If other processes can write too, as on AWS, the cutoff is at least one hour ago.
 *       This gives their in-flight appends time to commit.
 *   <li>Mark all referenced batch objects. Read each partition's head first, then its pages. If any read fails, delete
 *       nothing.
 *   <li>Delete the objects that are older than the cutoff and were not marked.
 *   <li>List the objects of segments. For each page of the list, read the items that could refer to them, delete the
 *       others, and save the position.
 * </ol>
 *
 * <p>A table can be restored to an earlier time, and then refers to objects that are orphans today. So a sweep only notes an
 * orphan in the bucket. A later sweep deletes it, if it is still one and its {@link io.tidemark.sweep.RestoreWindow} has ended.
 * Only the table that {@linkplain io.tidemark.sweep.BucketOwnership owns the bucket} sweeps.
 *
 * <p>Changes during the sweep are safe:
 *
 * <ul>
 *   <li>Sealing moves references from the head to a page. The sweep reads the head first, so it cannot miss them.
 *   <li>A merge writes a new segment, which is too young to be deleted.
 *   <li>The sweep may miss a partition that is created meanwhile. That partition cannot refer to old objects: it starts
 *       with a cutoff a few minutes before its creation.
 * </ul>
 */
@NullMarked
package io.tidemark.sweep;

import org.jspecify.annotations.NullMarked;
