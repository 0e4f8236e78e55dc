package io.tidemark.cli.manage;

import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Listing;
import java.util.function.Function;
import java.util.function.Predicate;

/** Polls the API until a subscription or a queue reaches a certain state. */
final class Polling {
    private Polling() {}

    /** Repeats a GET request until its response meets the condition, and returns that response. */
    static <T extends Record> T until(ApiClient api, String path, Class<T> type, T first, Predicate<T> condition)
            throws InterruptedException {
        T response = first;
        for (long pauseMs = 50; !condition.test(response); pauseMs = Math.min(2 * pauseMs, 1_000)) {
            Thread.sleep(pauseMs);
            response = api.patient().get(path, type);
        }
        return response;
    }

    /** Whether the function of a subscription or a queue is paused, and whether an invocation may still be running. */
    record Pause(boolean isPaused, boolean isCalling) {}

    /**
     * Waits until a paused function has no running invocation. Throws if someone resumes it in the meantime.
     *
     * @param paused the response to the pause request
     */
    static <T extends Record> void untilLastCall(
            ApiClient api, String path, Class<T> type, T paused, Function<T, Pause> pauseOf, Listing listing)
            throws InterruptedException {
        if (pauseOf.apply(paused).isCalling()) {
            listing.warn("Waiting for running invocations to finish. This takes at most six minutes.");
        }
        T last = until(
                api, path, type, paused, response -> !pauseOf.apply(response).isCalling());
        if (!pauseOf.apply(last).isPaused()) {
            throw new CommandFailure("Someone ended the pause while this command was waiting.");
        }
    }
}
