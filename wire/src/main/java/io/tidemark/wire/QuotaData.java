package io.tidemark.wire;

import org.jspecify.annotations.Nullable;

/**
 * The quota of a user, of a client id, or of a combination of both.
 *
 * @param userName An empty string stands for the default of all users.
 * @param clientId An empty string stands for the default of all client ids.
 * @param producerByteRate Bytes written per second.
 * @param consumerByteRate Bytes read per second.
 */
public record QuotaData(
        @Nullable String userName,
        @Nullable String clientId,
        @Range(min = 1) @Nullable Long producerByteRate,
        @Range(min = 1) @Nullable Long consumerByteRate) {}
