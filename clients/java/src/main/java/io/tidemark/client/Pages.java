package io.tidemark.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.split.ChainNeeded;
import io.tidemark.client.split.MergedPage;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Fetches the pages of a read. One thread fetches at a time. Any thread may close it. */
final class Pages {
    private final Api api;
    private final String path;
    private final boolean follows;
    private final boolean readsOneSplit;
    private final boolean keepsTrying;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final long maxWaitMs;
    private boolean keepsChain;

    /** Turns false for good when a record needs the JSON form. */
    private volatile boolean takesBinary = true;

    private volatile Optional<Ahead> ahead = Optional.empty();

    private volatile Optional<MergedPages> merged = Optional.empty();

    private record Ahead(ObjectNode request, Thread thread, CompletableFuture<Optional<Page>> page) {}

    Pages(Api api, String topicPath, Query query, boolean follows) {
        this.api = api;
        this.path = topicPath + "/records:read";
        this.follows = follows;
        this.readsOneSplit = query.isSplit();
        this.keepsTrying = follows && query.keepsTrying();
        this.maxWaitMs = follows ? query.maxWaitMs() : 0;
    }

    /** Returns empty after {@link #close}, and after the interrupt of a follower. */
    Optional<Page> fetch(ObjectNode request, boolean mayWait) {
        Optional<Page> found = ahead.filter(asked -> asked.request().equals(request))
                .flatMap(asked -> asked.page().join());
        ahead = Optional.empty();
        Thread caller = Thread.currentThread();
        while (!isEnded(caller)) {
            try {
                return found.or(() -> Optional.of(request(request, mayWait ? maxWaitMs : 0, caller)));
            } catch (TidemarkException e) {
                if (!e.isOutage() || !(keepsTrying || isEnded(caller))) {
                    throw e;
                } else if (!isEnded(caller)) {
                    Api.LOG.log(Level.WARNING, "The follower goes on after this error: " + e.reason());
                    pause(Api.OUTAGE_PAUSE);
                }
            }
        }
        return Optional.empty();
    }

    /** Lets {@link #merge} read what this page has left. */
    void split(ObjectNode request, Page first, Cursor start, int maxParallel) {
        merged = Optional.of(new MergedPages(api, path, request, first, start, maxParallel, this::isClosed));
    }

    boolean maySplit() {
        return !isSplit() && !keepsChain;
    }

    boolean isSplit() {
        return merged.isPresent();
    }

    /** Works like {@link #fetch}. It also goes back to the chain if a follower keeps trying after an outage. */
    Optional<Page> merge(ObjectNode request, long wanted) {
        if (isEnded(Thread.currentThread())) {
            return Optional.empty();
        }
        try {
            MergedPage<Fields> page = merged.orElseThrow().next(wanted);
            if (page.isLast()) {
                endSplits();
            }
            return Optional.of(new Page(page.fields(), page.records(), 0, page.passed()));
        } catch (ChainNeeded e) {
            endSplits();
            keepsChain = true;
            return fetch(request, false);
        } catch (TidemarkException e) {
            endSplits();
            if (e.isOutage() && (keepsTrying || isClosed())) {
                return fetch(request, false);
            }
            throw e;
        }
    }

    private void endSplits() {
        merged.ifPresent(MergedPages::close);
        merged = Optional.empty();
    }

    /** If this fails, {@link #fetch} makes the request itself, and so reports the error. */
    void fetchAhead(ObjectNode request) {
        CompletableFuture<Optional<Page>> page = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        page.complete(requestAhead(request, Thread.currentThread()));
                    } catch (TidemarkException e) {
                        Api.LOG.log(Level.DEBUG, "The page ahead has failed.", e);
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
            boolean unused = closed.await(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A request that is running ends within a second. */
    void close() {
        closed.countDown();
        ahead.ifPresent(asked -> asked.thread().interrupt());
        merged.ifPresent(MergedPages::close);
    }

    boolean isClosed() {
        return closed.getCount() == 0;
    }

    /** An interrupt ends only a follower. A read would look complete. */
    private boolean isEnded(Thread reading) {
        return isClosed() || (follows && reading.isInterrupted());
    }

    private Optional<Page> requestAhead(ObjectNode request, Thread reading) {
        if (!takesBinary) {
            return Optional.of(request(request, 0, reading));
        }
        takesBinary = false;
        ObjectNode body = Json.withFormats(request.deepCopy());
        byte[] answer = readsOneSplit
                ? api.pollSplit(path, body, /* isBinary= */ true, this::isClosed)
                : api.pollBinary(path, body, () -> isEnded(reading));
        Optional<Page> page = BinaryPage.parse(answer);
        takesBinary = page.isPresent();
        // A gateway can drop the header.
        return page.or(() -> Page.parse(answer));
    }

    private Page request(ObjectNode request, long waitMs, Thread reading) {
        ObjectNode body = Json.withFormats(request.deepCopy());
        byte[] answer = readsOneSplit
                ? api.pollSplit(path, body, /* isBinary= */ false, this::isClosed)
                : api.poll(path, waitMs > 0 ? body.put("max_wait_ms", waitMs) : body, waitMs, () -> isEnded(reading));
        Page page = Page.parse(answer).orElseThrow(api::strangeAnswer);
        takesBinary = takesBinary && page.records().stream().noneMatch(Fields::isDecoded);
        return page;
    }
}
