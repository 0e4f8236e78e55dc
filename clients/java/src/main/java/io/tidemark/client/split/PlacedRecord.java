package io.tidemark.client.split;

/** What the merge must know of a record. */
public interface PlacedRecord {
    long offset();

    long timestampMs();
}
