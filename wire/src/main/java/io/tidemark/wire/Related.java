package io.tidemark.wire;

/**
 * A link to another resource.
 *
 * @param related The path of the resource's URL.
 */
public record Related(String related) {}
