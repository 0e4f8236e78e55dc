package io.tidemark.server;

/** How the server writes its log. */
public enum ServerLogFormat {
    TEXT,
    /** One object on each line, also for stack traces. */
    JSON
}
