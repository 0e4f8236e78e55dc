/**
 * Turns the files that {@code tidemark load} gets into records with their own timestamps. It never guesses: if a file
 * can be read in two ways, the message names the line and the option that decides.
 *
 * <p>{@code InputFile} runs the passes. In each, {@code FileText} gives the text to a {@code RecordParser}. A time
 * takes three steps: {@code TimeAndKeyFields} or {@code LineTimeFinder} finds it, {@code TimeSpellings} reads it as a
 * {@code WrittenTime}, and {@code TimeParser} makes it a moment. In a log, {@code RecordStarts} and
 * {@code TextBesideTime} raise the doubts. {@code TimeAdvice} finds the options for the messages, and
 * {@code InputFile} tries them. Where JSON lines and text are mixed, {@code MixedLines} gives the records to store.
 */
@NullMarked
package io.tidemark.cli.input;

import org.jspecify.annotations.NullMarked;
