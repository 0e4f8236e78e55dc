package io.tidemark.api;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.json.DeliveryJson;
import io.tidemark.api.json.DeliveryRequest;
import io.tidemark.api.json.RangePageJson;
import io.tidemark.log.NewRecordsWatcher;
import io.tidemark.queue.Acknowledgement;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.QueueService;
import io.tidemark.queue.Received;
import io.tidemark.schemas.registry.SchemaLookup;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * One receive of a worker, which tries until it has records or its wait is over. Only one thread uses it at a time.
 *
 * <p>The first try applies the acknowledgements. So each reply is a complete answer, which a server that stops can send
 * at once. A server may hold thousands of these, so a waiting one keeps nothing of the request's body.
 */
final class QueuePoll {
    private final Host host;
    private final QueueName queue;
    private final FunctionInvocation invocation;

    private final Instant end;
    private final List<Acknowledgement.Result> results = new ArrayList<>();
    private DeliveryRequest request;

    /** Counted beside the clock, so that the wait also ends if the clock is set back. */
    private long leftMs;

    private boolean wasWoken;

    /**
     * What all polls of a process share.
     *
     * @param isServer whether the host does the waiting, so that new records can end a pause. Otherwise a poll holds its
     *     thread.
     */
    record Host(
            QueueService queues, NewRecordsWatcher newRecords, SchemaLookup schemas, Clock clock, boolean isServer) {}

    QueuePoll(Host host, QueueName queue, DeliveryRequest request, FunctionInvocation invocation) {
        this.host = host;
        this.queue = queue;
        this.request = request;
        this.invocation = invocation;

        this.leftMs = invocation.capToTimeLeft(request.maxWait()).toMillis();
        this.end = host.clock().instant().plusMillis(leftMs);
    }

    /** Tries once. If that gives no records and time is left, the reply is followed by that of the next try. */
    ApiReply next() {
        RangePageJson json = new RangePageJson(request.form(), host.schemas());
        QueueService queues = host.queues();
        Duration quotaPause = invocation.takeTurn();
        Received received = HttpErrorConverter.valueOf(
                quotaPause.isZero()
                        ? queues.receive(
                                queue, request.acknowledgements(), json.limits(request.limit(), invocation.deadline()))
                        : queues.acknowledge(queue, request.acknowledgements())
                                .map(applied -> new Received(List.of(), applied, quotaPause, false, Map.of(), false)));
        request = request.withoutAcknowledgements();
        results.addAll(received.results());
        invocation.add(InvocationMetric.RECORDS, received.records().size());

        long pauseMs = received.retryAfter().toMillis();
        // The wait of a long poll counts as the worker's pause.
        Duration retryAfter =
                Duration.ofMillis(Math.max(0, pauseMs - request.maxWait().toMillis()));
        Received answer = new Received(
                received.records(), results, retryAfter, received.isFull(), Map.of(), received.isBackoffUnset());
        ApiReply reply = ApiReply.json(200, DeliveryJson.received(queue, answer, json));
        leftMs = Math.min(leftMs, Duration.between(host.clock().instant(), end).toMillis());
        if (!received.records().isEmpty() || leftMs <= 0) {
            return reply;
        }
        long waitMs = Math.min(pauseMs, leftMs);
        CompletableFuture<Boolean> change =
                nextChange(received).completeOnTimeout(false, waitMs, TimeUnit.MILLISECONDS);
        return reply.followedBy(change, () -> {
            wasWoken = change.join();
            if (!wasWoken) {
                leftMs -= waitMs;
            }
            return invocation.isLate() ? reply : next();
        });
    }

    /** A record wakes all workers, and one gets it. The others then keep their pause, which bounds their reads. */
    private CompletableFuture<Boolean> nextChange(Received empty) {
        return host.isServer() && !wasWoken ? host.newRecords().nextChange(empty.watched()) : new CompletableFuture<>();
    }
}
