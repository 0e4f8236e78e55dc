/** Knows which servers share the stores and are alive, and chooses the leaders of partitions among them. */
@NullMarked
package io.tidemark.server.kafka.cluster;

import org.jspecify.annotations.NullMarked;
