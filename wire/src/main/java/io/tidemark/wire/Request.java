package io.tidemark.wire;

/** The body of a request. The API rejects unknown fields in it, and treats a null like an absent field. */
public interface Request {}
