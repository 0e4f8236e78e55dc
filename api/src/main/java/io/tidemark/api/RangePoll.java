package io.tidemark.api;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.log.NewRecordsWatcher;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeSelection;
import io.tidemark.range.Uncompared;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One request for a page of a time range. If it follows, it tries until it has something to report or its wait is over.
 * Each reply is a complete answer, which a server that stops can send at once. Only one thread uses it at a time.
 */
final class RangePoll {
    private final NewRecordsWatcher newRecords;
    private final Clock clock;
    private final RangeSelection selection;
    private final FunctionInvocation invocation;
    private final boolean isServer;
    private final Function<Optional<String>, Result> pages;
    private final Duration maxWait;
    private final Instant end;

    /** Counted beside the clock, so that the wait also ends if the clock is set back. */
    private long leftMs;

    private boolean wasWoken;

    /** The sum of all tries, because the client gets only the last reply. */
    private Uncompared uncompared = Uncompared.NONE;

    /** Whether the request begins a read that follows. A later try is then the client's first page, too. */
    private boolean hasOwnToken;

    /** A page, and the function that writes it as a reply. */
    record Result(RangePage page, Function<RangePage, ApiReply> writer) {}

    /**
     * Begins the wait.
     *
     * @param isServer whether new records end a pause
     * @param pages reads the page of a token
     */
    RangePoll(
            NewRecordsWatcher newRecords,
            Clock clock,
            RangeSelection selection,
            FunctionInvocation invocation,
            boolean isServer,
            Duration maxWait,
            Function<Optional<String>, Result> pages) {
        this.newRecords = newRecords;
        this.clock = clock;
        this.selection = selection;
        this.invocation = invocation;
        this.isServer = isServer;
        this.pages = pages;
        this.maxWait = maxWait;
        this.leftMs = invocation.capToTimeLeft(maxWait).toMillis();
        this.end = clock.instant().plusMillis(leftMs);
    }

    /** Tries once. If the reader has caught up and time is left, the reply is followed by that of the next try. */
    ApiReply next(Optional<String> token) {
        Result result = pages.apply(token);
        RangePage page = result.page();
        // The wait of a long poll counts as the reader's pause.
        long pauseMs = page.retryAfter().toMillis();
        Duration retryAfter = Duration.ofMillis(Math.max(0, pauseMs - maxWait.toMillis()));
        // The earlier tries had nothing to report, so the token of this one names the whole answer.
        Optional<RangePage.Start> start = page.start()
                .map(fixed -> hasOwnToken
                        ? new RangePage.Start(fixed.topicId(), fixed.endOffsets(), token, fixed.heldBack())
                        : fixed);
        hasOwnToken |= start.flatMap(RangePage.Start::token).isPresent();
        uncompared = uncompared.plus(page.uncompared());
        ApiReply reply = result.writer()
                .apply(new RangePage(
                        page.records(),
                        page.nextToken(),
                        page.lost(),
                        page.caughtUp(),
                        retryAfter,
                        start,
                        uncompared,
                        page.readBytes()));
        leftMs = Math.min(leftMs, Duration.between(clock.instant(), end).toMillis());
        if (pauseMs == 0 || !page.lost().isEmpty() || leftMs <= 0) {
            return reply;
        }
        if (!isServer) {
            return after(pauseMs, reply, () -> next(page.nextToken()));
        }
        // A search can find nothing in each of many appends. It then lets them gather, as an event stream does.
        return wasWoken
                ? after(RangeEventStream.GATHER_TIME.toMillis(), reply, () -> untilGrowth(page, reply))
                : untilGrowth(page, reply);
    }

    private ApiReply after(long pauseMs, ApiReply reply, Supplier<ApiReply> next) {
        long waitMs = Math.min(pauseMs, leftMs);
        leftMs -= waitMs;
        return reply.followedBy(
                new CompletableFuture<Boolean>().completeOnTimeout(true, waitMs, TimeUnit.MILLISECONDS),
                () -> invocation.isLate() ? reply : next.get());
    }

    private ApiReply untilGrowth(RangePage page, ApiReply reply) {
        CompletableFuture<Boolean> growth = RangeEventStream.growth(newRecords, selection, page.caughtUp())
                .completeOnTimeout(false, leftMs, TimeUnit.MILLISECONDS);
        return reply.followedBy(growth, () -> {
            wasWoken = growth.join();
            return wasWoken && !invocation.isLate() ? next(page.nextToken()) : reply;
        });
    }
}
