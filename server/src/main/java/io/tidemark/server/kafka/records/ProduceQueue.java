package io.tidemark.server.kafka.records;

import io.tidemark.Tidemark;
import io.tidemark.concurrent.LruCache;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.ResultOrError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Combines consecutive Produce requests of a connection into one append, to save writes. Thread-safe.
 *
 * <p>The queue expects as many requests as the client recently had in flight, and waits briefly for them. So a client
 * that sends one request at a time never waits.
 *
 * <p>A connection's next append can start before the previous one ends. The log still gets the batches in request
 * order.
 */
final class ProduceQueue {
    /** Maximum time to wait for more requests before appending, similar to the producer's {@code linger.ms}. */
    static final Duration MAX_WAIT = Duration.ofMillis(3);

    /**
     * When the collected Produce requests of a connection reach this size, the queue stops waiting and appends them.
     */
    static final int FULL_GROUP_BYTES = 512 << 10;

    private static final int MAX_REMEMBERED_CONNECTIONS = 1_000;

    private final Tidemark tidemark;
    private final Executor workers;
    private final Duration maxWait;

    /** The connections with in-flight requests. All their state is guarded by {@code this}. */
    private final Map<String, Connection> busy = new HashMap<>();

    /**
     * Number of Produce requests that each connection last had in flight. The queue uses it to decide how many requests
     * to combine into one append. For example, a client that had five will probably send five again, so the queue waits
     * briefly for five.
     */
    private final LruCache<String, Integer> lastUnanswered = new LruCache<>(MAX_REMEMBERED_CONNECTIONS);

    ProduceQueue(Tidemark tidemark, Executor workers, Duration maxWait) {
        this.tidemark = tidemark;
        this.workers = workers;
        this.maxWait = maxWait;
    }

    /**
     * Appends the batches of a request. Call this in the order in which the connection's requests arrived.
     *
     * @param request builds the request. It runs on a worker thread, so it may block to read from the stores.
     */
    synchronized CompletableFuture<List<ResultOrError<BatchAppendResult>>> produce(
            String connectionId, int sizeBytes, Supplier<ProduceRequest> request) {
        return busy.computeIfAbsent(connectionId, Connection::new).add(request, sizeBytes);
    }

    /** A connection with unanswered requests. */
    private final class Connection {
        private final String id;
        private Optional<RequestGroup> newest = Optional.empty();
        private int unanswered;

        Connection(String id) {
            this.id = id;
        }

        CompletableFuture<List<ResultOrError<BatchAppendResult>>> add(Supplier<ProduceRequest> request, int sizeBytes) {
            unanswered++;
            int unansweredBefore = lastUnanswered.put(id, unanswered).orElse(1);
            if (newest.isPresent() && newest.get().isOpen()) {
                return newest.get().add(request, sizeBytes);
            }
            RequestGroup group = new RequestGroup(Math.max(unanswered, unansweredBefore));
            CompletableFuture<List<ResultOrError<BatchAppendResult>>> answer = group.add(request, sizeBytes);
            CompletableFuture<Boolean> previous =
                    newest.map(before -> before.queued).orElseGet(() -> CompletableFuture.completedFuture(true));
            newest = Optional.of(group);
            CompletableFuture<?> unused = previous.thenApplyAsync(queued -> group.append(id), workers)
                    .whenComplete((answers, failure) -> remove(group))
                    .thenAccept(group.answers::complete)
                    .exceptionally(failure -> {
                        group.answers.completeExceptionally(failure);
                        return null;
                    });
            return answer;
        }

        private void remove(RequestGroup group) {
            synchronized (ProduceQueue.this) {
                unanswered -= group.close().size();
                if (unanswered == 0) {
                    busy.remove(id);
                }
            }
            // Complete the future even after a failure. Otherwise the connection's later requests would wait forever.
            group.queued.complete(true);
        }
    }

    /** Requests of one connection that are appended together. */
    private final class RequestGroup {
        private final int expectedRequests;
        private final List<Supplier<ProduceRequest>> requests = new ArrayList<>();
        private final CountDownLatch closed = new CountDownLatch(1);
        private final CompletableFuture<List<List<ResultOrError<BatchAppendResult>>>> answers =
                new CompletableFuture<>();

        /**
         * Completes when this group's batches have their place in the append order; they may not be stored yet. The
         * connection's next group waits for this future, so that it cannot overtake this group.
         */
        private final CompletableFuture<Boolean> queued = new CompletableFuture<>();

        private long sizeBytes;

        RequestGroup(int expectedRequests) {
            this.expectedRequests = expectedRequests;
        }

        boolean isOpen() {
            return closed.getCount() > 0;
        }

        CompletableFuture<List<ResultOrError<BatchAppendResult>>> add(
                Supplier<ProduceRequest> request, int requestBytes) {
            int index = requests.size();
            requests.add(request);
            sizeBytes += requestBytes;
            if (requests.size() == expectedRequests || sizeBytes >= FULL_GROUP_BYTES) {
                closed.countDown();
            }
            return answers.thenApply(all -> all.get(index));
        }

        /**
         * Waits briefly for more Produce requests of the connection, and then appends all its collected requests
         * together.
         */
        List<List<ResultOrError<BatchAppendResult>>> append(String connectionId) {
            try {
                boolean unused = closed.await(maxWait.toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            List<ProduceRequest> all = close().stream().map(Supplier::get).toList();
            Supplier<List<List<ResultOrError<BatchAppendResult>>>> rest = tidemark.beginProduce(all, connectionId);
            queued.complete(true);
            return rest.get();
        }

        List<Supplier<ProduceRequest>> close() {
            synchronized (ProduceQueue.this) {
                closed.countDown();
                return requests;
            }
        }
    }
}
