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
 * Switches a sequential read to parallel splits once the API offers them, and merges their records back into pages. The
 * caller passes each page to {@link #offer}, and fetches the next page itself whenever {@link #next} returns none. One
 * thread takes the pages, and any thread may close it.
 */
public final class SplitPages implements AutoCloseable {
    /** A server lets such a request wait, so that writes go first. */
    public static final Map<String, String> LOWEST_PRIORITY = Map.of("Priority", "u=7");

    private final Cluster api;
    private final Route route;
    private final boolean isAggregation;
    private int maxParallel;
    private volatile Optional<ParallelRead> running = Optional.empty();

    /** Sends each request once. Many threads call it at the same time. */
    public interface Route {
        Page fetch(ObjectNode request, Map<String, String> headers);
    }

    /** @param isAggregation whether the pages have counts or sums, and no records */
    public SplitPages(Cluster api, Route route, boolean isAggregation, int maxParallel) {
        this.api = api;
        this.route = route;
        this.isAggregation = isAggregation;
        this.maxParallel = maxParallel;
    }

    /**
     * Returns whether the rest of the read uses splits. It does not if one more page like this could satisfy the
     * caller.
     */
    public boolean takesOver(Page last, long wanted) {
        return isRunning()
                || (last.fields().maxParallel().isPresent()
                        && maxParallel > 1
                        && wanted > last.records().size());
    }

    /**
     * Starts the splits if {@link #takesOver} is true, and returns whether they are running.
     *
     * @param request the request for the next sequential page
     * @param seen for each partition, the offset that an earlier run has reached, inclusive
     */
    public boolean offer(Page last, ObjectNode request, Map<Integer, Long> seen, long wanted) {
        if (!isRunning() && takesOver(last, wanted)) {
            ObjectNode query = request.deepCopy();
            Kind kind = isAggregation
                    ? Kind.HISTOGRAM
                    : Kind.valueOf(query.path("order").asText("time").toUpperCase(Locale.ROOT));
            boolean isSearch = isAggregation
                    || Stream.of("search", "where", "filters", "key", "exact_key")
                            .anyMatch(query::hasNonNull);
            SplitRead read = new SplitRead(kind, isSearch, last, seen, maxParallel);
            running = Optional.of(new ParallelRead(next -> send(query, next), this::troubleOf, read));
        }
        return isRunning();
    }

    /**
     * Returns empty if the caller must read sequentially: before the splits, after them, or because they would be
     * slower.
     */
    public Optional<Page> next(long wanted) {
        try {
            Optional<Page> page = running.map(splits -> splits.next(wanted));
            page.filter(Page::isLast).ifPresent(_ -> close());
            return page;
        } catch (ChainNeeded _) {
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
        if (next.isPlan() || !isAggregation) {
            request.put("limit", next.limit()).put(next.isPlan() ? "split_bytes" : "max_bytes", next.bytes());
        }
        return route.fetch(
                next.follows() ? request : request.without("follow"), next.isPlan() ? Map.of() : LOWEST_PRIORITY);
    }

    /** Classifies a failure. A damaged batch is fatal for an aggregation, because a partial result would be wrong. */
    private Trouble troubleOf(RuntimeException failure) {
        Problem problem = api.problemOf(failure);
        Trouble trouble = Trouble.of(problem.status(), problem.name(), problem.isTemporary());
        return isAggregation && trouble == Trouble.DAMAGE ? Trouble.FINAL : trouble;
    }

    /** Starts no further request, until the next offer. */
    @Override
    public void close() {
        running.ifPresent(ParallelRead::close);
        running = Optional.empty();
    }
}
