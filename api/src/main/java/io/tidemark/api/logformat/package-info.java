/** Finds the fields in a line of text, as a schema does in Avro. Reads and stats use it for values that are not JSON. */
@NullMarked
package io.tidemark.api.logformat;

import org.jspecify.annotations.NullMarked;
