package io.tidemark.log;

/** Part of the log in which a test stores its batches: the tail, a page or a segment. */
enum TailPageOrSegment {
    TAIL,
    PAGE,
    SEGMENT
}
