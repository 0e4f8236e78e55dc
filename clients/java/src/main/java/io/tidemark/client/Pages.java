package io.tidemark.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.page.BinaryPage;
import io.tidemark.client.page.Page;
import io.tidemark.client.page.ReadRecord;
import io.tidemark.client.split.SplitPages;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Fetches the pages of a read. One thread fetches at a time. Any thread may close it. */
final class Pages {
    private final Api api;
    private final String path;
    private final boolean follows;
    private final boolean readsOneSplit;
    private final boolean keepsTrying;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final long maxWaitMs;
    private final SplitPages splits;

    /** Turns false for good when a record needs the JSON form. */
    private volatile boolean takesBinary = true;

    private volatile Optional<Ahead> ahead = Optional.empty();

    private record Ahead(ObjectNode request, Thread thread, CompletableFuture<Optional<Page>> page) {}

    Pages(Api api, String topicPath, Query query, boolean follows) {
        this.api = api;
        this.path = topicPath + "/records:read";
        this.follows = follows;
        this.readsOneSplit = query.isSplit();
        this.keepsTrying = follows && query.keepsTrying();
        this.maxWaitMs = follows ? query.maxWaitMs() : 0;
        this.splits = new SplitPages(api, this::requestSplit, /* isAggregation= */ false, query.maxParallel(1));
    }

    /** Returns empty after {@link #close}, and after the interrupt of a follower. */
    Optional<Page> fetch(ObjectNode request, boolean mayWait, boolean mayBeBinary) {
        Optional<Page> found = ahead.filter(asked -> asked.request().equals(request))
                .flatMap(asked -> asked.page().join());
        ahead = Optional.empty();
        Thread caller = Thread.currentThread();
        while (!isEnded(caller)) {
            try {
                return found.or(() -> Optional.of(requestNow(request, mayBeBinary, mayWait ? maxWaitMs : 0, caller)));
            } catch (TidemarkException e) {
                if (!e.isOutage() || !(keepsTrying || isEnded(caller))) {
                    throw e;
                } else if (!isEnded(caller)) {
                    Api.LOG.log(Level.WARNING, "The follower continues after this error: " + e.reason());
                    pause(Api.OUTAGE_PAUSE);
                }
            }
        }
        return Optional.empty();
    }

    SplitPages splits() {
        return splits;
    }

    /** Works like {@link #fetch}, but takes the page from the splits. An outage ends them if a follower keeps trying. */
    Optional<Page> merge(ObjectNode request, long wanted) {
        if (isEnded(Thread.currentThread())) {
            return Optional.empty();
        }
        Optional<Page> merged = Optional.empty();
        try {
            merged = splits.next(wanted);
        } catch (TidemarkException e) {
            splits.close();
            if (!e.isOutage() || !(keepsTrying || isClosed())) {
                throw e;
            }
        }
        return merged.or(() -> fetch(request, /* mayWait= */ false, /* mayBeBinary= */ false));
    }

    /** If this fails, {@link #fetch} makes the request itself, and so reports the error. */
    void fetchAhead(ObjectNode request) {
        CompletableFuture<Optional<Page>> page = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        page.complete(Optional.of(
                                requestInChain(request, /* mayBeBinary= */ true, 0, Thread.currentThread())));
                    } catch (TidemarkException e) {
                        takesBinary = false;
                        Api.LOG.log(Level.DEBUG, "Prefetching the next page failed.", e);
                    } finally {
                        page.complete(Optional.empty());
                    }
                },
                "tidemark-reader");
        thread.setDaemon(true);
        ahead = Optional.of(new Ahead(request, thread, page));
        thread.start();
    }

    void pause(Duration time) {
        try {
            var _ = closed.await(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** A request that is running ends within a second. */
    void close() {
        closed.countDown();
        ahead.ifPresent(asked -> asked.thread().interrupt());
        splits.close();
    }

    boolean isClosed() {
        return closed.getCount() == 0;
    }

    /** An interrupt ends only a follower. A read would look complete. */
    private boolean isEnded(Thread reading) {
        return isClosed() || (follows && reading.isInterrupted());
    }

    /** A gateway can reject the binary format. If the error has another cause, the request for JSON reports it. */
    private Page requestNow(ObjectNode request, boolean mayBeBinary, long waitMs, Thread reading) {
        if (mayBeBinary && takesBinary) {
            try {
                return requestInChain(request, /* mayBeBinary= */ true, waitMs, reading);
            } catch (TidemarkException e) {
                takesBinary = false;
                if (e.isOutage()) {
                    throw e;
                }
            }
        }
        return requestInChain(request, /* mayBeBinary= */ false, waitMs, reading);
    }

    private Page requestInChain(ObjectNode request, boolean mayBeBinary, long waitMs, Thread reading) {
        Map<String, String> headers = readsOneSplit ? SplitPages.LOWEST_PRIORITY : Map.of();
        return request(api, request, headers, mayBeBinary, waitMs, () -> isEnded(reading));
    }

    private Page requestSplit(ObjectNode request, Map<String, String> headers) {
        return request(api.withoutRetries(), request, headers, !request.has("split_bytes"), 0, this::isClosed);
    }

    private Page request(
            Api sender,
            ObjectNode request,
            Map<String, String> headers,
            boolean mayBeBinary,
            long waitMs,
            BooleanSupplier isAbandoned) {
        ObjectNode body = Json.withFormats(request.deepCopy());
        if (waitMs > 0) {
            body.put("max_wait_ms", waitMs);
        }
        Optional<Page> early = Optional.empty();
        if (mayBeBinary && takesBinary) {
            Map<String, String> all = new HashMap<>(headers);
            all.put("Accept", "application/octet-stream");
            byte[] answer = sender.poll(path, all, body, waitMs, isAbandoned);
            Optional<Page> binary = BinaryPage.parse(answer);
            if (binary.isPresent()) {
                return binary.get();
            }
            takesBinary = false;
            // A gateway can drop the header.
            early = Page.parse(answer);
        }
        Page page = early.or(() -> Page.parse(sender.poll(path, headers, body, waitMs, isAbandoned)))
                .orElseThrow(api::strangeAnswer);
        if (page.records().stream().anyMatch(ReadRecord::isDecoded)) {
            takesBinary = false;
        }
        return page;
    }
}
