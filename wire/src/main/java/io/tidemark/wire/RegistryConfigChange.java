package io.tidemark.wire;

import java.util.Optional;

/**
 * The settings to change. The response repeats them.
 *
 * @param warning Names the other settings in the request, which have no effect.
 */
@Schema("additionalProperties: null")
public record RegistryConfigChange(
        @Ref("CompatibilityLevel") Optional<String> compatibility,
        @Ref("CompatibilityPolicy") Optional<String> compatibilityPolicy,
        @Schema("readOnly: true") Optional<String> warning)
        implements CamelCase {}
