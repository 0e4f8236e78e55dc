/**
 * Queues: the workers of one group share the records of a topic, and acknowledge each record.
 *
 * <p>A queue has no owner. All its state is in one {@link io.tidemark.layout.ShareItem} for each partition, and any
 * process may change that at any time. Read in this order:
 *
 * <ol>
 *   <li>{@link io.tidemark.queue.SharePlan} decides a change, without I/O.
 *   <li>{@link io.tidemark.queue.ShareStore} writes it, and handles conflicts and lost replies.
 *   <li>{@link io.tidemark.queue.PartitionReceiver} is one request in one partition: write, read, correct.
 *   <li>{@link io.tidemark.queue.QueueService} chooses the partitions, with {@link io.tidemark.queue.WorkFinder}.
 *   <li>{@link io.tidemark.queue.QueueAdmin} creates, describes, moves and deletes queues.
 *   <li>{@link io.tidemark.queue.BatchService} serves Kafka's share consumers, with {@link io.tidemark.queue.JoinedUpdates}.
 * </ol>
 */
@NullMarked
package io.tidemark.queue;

import org.jspecify.annotations.NullMarked;
