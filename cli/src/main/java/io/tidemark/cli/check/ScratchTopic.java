package io.tidemark.cli.check;

import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The topic of one run of the checks. Thread-safe, because Ctrl-C deletes it from another thread. */
final class ScratchTopic {
    /** Also the id of the queue's group. All runs share it, because the item of a group is never deleted. */
    static final String PREFIX = "tidemark-check";

    private final String name = PREFIX + "-" + UUID.randomUUID().toString().substring(0, 8);
    private final AtomicBoolean isOver = new AtomicBoolean();
    private Optional<ApiClient> creator = Optional.empty();

    String name() {
        return name;
    }

    String path() {
        return ApiCall.topicPath(name);
    }

    boolean isOver() {
        return isOver.get();
    }

    /** Creates the topic, unless it exists. A caller who may not delete it is refused first, so nothing stays. */
    synchronized void create(ApiClient api, int partitions, Map<String, String> configs) {
        if (isOver()) {
            return;
        }
        if (creator.isEmpty()) {
            deleteIfPresent(api);
        }
        // Set before the request, whose reply can be lost.
        creator = Optional.of(api);
        api.createTopic(name, Optional.of(partitions), configs);
    }

    /** Deletes the topic with its queue. Returns what the user must do if that fails; only the first call tries it. */
    Optional<String> delete(Duration limit) {
        if (isOver.getAndSet(true)) {
            return Optional.empty();
        }
        return CompletableFuture.supplyAsync(this::tryToDelete)
                .completeOnTimeout(Optional.of("The API is not responding."), limit.toMillis(), TimeUnit.MILLISECONDS)
                .join()
                .map(problem -> "The topic " + name + " may still exist: " + problem
                        + " Delete it with the same --url and credentials: tidemark topics delete " + name);
    }

    private synchronized Optional<String> tryToDelete() {
        try {
            creator.ifPresent(this::deleteIfPresent);
            return Optional.empty();
        } catch (CommandFailure e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void deleteIfPresent(ApiClient api) {
        try {
            api.bytes(ApiCall.delete(path()).repeatable());
        } catch (ApiRefusal e) {
            if (!e.is("UNKNOWN_TOPIC_OR_PARTITION")) {
                throw e;
            }
        }
    }
}
