/** Parses log lines into fields. Reads and stats use it for values that are not JSON. */
@NullMarked
package io.tidemark.api.logformat;

import org.jspecify.annotations.NullMarked;
