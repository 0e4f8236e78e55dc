/**
 * The HTTP API for subscriptions, and the code that sends records to subscribers. Subscribers receive records in the
 * same event format as from Lambda's Kafka event source.
 */
@NullMarked
package io.tidemark.functions.delivery;

import org.jspecify.annotations.NullMarked;
