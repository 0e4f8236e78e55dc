package io.tidemark.server.kafka.admin;

import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.KafkaReply;
import io.tidemark.server.kafka.network.RequestHandlerRegistry;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.feature.Features;
import org.apache.kafka.common.feature.SupportedVersionRange;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.server.common.MetadataVersion;

/** Answers ApiVersions requests. Each client sends one first, to learn which request versions the server supports. */
public final class ApiVersionsApi {
    /** Version number of the feature list, which never changes. Java clients ignore the list if this is negative. */
    private static final long FEATURES_EPOCH = 0;

    /**
     * The Kafka features that this server enables.
     * <ul>
     *   <li>{@code transaction.version}: an epoch bump after each transaction (KIP-890)
     *   <li>{@code group.version}: server-side assignment for consumer groups (KIP-848)
     *   <li>{@code streams.version}: server-side assignment for Kafka Streams (KIP-1071)
     *   <li>{@code share.version}: share groups (KIP-932), with dead letters (KIP-1191)
     * </ul>
     */
    private static final Map<String, Short> FEATURES = Map.of(
            "transaction.version",
            (short) 2,
            "group.version",
            (short) 1,
            "streams.version",
            (short) 1,
            "share.version",
            (short) 2);

    /**
     * First version of ApiVersions whose response may list a feature with minimum level 0. Clients that use an earlier
     * version fail on such a response. See KAFKA-17492.
     */
    private static final int FIRST_VERSION_WITH_LEVEL_0 = 4;

    private final RequestHandlerRegistry served;
    private final String clusterId;

    public ApiVersionsApi(RequestHandlerRegistry served, String clusterId) {
        this.served = served;
        this.clusterId = clusterId;
    }

    public CompletableFuture<KafkaReply> handle(ApiVersionsRequest request, ClientRequestContext source) {
        if (request.hasUnsupportedRequestVersion()) {
            return reply(request.getErrorResponse(0, Errors.UNSUPPORTED_VERSION.exception()));
        }
        if (!request.isValid()) {
            return reply(request.getErrorResponse(0, Errors.INVALID_REQUEST.exception()));
        }
        // A client names the cluster and the node that it expects at this address (KIP-1242). Only the cluster is
        // compared, because a server also responds for its lanes and the bootstrap address, which have other node ids.
        String expectedClusterId = request.data().clusterId();
        if (expectedClusterId != null && !expectedClusterId.equals(clusterId)) {
            return reply(request.getErrorResponse(0, Errors.REBOOTSTRAP_REQUIRED.exception()));
        }
        return reply(response(request.version()));
    }

    /** Returns the response to a valid request of this version. */
    public ApiVersionsResponse response(short requestVersion) {
        Map<String, SupportedVersionRange> supported = new HashMap<>();
        FEATURES.forEach((name, version) -> supported.put(name, new SupportedVersionRange((short) 0, version)));
        // Tools such as Kafka UI take this feature for the broker's release, and turn off what they think it lacks.
        short release = MetadataVersion.latestProduction().featureLevel();
        supported.put(
                MetadataVersion.FEATURE_NAME,
                new SupportedVersionRange(MetadataVersion.MINIMUM_VERSION.featureLevel(), release));
        Map<String, Short> finalized = new HashMap<>(FEATURES);
        finalized.put(MetadataVersion.FEATURE_NAME, release);
        return new ApiVersionsResponse.Builder()
                .setApiVersions(served.versions())
                .setSupportedFeatures(Features.supportedFeatures(supported))
                .setFinalizedFeatures(finalized)
                .setFinalizedFeaturesEpoch(FEATURES_EPOCH)
                .setAlterFeatureLevel0(requestVersion < FIRST_VERSION_WITH_LEVEL_0)
                .build();
    }

    private static CompletableFuture<KafkaReply> reply(ApiVersionsResponse response) {
        return CompletableFuture.completedFuture(KafkaReply.of(response));
    }
}
