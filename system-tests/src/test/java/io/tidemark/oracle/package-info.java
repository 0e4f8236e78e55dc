/**
 * Compares Tidemark's responses with those of a real Kafka broker, which runs in the same JVM.
 *
 * <p>{@link io.tidemark.oracle.KafkaBroker} starts the broker. {@link io.tidemark.oracle.KafkaConnection} sends
 * requests to the broker without Kafka's client library, because the library could change the responses.
 *
 * <p>The tag of a test, such as {@code D34}, is the number of its case in system-tests/kafka-cases.md. If a test name ends with
 * {@code _differsFromKafka}, Tidemark differs from Kafka on purpose, and docs/reference/kafka.md gives the
 * reason.
 *
 * <p>Size limits of multi-partition fetches are not compared; see {@code MultiPartitionFetcherTest}. Produce requests
 * without records are not compared either, because a broker never responds to them.
 */
@NullMarked
package io.tidemark.oracle;

import org.jspecify.annotations.NullMarked;
