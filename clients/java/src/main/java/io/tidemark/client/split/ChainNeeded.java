package io.tidemark.client.split;

/** Splits would be slower, or the API no longer knows them. The caller goes on with the chain, from the token where they began. */
public final class ChainNeeded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ChainNeeded() {}
}
