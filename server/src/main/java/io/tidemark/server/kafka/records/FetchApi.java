package io.tidemark.server.kafka.records;

import io.tidemark.Log;
import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.log.FetchPrefetcher;
import io.tidemark.log.NewRecordsWatcher;
import io.tidemark.server.access.TrafficMetrics;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.KafkaReply;
import io.tidemark.server.kafka.records.PendingFetch.FetchServices;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.server.runtime.ServerScheduler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Answers Fetch requests. While a request waits for new records, it blocks no thread.
 *
 * <p>There are no fetch sessions (KIP-227): the session id in each response is 0, so clients send complete requests.
 */
public final class FetchApi {
    private final FetchPrefetcher prefetcher;
    private final Executor workers;
    private final TopicNameResolver topics;
    private final NewRecordsWatcher watcher;
    private final NextFetchPredictor predictor;
    private final FetchServices services;

    /**
     * Creates the handler of Fetch requests.
     *
     * @param timer polls for records that other processes have appended, so that waiting fetches can return them
     * @param unsent limits the records in all responses that are not sent yet
     */
    public FetchApi(
            Log log,
            Executor workers,
            ServerScheduler timer,
            MemoryBudget unsent,
            TrafficMetrics traffic,
            KafkaQuotas quotas,
            ServerEnvironment environment) {
        this.prefetcher = log.prefetcher();
        this.workers = workers;
        this.topics = new TopicNameResolver(log.topics());
        this.watcher = log.newRecords();
        this.predictor = new NextFetchPredictor(prefetcher, workers);
        this.services = new FetchServices(
                log.multiFetcher(),
                watcher,
                new FetchMemoryLimiter(unsent),
                predictor,
                traffic,
                quotas,
                environment.schedulerOn(workers),
                environment);
        timer.repeat(NewRecordsWatcher.POLL_TICK, this::checkRegularly);
    }

    private void checkRegularly() {
        prefetcher.removeExpired();
        watcher.poll();
    }

    public CompletableFuture<KafkaReply> handle(FetchRequest request, ClientRequestContext source) {
        FetchMetadata session = request.metadata();
        if (session.sessionId() != FetchMetadata.INVALID_SESSION_ID && !session.isFull()) {
            FetchResponseData unknown = new FetchResponseData().setErrorCode(Errors.FETCH_SESSION_ID_NOT_FOUND.code());
            return CompletableFuture.completedFuture(KafkaReply.of(FetchResponse.of(unknown)));
        }
        if (prefetcher.hasLocalStores() && hasOnePartition(request)) {
            FetchRequestConverter converted = new FetchRequestConverter(request, topics, source.entries());
            // A consumer that is behind sends one fetch after another, so the server can predict the next one. If this
            // is the predicted fetch and it reads few batches, run it here, on the network thread. Switching to a
            // worker thread would only add latency.
            if (converted.reads().stream().anyMatch(predictor::isNextCheapRead)) {
                return start(converted, source).reply();
            }
            return CompletableFuture.supplyAsync(() -> start(converted, source), workers)
                    .thenCompose(PendingFetch::reply);
        }
        // Create the FetchRequestConverter on the worker thread too. It looks up topics by id, which can block on a
        // call to AWS.
        return CompletableFuture.supplyAsync(
                        () -> start(new FetchRequestConverter(request, topics, source.entries()), source), workers)
                .thenCompose(PendingFetch::reply);
    }

    private static boolean hasOnePartition(FetchRequest request) {
        List<FetchTopic> requested = request.data().topics();
        return requested.size() == 1 && requested.get(0).partitions().size() == 1;
    }

    private PendingFetch start(FetchRequestConverter request, ClientRequestContext source) {
        PendingFetch fetch = new PendingFetch(services, request, source);
        fetch.run();
        return fetch;
    }
}
