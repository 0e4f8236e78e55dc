package io.tidemark.wire;

import java.util.List;

/**
 * Changes several configs of a group at once.
 *
 * @param validateOnly If true, the request is validated, but no config is changed.
 */
public record GroupConfigChanges(
        @MaxItems(100) List<ConfigChange> data, @OmitEmpty boolean validateOnly) implements Request {}
