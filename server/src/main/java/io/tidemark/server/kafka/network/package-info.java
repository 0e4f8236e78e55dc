/**
 * Receives requests and sends responses in Kafka's protocol. Kafka's own classes read and write the bytes.
 *
 * <p>The single {@link io.tidemark.server.kafka.network.NetworkThread} does all network I/O. Other threads handle the
 * requests.
 */
@NullMarked
package io.tidemark.server.kafka.network;

import org.jspecify.annotations.NullMarked;
