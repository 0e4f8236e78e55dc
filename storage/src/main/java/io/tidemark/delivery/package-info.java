/**
 * Delivers the records of topics to functions. {@link io.tidemark.delivery.DeliveryStarter} finds partitions with
 * undelivered records, and {@link io.tidemark.delivery.PartitionDelivery} calls the function for one of them.
 * {@link io.tidemark.delivery.SubscriptionService} has all operations.
 *
 * <p>Each subscription has a cursor in each partition. Before a run calls the function, it stores a lease in the
 * cursor. After the call, it moves the cursor. Reminders ({@link io.tidemark.layout.DeliveryReminder}) make sure that a
 * crashed run is started again.
 */
@NullMarked
package io.tidemark.delivery;

import org.jspecify.annotations.NullMarked;
