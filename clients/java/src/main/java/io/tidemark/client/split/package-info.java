/**
 * Reads the splits of a time range side by side, and merges them. The client and the commands share this package. It is
 * internal, and may change.
 */
@NullMarked
package io.tidemark.client.split;

import org.jspecify.annotations.NullMarked;
