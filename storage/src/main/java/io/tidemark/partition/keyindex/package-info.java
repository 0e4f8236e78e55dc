/**
 * Writes and reads the files of the key index. The index only says at which offsets a key is not. The key at an offset
 * never changes, and records only disappear, so no change of the log makes it false.
 */
@NullMarked
package io.tidemark.partition.keyindex;

import org.jspecify.annotations.NullMarked;
