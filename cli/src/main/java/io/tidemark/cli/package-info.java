/** The command line {@code tidemark}: one class for each command, and {@link io.tidemark.cli.Main}, which lists them. */
@NullMarked
package io.tidemark.cli;

import org.jspecify.annotations.NullMarked;
