package io.tidemark.client.split;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.page.Page;
import io.tidemark.client.split.SplitRead.Kind;
import io.tidemark.client.split.SplitScheduler.Request;
import io.tidemark.client.split.SplitScheduler.Trouble;
import io.tidemark.client.transport.Cluster;
import io.tidemark.client.transport.Problem;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Takes over from a chain of pages once the API offers splits, and gives their records as pages again. The caller offers it
 * each page, and fetches the next one itself whenever it gets none here. One thread takes the pages, and any may close it.
 */
public final class SplitPages implements AutoCloseable {
    /** A server lets such a request wait, so that writes go first. */
    public static final Map<String, String> LOWEST_PRIORITY = Map.of("Priority", "u=7");

    private final Cluster api;
    private final Route route;
    private final boolean addsUp;
    private int maxParallel;
    private volatile Optional<ParallelRead> running = Optional.empty();

    /** Sends each request once. Many threads call it at the same time. */
    public interface Route {
        Page fetch(ObjectNode request, Map<String, String> headers);
    }

    /** @param addsUp whether the pages have counts or sums, and no records */
    public SplitPages(Cluster api, Route route, boolean addsUp, int maxParallel) {
        this.api = api;
        this.route = route;
        this.addsUp = addsUp;
        this.maxParallel = maxParallel;
    }

    /** Returns whether splits give what follows this page. A page like it could still be the last that the caller needs. */
    public boolean takesOver(Page last, long wanted) {
        return isRunning()
                || (last.fields().maxParallel().isPresent()
                        && maxParallel > 1
                        && wanted > last.records().size());
    }

    /**
     * Begins the splits if {@link #takesOver} says so, and returns that.
     *
     * @param request for the next page of the chain
     * @param seen for each partition, the offset up to which an earlier run has come, inclusive
     */
    public boolean offer(Page last, ObjectNode request, Map<Integer, Long> seen, long wanted) {
        if (!isRunning() && takesOver(last, wanted)) {
            ObjectNode query = request.deepCopy();
            Kind kind = addsUp
                    ? Kind.HISTOGRAM
                    : Kind.valueOf(query.path("order").asText("time").toUpperCase(Locale.ROOT));
            boolean isSearch = addsUp
                    || Stream.of("search", "where", "filters", "key", "exact_key")
                            .anyMatch(query::hasNonNull);
            SplitRead read = new SplitRead(kind, isSearch, last, seen, maxParallel);
            running = Optional.of(new ParallelRead(next -> send(query, next), this::troubleOf, read));
        }
        return isRunning();
    }

    /** Returns empty if the chain must go on: before the splits, after them, or because they would be slower. */
    public Optional<Page> next(long wanted) {
        try {
            Optional<Page> page = running.map(splits -> splits.next(wanted));
            page.filter(Page::isLast).ifPresent(last -> close());
            return page;
        } catch (ChainNeeded e) {
            close();
            maxParallel = 1;
            return Optional.empty();
        }
    }

    public boolean isRunning() {
        return running.isPresent();
    }

    public Optional<SplitScheduler.Progress> progress() {
        return running.map(ParallelRead::progress);
    }

    private Page send(ObjectNode query, Request next) {
        ObjectNode request = query.deepCopy().put("page_token", next.token());
        if (next.isPlan() || !addsUp) {
            request.put("limit", next.limit()).put(next.isPlan() ? "split_bytes" : "max_bytes", next.bytes());
        }
        return route.fetch(
                next.follows() ? request : request.without("follow"), next.isPlan() ? Map.of() : LOWEST_PRIORITY);
    }

    /** A sum with a damaged batch has no part that could be shown. */
    private Trouble troubleOf(RuntimeException failure) {
        Problem problem = api.problemOf(failure);
        Trouble trouble = Trouble.of(problem.status(), problem.name(), problem.isTemporary());
        return addsUp && trouble == Trouble.DAMAGE ? Trouble.FINAL : trouble;
    }

    /** Starts no further request, until the next offer. */
    @Override
    public void close() {
        running.ifPresent(ParallelRead::close);
        running = Optional.empty();
    }
}
