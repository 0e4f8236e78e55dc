/**
 * The HTTP API for subscriptions, and the code that sends records to subscribers. Subscribers receive records in the
 * same event format as from Lambda's Kafka event source.
 */
@NullMarked
package io.tidemark.api.delivery;

import org.jspecify.annotations.NullMarked;
