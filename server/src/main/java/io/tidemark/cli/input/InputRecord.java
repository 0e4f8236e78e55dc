package io.tidemark.cli.input;

import io.tidemark.record.NewRecord;

/** A record of a file, and the line on which it begins. */
public record InputRecord(long line, NewRecord record) {}
