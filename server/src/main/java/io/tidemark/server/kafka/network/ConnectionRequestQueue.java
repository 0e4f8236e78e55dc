package io.tidemark.server.kafka.network;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.Send;

/**
 * The requests of one connection that are not answered yet. Responses go out in the order of the requests. Used only by
 * the network thread.
 *
 * <p>The server works on several Produce requests at once, because clients send the next Produce request before they
 * have a response. All other requests are handled one by one, as in a Kafka broker. So each request sees the effects of
 * all requests before it.
 */
final class ConnectionRequestQueue {
    /**
     * Maximum number of unanswered requests per connection. At this limit, the server stops reading from the socket,
     * and cannot notice a disconnect. Normal clients should never reach it. The Java producer has at most 5
     * unanswered requests. librdkafka sends a request for each partition, so hundreds can wait for one commit interval.
     */
    static final int MAX_UNANSWERED = 1_024;

    /**
     * A busy connection must transfer this many bytes, or a whole message, within {@link NetworkLimits#maxStall}.
     * Otherwise it counts as stalled.
     */
    static final int MIN_PROGRESS_BYTES = 64 << 10;

    /**
     * A longer throttle time ends here. Otherwise the connection would be closed as {@link NetworkLimits#maxIdle idle}, and
     * the unread requests of a producer with acks=0 would be lost.
     */
    static final int MAX_MUTE_MS = 300_000;

    private final RequestHandlerRegistry served;
    private final Runnable whenDone;
    private final Deque<PendingRequest> started = new ArrayDeque<>();
    private final Deque<PendingRequest> waiting = new ArrayDeque<>();
    private Optional<Send> sending = Optional.empty();
    private long progressMs;
    private long bytesMoved;
    private boolean hasNewRequest;
    private int unansweredFields;

    /** When the throttle time of the last response ends; empty if it had none, or after {@link #resume}. */
    private OptionalLong resumeMs = OptionalLong.empty();

    /**
     * Creates an empty request queue for a new connection.
     *
     * @param whenDone called on any thread when the response to a request is ready
     */
    ConnectionRequestQueue(RequestHandlerRegistry served, Runnable whenDone, long nowMs) {
        this.served = served;
        this.whenDone = whenDone;
        this.progressMs = nowMs;
    }

    /** Enqueues a new request. Must not be called while {@link #isFull} is true. */
    void received(PendingRequest exchange) {
        waiting.add(exchange);
        hasNewRequest = true;
        unansweredFields += exchange.fieldCount();
        startNext();
    }

    /**
     * Returns whether the server must stop reading: the client is throttled, or the unanswered requests are too many, or
     * have too many fields.
     */
    boolean isFull() {
        return isThrottled()
                || started.size() + waiting.size() >= MAX_UNANSWERED
                || unansweredFields >= RequestParser.MAX_FIELDS;
    }

    private boolean isThrottled() {
        return resumeMs.isPresent()
                || (!started.isEmpty() && started.getLast().throttle().timeMs() > 0);
    }

    /** Returns when {@link #resume} must be called; empty if no throttle time runs. */
    OptionalLong resumeMs() {
        return resumeMs;
    }

    void resume() {
        resumeMs = OptionalLong.empty();
        startNext();
    }

    /** Returns whether all responses have been sent. */
    boolean isEmpty() {
        return started.isEmpty() && waiting.isEmpty();
    }

    boolean hasUnansweredProduce() {
        return !started.isEmpty() && started.getFirst().isProduce();
    }

    private void startNext() {
        while (!waiting.isEmpty() && !isThrottled() && canStart(waiting.getFirst())) {
            PendingRequest next = waiting.removeFirst();
            started.add(next);
            next.start(served, whenDone);
        }
    }

    private boolean canStart(PendingRequest next) {
        // Produce requests of a connection may run concurrently; any other request runs alone. So if the first started
        // request is a Produce request, all started requests are.
        return started.isEmpty() || (next.isProduce() && started.getFirst().isProduce());
    }

    /**
     * Returns the next response to send; empty if it is not ready yet, or if another response is being sent.
     *
     * @throws IOException if the response cannot be sent. Then the connection must be closed.
     */
    Optional<Send> nextToSend(long nowMs) throws IOException {
        while (sending.isEmpty() && !started.isEmpty() && started.getFirst().isDone()) {
            PendingRequest next = started.getFirst();
            Optional<Send> bytes = next.bytes();
            if (next.throttle().timeMs() > 0) {
                resumeMs = OptionalLong.of(Math.max(
                        resumeMs.orElse(0), nowMs + Math.min(next.throttle().timeMs(), MAX_MUTE_MS)));
            }
            if (bytes.isPresent()) {
                sending = bytes;
                progressMs = nowMs;
                bytesMoved = -remaining(bytes.get());
                hasNewRequest = false;
                return bytes;
            }
            finishFirst();
        }
        return Optional.empty();
    }

    /** Called when the whole response was sent. */
    void sent() {
        sending = Optional.empty();
        finishFirst();
    }

    private void finishFirst() {
        PendingRequest finished = started.removeFirst();
        unansweredFields -= finished.fieldCount();
        finished.release();
        startNext();
    }

    /**
     * Returns whether the client has stopped in the middle of a request or a response, and so wastes memory.
     *
     * @param receiving the request that is being received
     */
    boolean isStalled(Optional<NetworkReceive> receiving, long nowMs, long maxMs) {
        // If the server has no memory for the request yet, the delay is not the client's fault. So count such a request
        // as 0 bytes received, which is never a stall. Nor can a throttled client go on.
        int received = receiving
                .filter(request -> request.memoryAllocated() && !isThrottled())
                .map(NetworkReceive::bytesRead)
                .orElse(0);
        long unsent = sending.map(ConnectionRequestQueue::remaining).orElse(0L);
        boolean isIdle = received == 0 && sending.isEmpty();
        if (isIdle || hasNewRequest || Math.abs(received - unsent - bytesMoved) >= MIN_PROGRESS_BYTES) {
            hasNewRequest = false;
            bytesMoved = received - unsent;
            progressMs = nowMs;
        }
        return nowMs - progressMs > maxMs;
    }

    /** Returns the size of the response that is being sent, or 0. */
    long sendingBytes() {
        return sending.map(Send::size).orElse(0L);
    }

    private static long remaining(Send answer) {
        return answer instanceof ByteBufferSend buffers ? buffers.remaining() : 0;
    }

    /**
     * Runs the remaining requests of a closed connection in order. Releases the memory of each request when it has
     * finished.
     *
     * <p>A consumer disconnects right after it sends LeaveGroup. If that request were dropped, the consumer would stay
     * in its group until its session times out.
     *
     * @param afterRequests runs on any thread when the last request has finished
     */
    void closed(Runnable afterRequests) {
        started.forEach(PendingRequest::release);
        waiting.forEach(PendingRequest::release);
        CompletableFuture<Void> previous = CompletableFuture.allOf(
                started.stream().map(PendingRequest::done).toArray(CompletableFuture[]::new));
        for (PendingRequest next : waiting) {
            previous = previous.thenCompose(_ -> {
                next.start(served, () -> {});
                return next.done();
            });
        }
        var _ = previous.thenRun(afterRequests);
        started.clear();
        waiting.clear();
    }
}
