/**
 * Reads and counts the records of a topic between two times. The answers equal a plain scan for any order of
 * timestamps: stored bounds only decide which batches need not be read.
 */
@NullMarked
package io.tidemark.range;

import org.jspecify.annotations.NullMarked;
