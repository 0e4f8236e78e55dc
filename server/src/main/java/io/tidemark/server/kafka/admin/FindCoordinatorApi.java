package io.tidemark.server.kafka.admin;

import io.tidemark.server.kafka.cluster.Broker;
import io.tidemark.server.kafka.cluster.ClusterMembership;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.KafkaReply;
import io.tidemark.server.kafka.permission.EntryPermissions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles FindCoordinator requests. All servers name the same coordinator for a transactional id. A consumer group is
 * coordinated by the server that leads the group's partition of {@code __consumer_offsets}.
 */
public final class FindCoordinatorApi {
    private static final int FIRST_VERSION_WITH_LIST = 4;
    private static final int NO_NODE = -1;

    private final ClusterMembership servers;
    private final Function<String, CompletableFuture<Optional<Broker>>> groups;
    private final Executor workers;

    /**
     * Creates the handler of FindCoordinator requests.
     *
     * @param groups finds the server that coordinates a group; empty if there is none at the moment
     * @param workers calls {@code groups}, which can wait for the stores
     */
    public FindCoordinatorApi(
            ClusterMembership servers, Function<String, CompletableFuture<Optional<Broker>>> groups, Executor workers) {
        this.servers = servers;
        this.groups = groups;
        this.workers = workers;
    }

    public CompletableFuture<KafkaReply> handle(FindCoordinatorRequest request, ClientRequestContext source) {
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(asked -> answer(asked, source.entries()), workers)
                .thenApply(KafkaReply::of);
    }

    private CompletableFuture<AbstractResponse> answer(FindCoordinatorRequest request, EntryPermissions permissions) {
        byte type = request.data().keyType();
        if (request.version() < FIRST_VERSION_WITH_LIST) {
            return find(request.data().key(), type, permissions).thenApply(FindCoordinatorApi::withoutList);
        }
        List<CompletableFuture<Coordinator>> found = request.data().coordinatorKeys().stream()
                .map(key -> find(key, type, permissions))
                .toList();
        return CompletableFuture.allOf(found.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> new FindCoordinatorResponse(new FindCoordinatorResponseData()
                        .setCoordinators(
                                found.stream().map(CompletableFuture::join).toList())));
    }

    private static AbstractResponse withoutList(Coordinator found) {
        return new FindCoordinatorResponse(new FindCoordinatorResponseData()
                .setErrorCode(found.errorCode())
                .setErrorMessage(found.errorMessage())
                .setNodeId(found.nodeId())
                .setHost(found.host())
                .setPort(found.port()));
    }

    private CompletableFuture<Coordinator> find(String key, byte type, EntryPermissions permissions) {
        ResourceType resource = switch (CoordinatorType.forId(type)) {
            case TRANSACTION -> ResourceType.TRANSACTIONAL_ID;
            case GROUP -> ResourceType.GROUP;
            case SHARE ->
                throw new InvalidRequestException("This server has no share coordinator. Only brokers need one.");
        };
        if (!permissions.allows(resource, key)) {
            return CompletableFuture.completedFuture(refused(key, permissions.denial(resource)));
        }
        return resource == ResourceType.GROUP
                ? groups.apply(key).thenApply(found -> coordinator(key, found))
                : CompletableFuture.completedFuture(coordinator(key, Optional.of(servers.transactionCoordinator(key))));
    }

    private static Coordinator coordinator(String key, Optional<Broker> found) {
        return found.map(server -> new Coordinator()
                        .setKey(key)
                        .setNodeId(server.id())
                        .setHost(server.host())
                        .setPort(server.port()))
                .orElseGet(() -> refused(
                        key,
                        new ApiError(
                                Errors.COORDINATOR_NOT_AVAILABLE,
                                "No server coordinates this group at the moment. Try again.")));
    }

    private static Coordinator refused(String key, ApiError error) {
        return new Coordinator()
                .setKey(key)
                .setNodeId(NO_NODE)
                .setHost("")
                .setPort(NO_NODE)
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }
}
