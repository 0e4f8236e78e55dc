package io.tidemark.api;

/** Says how many splits of one read a caller should send at once. */
public interface ReadWidth {
    /** A new AWS account runs ten functions at once, and writers need some of them. */
    int OF_A_NEW_ACCOUNT = 4;

    /** Returns the width without a call to another service. */
    int known();

    /** Returns the width for a read that begins. It may ask another service first. */
    default int refreshed() {
        return known();
    }
}
