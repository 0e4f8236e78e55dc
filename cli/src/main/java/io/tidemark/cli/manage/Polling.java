package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Listing;
import java.util.function.Predicate;

/** Waits for a subscription or a queue. */
final class Polling {
    private Polling() {}

    /** Asks again until an answer meets the condition, and returns that answer. */
    static JsonNode until(ApiClient api, String path, JsonNode first, Predicate<JsonNode> condition)
            throws InterruptedException {
        JsonNode answer = first;
        for (long pauseMs = 50; !condition.test(answer); pauseMs = Math.min(2 * pauseMs, 1_000)) {
            Thread.sleep(pauseMs);
            answer = api.patient().json(ApiCall.get(path));
        }
        return answer;
    }

    /** @param part the JSON pointer of what was paused, in the answer to the pause */
    static void untilLastCall(ApiClient api, String path, JsonNode paused, String part, Listing listing)
            throws InterruptedException {
        Predicate<JsonNode> isQuiet = answer -> !answer.at(part + "/is_calling").asBoolean();
        if (!isQuiet.test(paused)) {
            listing.warn("Waiting for the calls that have begun. That takes at most six minutes.");
        }
        JsonNode last = until(api, path, paused, isQuiet).at(part);
        if (!last.path("state").asText().matches("PAUSED|DONE")) {
            throw new CommandFailure("Somebody has ended the pause meanwhile.");
        }
    }
}
