/**
 * Implements Kafka's protocol, so that unchanged clients and tools work. {@link io.tidemark.server.kafka.KafkaServer}
 * listens on a port. The subpackages handle the requests. Most request types have their own class, such as
 * {@code FetchApi}.
 */
@NullMarked
package io.tidemark.server.kafka;

import org.jspecify.annotations.NullMarked;
