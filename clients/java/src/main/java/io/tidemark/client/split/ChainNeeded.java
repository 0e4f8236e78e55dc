package io.tidemark.client.split;

/** The first plan shows that splits would be slower. The caller goes on with the chain, from the token where they began. */
final class ChainNeeded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ChainNeeded() {}
}
