package io.tidemark.api;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.json.DeliveryJson;
import io.tidemark.api.json.DeliveryRequest;
import io.tidemark.queue.Acknowledgements;
import io.tidemark.queue.QueueName;
import java.util.Map;

/** The HTTP operations of a queue's workers. */
final class DeliveryRoutes {
    private final HandlerDependencies service;
    private final boolean isServer;

    /** @param isServer whether a long poll leaves the waiting to its host. Otherwise it holds its thread. */
    DeliveryRoutes(HandlerDependencies service, boolean isServer) {
        this.service = service;
        this.isServer = isServer;
    }

    Map<String, RouteHandler> byId() {
        return Map.of("receiveDeliveries", this::receive, "acknowledgeDeliveries", this::acknowledge);
    }

    private ApiReply receive(ApiRequest request) {
        QueueName queue = QueueRoutes.name(request);
        DeliveryRequest wanted = DeliveryRequest.readReceive(queue, request.text());
        ApiReply reply = new QueuePoll(service, queue, wanted, request.invocation(), isServer).next();
        return isServer ? reply : reply.awaitLast();
    }

    private ApiReply acknowledge(ApiRequest request) {
        QueueName queue = QueueRoutes.name(request);
        Acknowledgements all = DeliveryRequest.readAcknowledge(queue, request.text());
        return ApiReply.json(
                200,
                DeliveryJson.acknowledged(
                        HttpErrorConverter.valueOf(service.consumers().queues().acknowledge(queue, all))));
    }
}
