/**
 * Reads, checks and writes record batches.
 *
 * <p>This is the only package that uses the library kafka-clients. Kafka's own classes parse and compress the records.
 */
@NullMarked
package io.tidemark.record;

import org.jspecify.annotations.NullMarked;
