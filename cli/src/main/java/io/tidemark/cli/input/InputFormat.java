package io.tidemark.cli.input;

/** The kinds of files. */
public enum InputFormat {
    /** Rows with a comma, semicolon, tab or bar between their fields. Fields can be in quotes. */
    CSV,

    /** Rows with a tab between their fields. As an option, it says that quotes are ordinary text. */
    TSV,

    /** One JSON object on each line. */
    JSONL,

    /** An array of JSON objects, or objects one after the other. */
    JSON,

    /** Lines of text that begin with a time. */
    LOG
}
