/**
 * Cluster membership, and leader election for the partitions of internal topics. A cluster is the set of servers that
 * share the same stores.
 */
@NullMarked
package io.tidemark.cluster;

import org.jspecify.annotations.NullMarked;
