package io.tidemark.log;

/**
 * Where a test keeps its batches. New batches are listed in the partition head (the tail). Later they move to a
 * {@code BatchReferencePage}, and finally to a segment.
 */
enum TailPageOrSegment {
    TAIL,
    PAGE,
    SEGMENT
}
