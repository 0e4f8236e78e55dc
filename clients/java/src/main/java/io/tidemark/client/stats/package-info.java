/** Aggregates records for the client and the CLI. Internal: it can change in any release. */
@NullMarked
package io.tidemark.client.stats;

import org.jspecify.annotations.NullMarked;
