/**
 * Maintenance that does not belong to a single partition. It deletes the items of deleted topics, and objects that no
 * item refers to. It also adds missing entries to the maintenance queue.
 *
 * <p>The sweep is a mark-and-sweep garbage collection of objects. It has three steps:
 *
 * <ol>
 *   <li>Write a cutoff time F (the floor) into each partition head. With shared stores, F is at least one hour ago.
 *       The partition then rejects batch objects that are older than F.
 *   <li>Read the heads, then the pages and segments, and collect the ids of all objects that they refer to. At the same
 *       time, maintenance may move references to other items. This is safe: the referenced object is younger than F, or
 *       its id is already collected.
 *   <li>Delete the objects that are older than F and whose ids were not collected. No item refers to these objects, and
 *       no item can refer to them later.
 * </ol>
 *
 * <p>A head that is created during the sweep belongs to a new topic, and its floor is above F. If a head, page or
 * segment cannot be read, the collected ids are incomplete. The sweep then deletes nothing.
 */
@NullMarked
package io.tidemark.sweep;

import org.jspecify.annotations.NullMarked;
