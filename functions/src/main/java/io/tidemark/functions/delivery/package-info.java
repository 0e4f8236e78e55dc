/**
 * Subscriptions: the HTTP operations that manage them, and the Lambda functions {@code wake} and {@code deliver}.
 * Records reach a function as the event of Lambda's own Kafka trigger.
 */
@NullMarked
package io.tidemark.functions.delivery;

import org.jspecify.annotations.NullMarked;
