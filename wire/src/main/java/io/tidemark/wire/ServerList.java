package io.tidemark.wire;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The live servers.
 *
 * @param version The release of the responding server, as printed by {@code tidemark --version}.
 * @param certificateExpiry When the responding server's certificate expires. Absent without TLS.
 */
@ResourceKind("ServerList")
public record ServerList(
        ListMetadata metadata,
        List<ServerList.Server> data,
        String version,
        @Schema("format: date-time") Optional<String> certificateExpiry)
        implements ResourceList<ServerList.Server> {
    /**
     * One server.
     *
     * @param address The host and port for Kafka clients.
     * @param isSelf True for the responding server.
     */
    public record Server(
            int brokerId, String address, @Nullable String rack, boolean isSelf) {}
}
