package io.tidemark.wire;

/** The mode of the registry or of a subject. */
@Schema("additionalProperties: null")
public record RegistryMode(
        @Schema("enum: [READWRITE, READONLY, READONLY_OVERRIDE, IMPORT]")
        String mode) {}
