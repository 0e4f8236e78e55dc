package io.tidemark.wire;

import java.util.Optional;

/** A schema that has been registered under a subject. */
public record Registration(Optional<String> warning, int id, String guid, String subject, int version) {}
