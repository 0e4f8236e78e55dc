package io.tidemark.server.kafka.network;

import io.tidemark.concurrent.MemoryBudget;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A Kafka request and its response. Another thread may set the response; all other access is on the network thread. */
final class PendingRequest {
    private static final Logger LOG = LoggerFactory.getLogger(PendingRequest.class);

    private final RequestContext context;
    private final AbstractRequest request;
    private final int fieldCount;
    private final ResponseMemory responses;
    private final ResponseSize size;
    private final Closeable memory;
    private final RequestThrottle throttle = new RequestThrottle();
    private Optional<ApiException> refusal = Optional.empty();
    private final CompletableFuture<SerializedResponse> response = new CompletableFuture<>();
    private volatile boolean isReleased;

    /** @param bytes the serialized response; empty if the client does not want one */
    private record SerializedResponse(Optional<Send> bytes, Runnable afterSend) {}

    /**
     * @param responses counts the response until it is sent
     * @param memory closed when the request is no longer needed
     */
    PendingRequest(
            RequestContext context,
            AbstractRequest request,
            int fieldCount,
            ResponseMemory responses,
            Closeable memory) {
        this.responses = responses;
        this.size = new ResponseSize(responses, request.apiKey());
        this.context = context;
        this.request = request;
        this.fieldCount = fieldCount;
        this.memory = memory;
    }

    /** Makes {@link #start} answer with this error, without calling a handler. */
    void refuse(ApiException error) {
        refusal = Optional.of(error);
    }

    int fieldCount() {
        return fieldCount;
    }

    RequestThrottle throttle() {
        return throttle;
    }

    boolean isProduce() {
        return request.apiKey() == ApiKeys.PRODUCE;
    }

    /**
     * Starts to work on the request.
     *
     * @param whenDone called on any thread when the response is ready or has failed
     */
    void start(RequestHandlerRegistry served, Runnable whenDone) {
        CompletableFuture<SerializedResponse> _ = handle(served)
                .exceptionallyCompose(failure -> againInTurn(served, failure))
                .thenApply(this::reserveMemory)
                .exceptionally(this::error)
                .thenApply(this::write)
                .whenComplete((written, failure) -> {
                    size.release();
                    if (failure == null) {
                        response.complete(written);
                    } else {
                        response.completeExceptionally(failure);
                    }
                    whenDone.run();
                });
    }

    /** Returns a future that completes when the response is ready or has failed. It never fails itself. */
    CompletableFuture<Void> done() {
        return response.handle((_, _) -> null);
    }

    private CompletableFuture<KafkaReply> handle(RequestHandlerRegistry served) {
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        try {
            return served.handle(request, context, size, throttle, () -> !isReleased);
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<KafkaReply> againInTurn(RequestHandlerRegistry served, Throwable failure) {
        if (!(failure instanceof ResponseSize.NoTurnException
                || failure.getCause() instanceof ResponseSize.NoTurnException)) {
            return CompletableFuture.failedFuture(failure);
        }
        return size.awaitTurn()
                .thenComposeAsync(
                        _ -> isReleased ? CompletableFuture.completedFuture(KafkaReply.none()) : handle(served),
                        served.workers());
    }

    /**
     * Counts a large response until it is sent. Fetches have their own limit.
     *
     * @throws TimeoutException if the response does not fit. Clients retry after this error.
     */
    private KafkaReply reserveMemory(KafkaReply reply) {
        if (request.apiKey() == ApiKeys.FETCH
                || request.apiKey() == ApiKeys.SHARE_FETCH
                || reply.response().isEmpty()) {
            return reply;
        }
        int bytes = reply.response().get().data().size(new ObjectSerializationCache(), context.apiVersion());
        if (bytes <= RequestMemoryPool.SMALL_BYTES) {
            return reply;
        }
        MemoryBudget budget = responses.budget();
        if (size.isAdmitted()) {
            budget.add(bytes);
        } else if (!budget.tryReserveWithinLimit(bytes)) {
            if (reply.response().get() instanceof ProduceResponse produced) {
                // An error in its place would make the client send the records again.
                removeTexts(produced);
                return reply;
            }
            reply.afterSend().run();
            throw new TimeoutException("The response has " + bytes + " bytes, but the server has memory for only "
                    + budget.freeBytes() + ". Request less data at once, or give the server a larger heap.");
        }
        return new KafkaReply(reply.response(), () -> {
            responses.release(bytes);
            reply.afterSend().run();
        });
    }

    /** Leaves only the error codes. The response is then smaller than its parsed request. */
    private static void removeTexts(ProduceResponse response) {
        response.data()
                .responses()
                .forEach(topic -> topic.partitionResponses()
                        .forEach(partition -> partition.setErrorMessage(null).setRecordErrors(List.of())));
    }

    private KafkaReply error(Throwable failure) {
        ApiException error = KafkaExceptionConverter.toKafka(failure, context);
        // Some errors cannot be sent. Produce with acks=0 has no response, a Metadata response for all topics has no
        // place for the error, and clients repeat some requests after no error. Throw instead: the server then closes
        // the connection, which the client notices.
        return Optional.ofNullable(request.getErrorResponse(error))
                .filter(response -> !(error instanceof NetworkException)
                        && !response.errorCounts().isEmpty())
                .map(KafkaReply::of)
                .orElseThrow(() -> error);
    }

    private SerializedResponse write(KafkaReply reply) {
        try {
            // The response may already ask for a longer pause, until the next flush.
            reply.response()
                    .filter(response -> throttle.timeMs() > 0 && throttle.timeMs() > response.throttleTimeMs())
                    .ifPresent(response -> response.maybeSetThrottleTimeMs(throttle.timeMs()));
            return new SerializedResponse(reply.response().map(context::buildResponseSend), reply.afterSend());
        } catch (RuntimeException | Error e) {
            reply.afterSend().run();
            throw e;
        }
    }

    boolean isDone() {
        return response.isDone();
    }

    /**
     * Returns the bytes of the response; empty if the client does not want a response.
     *
     * @throws IOException if there is no response that can be sent. Then the connection must be closed.
     */
    Optional<Send> bytes() throws IOException {
        try {
            return response.join().bytes();
        } catch (CompletionException e) {
            // The access log has reported a denial, with its limit on lines. A failed store call is logged too.
            if (!(e.getCause() instanceof AuthorizationException || e.getCause() instanceof NetworkException)) {
                LOG.warn("closing the connection after a failed request, request={}", context.header, e.getCause());
            }
            throw new IOException("no response to " + context.header.apiKey(), e);
        }
    }

    /** Releases the request and response buffers as soon as the response is ready or has failed. */
    void release() {
        isReleased = true;
        CompletableFuture<SerializedResponse> _ = response.whenComplete((written, _) -> {
            try {
                if (written != null) {
                    written.afterSend().run();
                }
            } finally {
                releaseRequest();
            }
        });
    }

    private void releaseRequest() {
        try {
            memory.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
