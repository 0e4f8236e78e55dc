package io.tidemark.server.http;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.HttpApi;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.route.MediaType;
import io.tidemark.server.quota.ClientQuotas;
import io.tidemark.server.quota.QuotaCounter;
import io.tidemark.server.quota.QuotaMeter;
import io.tidemark.server.runtime.ServerEnvironment;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Counts the bodies with records, and the bytes that a request searches, against their user's quotas. Refuses requests
 * during a throttle time.
 */
record HttpQuotas(ClientQuotas quotas, ServerEnvironment environment) {
    /** All HTTP requests have this client id. */
    private static final String CLIENT_ID = "http";

    /** A client asks again after at most this time, so it notices a raised quota. */
    private static final int MAX_PAUSE_MS = 5_000;

    void addTo(HttpApi api) {
        api.decorate(HttpTraffic::isWrite, handler -> request -> {
            FunctionInvocation call = request.invocation();
            quotas.whenCurrent().join();
            counter(quotas.writes(), call)
                    .ifPresent(counter -> refuseFor(counter.admit(request.body().size()), ClientQuotas.PRODUCER_RATE));
            call.setSearchCheck(() -> requireReadTurn(call));
            try {
                return handler.answer(request);
            } finally {
                long growth = call.recordBytes() - request.body().size();
                if (growth > 0) {
                    counter(quotas.writes(), call).ifPresent(counter -> counter.count(growth));
                }
                countRead(call, 0, 0);
            }
        });
        // These routes need a turn whether they search or not, so they have no check for a search.
        api.decorate(
                route -> HttpTraffic.isRead(route) || route.operationId().equals("getHistogram"),
                handler -> request -> {
                    requireReadTurn(request.invocation());
                    return counted(request.invocation(), () -> handler.answer(request), 0);
                });
        // A receive is never refused, because it also acknowledges and renews.
        api.decorate(route -> route.operationId().equals("receiveDeliveries"), handler -> request -> {
            FunctionInvocation call = request.invocation();
            call.setQuotaPause(() -> Duration.ofMillis(Math.min(takeReadTurn(call), MAX_PAUSE_MS)));
            return counted(call, () -> handler.answer(request), 0);
        });
    }

    private void requireReadTurn(FunctionInvocation call) {
        refuseFor(takeReadTurn(call), ClientQuotas.CONSUMER_RATE);
    }

    private int takeReadTurn(FunctionInvocation call) {
        if (readWaitMs(call) > 0) {
            // The quota may have been raised.
            quotas.whenCurrent().join();
        }
        return counter(quotas.reads(), call).map(QuotaCounter::takeTurn).orElse(0);
    }

    private static void refuseFor(int waitMs, String quota) {
        if (waitMs > 0) {
            throw new HttpErrorException(new HttpError(
                    42901,
                    "Your requests have exceeded the " + quota + " quota. Retry in " + (waitMs + 999L) / 1_000
                            + " s. This request had no effect.",
                    Optional.empty(),
                    Map.of("retry-after", Integer.toString((Math.min(waitMs, MAX_PAUSE_MS) + 999) / 1_000))));
        }
    }

    /**
     * Counts a reply and those that follow it. A stream has sent its status, so its next part waits instead. It has no end,
     * so each of its parts counts as a request.
     *
     * @param before what the earlier tries of a long poll have counted
     */
    private ApiReply counted(FunctionInvocation call, Supplier<ApiReply> work, long before) {
        ApiReply reply;
        try {
            reply = work.get();
        } catch (RuntimeException e) {
            countRead(call, 0, before);
            throw e;
        }
        long bytes = countRead(
                call, HttpTraffic.hasRecords(call, reply) ? reply.body().size() : 0, before);
        boolean isStream = reply.is(MediaType.EVENTS);
        return reply.next()
                .map(next -> reply.followedBy(
                        notBefore(next.due(), isStream ? readWaitMs(call) : 0),
                        () -> counted(call, next.reply(), isStream ? 0 : before + bytes)))
                .orElse(reply);
    }

    /**
     * Counts the answer or the searched bytes, whichever is more, and returns that number. A search counts for at most ten
     * seconds of the quota, because its user cannot choose how much it reads.
     */
    private long countRead(FunctionInvocation call, long answerBytes, long before) {
        long searchedBytes = call.takeSearchedBytes();
        if (answerBytes == 0 && searchedBytes == 0) {
            return 0;
        }
        quotas.whenCurrent().join();
        return counter(quotas.reads(), call)
                .map(counter -> {
                    long bytes = Math.max(answerBytes, Math.min(searchedBytes, counter.windowBytes() - before));
                    counter.count(bytes);
                    return bytes;
                })
                .orElse(0L);
    }

    private CompletableFuture<?> notBefore(CompletableFuture<?> due, int waitMs) {
        if (waitMs == 0) {
            return due;
        }
        CompletableFuture<Boolean> pause =
                environment.completeOnTimeout(new CompletableFuture<>(), true, Duration.ofMillis(waitMs));
        CompletableFuture<?> both = CompletableFuture.allOf(due, pause);
        // The host cancels the result if the client has gone.
        CompletableFuture<?> _ = both.whenComplete((_, _) -> {
            due.cancel(false);
            pause.cancel(false);
        });
        return both;
    }

    private int readWaitMs(FunctionInvocation call) {
        return counter(quotas.reads(), call).map(QuotaCounter::waitMs).orElse(0);
    }

    private static Optional<QuotaCounter> counter(QuotaMeter meter, FunctionInvocation call) {
        return meter.counter(HttpTraffic.user(call), CLIENT_ID);
    }
}
