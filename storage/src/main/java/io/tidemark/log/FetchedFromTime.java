package io.tidemark.log;

/**
 * The result of a fetch that began at a time.
 *
 * @param offset that of the first record at or after the time, or the end of the log if there is none
 * @param batches what a fetch from this offset returns
 */
public record FetchedFromTime(long offset, FetchedBatches batches) {}
