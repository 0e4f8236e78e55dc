package io.tidemark.server.kafka.admin;

import io.tidemark.server.kafka.network.ClientRequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;

/**
 * Handles FindCoordinator requests. Any server can coordinate any transaction. A consumer group is coordinated by the
 * server that leads the group's partition of {@code __consumer_offsets}.
 */
public final class FindCoordinatorApi {
    private static final int FIRST_VERSION_WITH_LIST = 4;
    private static final int NO_NODE = -1;

    private final Broker broker;
    private final Function<String, Optional<Broker>> groups;

    /**
     * Creates the handler of FindCoordinator requests.
     *
     * @param groups returns the server that coordinates a group; empty if there is none at the moment
     */
    public FindCoordinatorApi(Broker broker, Function<String, Optional<Broker>> groups) {
        this.broker = broker;
        this.groups = groups;
    }

    public AbstractResponse answer(FindCoordinatorRequest request, ClientRequestContext source) {
        byte type = request.data().keyType();
        if (request.version() >= FIRST_VERSION_WITH_LIST) {
            List<Coordinator> coordinators = new ArrayList<>();
            request.data().coordinatorKeys().forEach(key -> coordinators.add(coordinator(key, type)));
            return new FindCoordinatorResponse(new FindCoordinatorResponseData().setCoordinators(coordinators));
        }
        Coordinator found = coordinator(request.data().key(), type);
        return new FindCoordinatorResponse(new FindCoordinatorResponseData()
                .setErrorCode(found.errorCode())
                .setErrorMessage(found.errorMessage())
                .setNodeId(found.nodeId())
                .setHost(found.host())
                .setPort(found.port()));
    }

    private Coordinator coordinator(String key, byte type) {
        Optional<Broker> found = switch (CoordinatorType.forId(type)) {
            case TRANSACTION -> Optional.of(broker);
            case GROUP -> groups.apply(key);
            case SHARE -> throw new InvalidRequestException("This server has no share groups.");
        };
        return found.map(server -> new Coordinator()
                        .setKey(key)
                        .setNodeId(server.id())
                        .setHost(server.host())
                        .setPort(server.port()))
                .orElseGet(() -> new Coordinator()
                        .setKey(key)
                        .setNodeId(NO_NODE)
                        .setHost("")
                        .setPort(NO_NODE)
                        .setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code())
                        .setErrorMessage("No server coordinates this group at the moment. Try again."));
    }
}
