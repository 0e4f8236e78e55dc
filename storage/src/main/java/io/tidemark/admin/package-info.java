/**
 * Creates, deletes, describes, lists and configures topics.
 *
 * <p>A topic consists of many items, which are written one after the other. A purge entry is an item that asks
 * maintenance to delete the leftovers of a topic. The following order of writes is crash-safe:
 *
 * <ul>
 *   <li>To create a topic, write a purge entry, then one head for each partition, then the topic item. <b>Writing the
 *       topic item commits the new topic.</b> At the end, delete the purge entry.
 *   <li>To delete a topic, write a purge entry, and mark the topic item as deleting. Then delete all heads, and finally
 *       the topic item. So when the topic name becomes free, no append to the old topic can succeed any more.
 * </ul>
 *
 * <p>After a crash, a new topic exists completely or not at all. The client can retry its request to complete the
 * creation or deletion.
 */
@NullMarked
package io.tidemark.admin;

import org.jspecify.annotations.NullMarked;
