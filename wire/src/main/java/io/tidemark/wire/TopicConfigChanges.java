package io.tidemark.wire;

import java.util.List;
import java.util.Optional;

/**
 * Changes several configs of a topic at once.
 *
 * @param validateOnly If true, the request is validated, but no config is changed.
 * @param allow The risks that the caller accepts. If this list is present, even if it is empty, a change that can
 *     delete data fails with CONSENT_NEEDED unless the list names it. Without the list, no confirmation is required. A
 *     topic without records needs none either, unless rows of its Iceberg table would expire. See {@code
 *     docs/reference/configs.md#changes-that-require-confirmation}.
 */
@Schema(name = "ConfigChanges")
public record TopicConfigChanges(
        @MaxItems(100) List<ConfigChange> data,
        @OmitEmpty boolean validateOnly,
        @MaxItems(4) Optional<List<RiskyChange>> allow)
        implements Request {}
