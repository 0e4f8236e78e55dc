package io.tidemark.wire;

import java.util.List;
import java.util.Optional;

/**
 * The result of a compatibility check.
 *
 * @param messages Present only with {@code verbose=true}. Each message names the version, the path and the cause.
 */
public record CompatibilityData(
        Optional<String> warning,
        boolean isCompatible,
        @MaxItems(10) Optional<List<String>> messages) {}
