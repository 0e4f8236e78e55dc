/**
 * Implements subscriptions: passes the records of a topic to a user's function, such as a Lambda function.
 * {@link io.tidemark.delivery.SubscriptionDeliveryStarter} finds partitions with undelivered records.
 * {@link io.tidemark.delivery.PartitionDeliveryWorker} delivers the records of one partition.
 * {@link io.tidemark.delivery.SubscriptionService} is the entry point.
 *
 * <p>Each subscription has a cursor in each partition. A delivery takes a lease on the cursor, invokes the function,
 * and then advances the cursor. After a crash or a pause, the check of each minute starts the delivery again.
 */
@NullMarked
package io.tidemark.delivery;

import org.jspecify.annotations.NullMarked;
