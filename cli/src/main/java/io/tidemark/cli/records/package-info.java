/** The commands that write, read and count records. */
@NullMarked
package io.tidemark.cli.records;

import org.jspecify.annotations.NullMarked;
