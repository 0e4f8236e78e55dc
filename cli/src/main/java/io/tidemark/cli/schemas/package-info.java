/** The command {@code tidemark schemas}. */
@NullMarked
package io.tidemark.cli.schemas;

import org.jspecify.annotations.NullMarked;
