package io.tidemark.api;

/** Provides the parallelism of a read: how many of its splits a caller should request at once. */
public interface ReadWidth {
    /** A new AWS account runs ten functions at once, and writers need some of them. */
    int OF_A_NEW_ACCOUNT = 4;

    /** Returns the last known parallelism, without calling another service. */
    int known();

    /** Returns the parallelism for a new read. It may call another service to update the value. */
    default int refreshed() {
        return known();
    }
}
