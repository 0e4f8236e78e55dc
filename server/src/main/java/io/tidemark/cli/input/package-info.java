/**
 * Turns the files that {@code tidemark load} gets into records with their own timestamps. It never guesses: if a file
 * can be read in two ways, the message names the line and the option that decides.
 */
@NullMarked
package io.tidemark.cli.input;

import org.jspecify.annotations.NullMarked;
