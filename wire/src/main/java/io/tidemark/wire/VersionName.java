package io.tidemark.wire;

/** Identifies a version of a subject. */
public record VersionName(String subject, int version) {}
