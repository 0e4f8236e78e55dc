/**
 * The long-running host: one process with an HTTP port, Kafka's port and schedules. The package {@code http} passes
 * requests to the module {@code api}, and the package {@code kafka} speaks Kafka's protocol.
 */
@NullMarked
package io.tidemark.server;

import org.jspecify.annotations.NullMarked;
