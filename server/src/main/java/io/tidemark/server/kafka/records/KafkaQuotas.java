package io.tidemark.server.kafka.records;

import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.KafkaReply;
import io.tidemark.server.kafka.network.RequestHandler;
import io.tidemark.server.kafka.network.RequestHandlerRegistry;
import io.tidemark.server.quota.ClientQuotas;
import io.tidemark.server.quota.QuotaCounter;
import io.tidemark.server.quota.QuotaMeter;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareFetchResponse;

/**
 * Counts Produce requests, and the responses that have records, against their client's quotas. No request waits or fails
 * for a quota: the throttle time comes after it, and holds only for its connection.
 */
public record KafkaQuotas(ClientQuotas quotas) {
    private static final int MAX_SHARE_THROTTLE_MS = 500;

    public void addTo(RequestHandlerRegistry served) {
        served.decorate(
                ApiKeys.PRODUCE, handler -> (request, source) -> produce(handler, (ProduceRequest) request, source));
        served.decorate(ApiKeys.FETCH, handler -> (request, source) -> fetch(handler, (FetchRequest) request, source));
        served.decorate(
                ApiKeys.SHARE_FETCH,
                handler -> (request, source) -> shareFetch(handler, (ShareFetchRequest) request, source));
    }

    /** Counts at the arrival. Otherwise a client could send any number of requests before its first response. */
    private CompletableFuture<KafkaReply> produce(
            RequestHandler<AbstractRequest> handler, ProduceRequest request, ClientRequestContext source) {
        CompletableFuture<?> counted = count(quotas.writes(), source, request.data(), Integer.MAX_VALUE);
        return handler.handle(request, source).thenCombine(counted, (reply, _) -> reply);
    }

    /** Limits what the fetch reads. It asks {@link #admits} when it has a response. */
    private CompletableFuture<KafkaReply> fetch(
            RequestHandler<AbstractRequest> handler, FetchRequest request, ClientRequestContext source) {
        counter(quotas.reads(), source)
                .ifPresent(counter -> request.data().setMaxBytes(atMost(request.maxBytes(), counter.fetchBytes())));
        return handler.handle(request, source);
    }

    /**
     * Returns whether the response to a fetch fits into the quota, and counts it if so. A consumer that only waits is no
     * traffic, so it causes no read of the quotas.
     */
    CompletableFuture<Boolean> admits(FetchResponse response, ClientRequestContext source) {
        if (!hasRecords(response)) {
            return CompletableFuture.completedFuture(true);
        }
        return quotas.whenCurrent()
                .thenApply(_ -> counter(quotas.reads(), source)
                        .map(counter -> {
                            QuotaCounter.Verdict verdict = counter.countIfItFits(size(response.data(), source));
                            source.throttle().set(verdict.throttleMs(), counter.wasThrottled());
                            return verdict.fits();
                        })
                        .orElse(true));
    }

    /**
     * Acquired records cannot be dropped, and a long throttle time would also stop acknowledgements and renewals. So the
     * time is short, and nothing is acquired while the quota is exceeded.
     */
    private CompletableFuture<KafkaReply> shareFetch(
            RequestHandler<AbstractRequest> handler, ShareFetchRequest request, ClientRequestContext source) {
        ShareFetchRequestData data = request.data();
        Optional<QuotaCounter> counter = counter(quotas.reads(), source);
        if (counter.isPresent() && data.maxRecords() > 0) {
            if (counter.get().takeTurn() > 0) {
                data.setMaxRecords(0);
                source.throttle().set(MAX_SHARE_THROTTLE_MS, true);
                // The quota may have been raised.
                return handler.handle(request, source).thenCombine(quotas.whenCurrent(), (reply, _) -> reply);
            }
            data.setMaxBytes(atMost(data.maxBytes(), counter.get().freeBytes()));
        }
        return handler.handle(request, source)
                .thenCompose(reply -> reply.response()
                        .filter(KafkaQuotas::hasRecords)
                        .map(response -> count(quotas.reads(), source, response.data(), MAX_SHARE_THROTTLE_MS)
                                .thenApply(_ -> reply))
                        .orElse(CompletableFuture.completedFuture(reply)));
    }

    /** A limit of one byte still gives the first batch. */
    private static int atMost(int wantedBytes, long allowedBytes) {
        return (int) Math.min(wantedBytes, Math.max(1, allowedBytes));
    }

    private static boolean hasRecords(AbstractResponse response) {
        return response instanceof FetchResponse fetch
                ? fetch.data().responses().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .anyMatch(partition -> FetchResponse.recordsSize(partition) > 0)
                : ((ShareFetchResponse) response)
                        .data().responses().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .anyMatch(partition -> ShareFetchResponse.recordsSize(partition) > 0);
    }

    private CompletableFuture<?> count(
            QuotaMeter meter, ClientRequestContext source, ApiMessage message, int maxThrottleMs) {
        return quotas.whenCurrent()
                .thenRun(() -> counter(meter, source).ifPresent(counter -> {
                    int timeMs = counter.count(size(message, source));
                    source.throttle().set(Math.min(timeMs, maxThrottleMs), counter.wasThrottled());
                }));
    }

    private static int size(ApiMessage message, ClientRequestContext source) {
        return message.size(new ObjectSerializationCache(), source.context().apiVersion());
    }

    private static Optional<QuotaCounter> counter(QuotaMeter meter, ClientRequestContext source) {
        return meter.counter(source.user(), source.clientId().orElse(""));
    }
}
