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
record DeliveryRoutes(QueuePoll.Host host) {

    Map<String, RouteHandler> byId() {
        return Map.of("receiveDeliveries", this::receive, "acknowledgeDeliveries", this::acknowledge);
    }

    private ApiReply receive(ApiRequest request) {
        QueueName queue = QueueRoutes.name(request);
        DeliveryRequest wanted = DeliveryRequest.readReceive(queue, request.text());
        ApiReply reply = new QueuePoll(host, queue, wanted, request.invocation()).next();
        return host.isServer() ? reply : reply.awaitLast();
    }

    private ApiReply acknowledge(ApiRequest request) {
        QueueName queue = QueueRoutes.name(request);
        Acknowledgements all = DeliveryRequest.readAcknowledge(queue, request.text());
        return ApiReply.json(
                200,
                DeliveryJson.acknowledged(
                        HttpErrorConverter.valueOf(host.queues().acknowledge(queue, all))));
    }
}
