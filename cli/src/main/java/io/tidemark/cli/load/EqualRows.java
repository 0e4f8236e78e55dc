package io.tidemark.cli.load;

/** What the rows of a file are with which a loaded file begins too. */
enum EqualRows {
    NEW,
    LOADED
}
