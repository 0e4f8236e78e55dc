package io.tidemark.wire;

/** A record whose fields have the names of its components, as in most of Confluent's schema registry API. */
public interface CamelCase {}
