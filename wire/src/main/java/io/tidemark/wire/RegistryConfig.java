package io.tidemark.wire;

import java.util.Optional;

/** The compatibility settings of the registry or of a subject. */
public record RegistryConfig(
        @Ref("CompatibilityLevel") String compatibilityLevel,
        @Ref("CompatibilityPolicy") Optional<String> compatibilityPolicy)
        implements CamelCase {}
