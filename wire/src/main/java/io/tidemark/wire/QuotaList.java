package io.tidemark.wire;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All quotas, and the clients that have exceeded them.
 *
 * @param throttled The clients that the responding server has throttled in the last hour, limited to the latest 100 for
 *     each kind of quota.
 */
@ResourceKind("QuotaList")
public record QuotaList(ListMetadata metadata, List<QuotaData> data, List<Throttled> throttled)
        implements ResourceList<QuotaData> {
    /**
     * A user or a client id that has exceeded its quota.
     *
     * @param userName Null if all users share the quota.
     * @param clientId Null if all client ids share the quota.
     * @param quota {@code producer_byte_rate} or {@code consumer_byte_rate}.
     * @param throttledMs The sum of all throttle times.
     */
    public record Throttled(
            @Nullable String userName,
            @Nullable String clientId,
            String quota,
            long byteRate,
            long throttledMs,
            @Schema("format: date-time") String throttledUntil) {}
}
