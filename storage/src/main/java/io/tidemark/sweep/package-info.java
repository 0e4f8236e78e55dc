/**
 * Maintenance that does not belong to a single partition. It deletes the items of deleted topics, and objects that no
 * item refers to. It also adds missing entries to the maintenance queue.
 *
 * <p>The sweep never deletes an object that is still needed. It has three steps:
 *
 * <ol>
 *   <li>Write a time F (the floor) into each head. F is at least one hour ago. After that, no batch object that is
 *       older than F can be committed.
 *   <li>Read the heads, then the pages and segments, and collect the ids of all objects that they refer to. At the same
 *       time, maintenance may move references to other items. This is safe, because a moved reference points to an
 *       object whose id is already collected, or to an object that is younger than F.
 *   <li>Delete the objects that are older than F and whose ids were not collected. No item refers to these objects, and
 *       no item can refer to them later.
 * </ol>
 *
 * <p>A head that is created during the sweep belongs to a new topic, and its floor is above F. If a head, page or
 * segment cannot be read, the sweep does not know all referenced objects, and deletes nothing.
 */
@NullMarked
package io.tidemark.sweep;

import org.jspecify.annotations.NullMarked;
