package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.client.page.ReadRecord;
import io.tidemark.wire.AcknowledgementBatch;
import io.tidemark.wire.AcknowledgementResult;
import io.tidemark.wire.AcknowledgementResults;
import io.tidemark.wire.DeliveryList;
import io.tidemark.wire.DeliveryQuery;
import io.tidemark.wire.NewQueue;
import io.tidemark.wire.QueueData;
import io.tidemark.wire.WireJson;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** The records of a topic, shared by all workers of one group. Only {@link #stop} is for other threads. */
public final class Queue {
    private final Api api;
    private final String topic;
    private final String group;
    private final Form form;
    private final Optional<String> deadLettersOf;
    private final String path;
    private final AtomicReference<Optional<Worker>> worker = new AtomicReference<>(Optional.empty());
    private volatile boolean isStopped;
    private int concurrency = 1;
    private Duration lockTime = Duration.ofSeconds(30);
    private Duration maxWait = Duration.ZERO;
    private Optional<Duration> handlerTimeout = Optional.empty();

    /** @param deadLettersOf the topic whose dead letters the program has asked for */
    Queue(Api api, String topic, String group, Form form, Optional<String> deadLettersOf) {
        this.api = api;
        this.topic = topic;
        this.group = group;
        this.form = form;
        this.deadLettersOf = deadLettersOf;
        this.path = "/topics/" + Api.segment(topic) + "/queues/" + Api.segment(group);
    }

    /** Sets the most handlers that run at the same time; 1 by default. */
    public Queue concurrency(int handlers) {
        if (handlers < 1) {
            throw new IllegalArgumentException("The concurrency must be at least 1.");
        }
        concurrency = handlers;
        return this;
    }

    /** Sets how long the records of a crashed worker stay locked; 30 seconds by default. Running handlers keep theirs. */
    public Queue lockTime(Duration time) {
        lockTime = time;
        return this;
    }

    /** Enables long polling, which is free on a server, but billed on Lambda. */
    public Queue maxWait(Duration time) {
        maxWait = time;
        return this;
    }

    /** A handler that takes longer is interrupted and loses its lock, and the worker continues without it. */
    public Queue handlerTimeout(Duration time) {
        if (time.toMillis() <= 0) {
            throw new IllegalArgumentException("The timeout must be greater than 0. For no limit, omit it.");
        }
        handlerTimeout = Optional.of(time);
        return this;
    }

    /**
     * Calls the handler for each record, until {@link #stop}, an interrupt, Ctrl-C or SIGTERM. Creates the queue if it
     * is missing.
     *
     * <p>A handler that returns accepts its record. An exception releases it for another delivery, and a
     * {@link RejectException} rejects it.
     *
     * <p><b>Nothing waits for a future that the handler starts</b>, so its failure would be lost. Wait in the handler,
     * as in {@code record -> sendAsync(record).join()}, or call {@link #workAsync}.
     */
    public void work(RecordHandler handler) {
        Worker own = new Worker(this, Objects.requireNonNull(handler), concurrency, lockTime, maxWait, handlerTimeout);
        if (worker.getAndUpdate(other -> other.or(() -> Optional.of(own))).isPresent()) {
            throw new TidemarkException("work is already running on this queue object."
                    + " Increase the concurrency, or create another queue object.");
        }
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Thread onExit = new Thread(() -> stopAndAwait(ended), "tidemark-stop");
        Runtime.getRuntime().addShutdownHook(onExit);
        try {
            own.run();
        } finally {
            ended.complete(true);
            isStopped = false;
            worker.set(Optional.empty());
            removeHook(onExit);
        }
    }

    /**
     * Works like {@link #work}, and waits for the future of each record. Up to {@link #concurrency} futures are open at a
     * time, and {@link #handlerTimeout} cancels a late one.
     */
    public void workAsync(AsyncRecordHandler handler) {
        work(Handlers.awaiting(Objects.requireNonNull(handler)));
    }

    /** After a signal, waits without a limit. A handler that waits in {@code System.exit} would never end. */
    private void stopAndAwait(CompletableFuture<Boolean> ended) {
        stop();
        boolean hasEnded;
        do {
            hasEnded = ended.copy()
                    .completeOnTimeout(false, lockTime.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } while (!hasEnded && !isExitCalled());
        // Handlers may have given it records whose input is acknowledged.
        Producer.flushAll(_ -> true);
    }

    private static boolean isExitCalled() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getClassName().equals(Runtime.class.getName())
                        && frame.getMethodName().equals("exit"));
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The hook runs already, and ends now.
        }
    }

    /** Makes {@link #work} return once the running handlers have finished and are acknowledged. Does not block. */
    public void stop() {
        isStopped = true;
        worker.get().ifPresent(Worker::wakeUp);
    }

    /** Returns the queue of this group on the dead-letter topic of this queue. */
    public Queue deadLetters() {
        String deadLetters = api.get(path, QueueData.class).deadLetterTopic();
        if (deadLetters == null) {
            throw new TidemarkException("The group " + group + " has no dead-letter topic.");
        }
        return new Queue(api, deadLetters, group, form, Optional.of(deadLettersOf.orElse(topic)));
    }

    String group() {
        return group;
    }

    boolean isStopped() {
        return isStopped;
    }

    List<AcknowledgementResult> acknowledge(AcknowledgementBatch batch, Optional<Duration> time) {
        byte[] response = api.send("POST", path + "/deliveries:acknowledge", batch, time.orElse(api.timeout()));
        return api.parse(response, AcknowledgementResults.class).results();
    }

    /** Receives records. If the query waits for them, a stop or an interrupt ends the wait. */
    DeliveryList receive(DeliveryQuery query, Optional<Duration> time) {
        String route = path + "/deliveries:receive";
        long waitMs = query.maxWaitMs().orElse(0L);
        Thread caller = Thread.currentThread();
        byte[] response;
        if (waitMs > 0) {
            response =
                    api.poll(route, Map.of(), WireJson.tree(query), waitMs, () -> isStopped || caller.isInterrupted());
        } else {
            response = api.send("POST", route, query, time.orElse(api.timeout()));
        }
        return api.parse(response, DeliveryList.class);
    }

    TopicRecord record(JsonNode delivery) {
        TopicRecord record = new TopicRecord(topic, ReadRecord.of(delivery), form, Optional.empty());
        deadLettersOf.ifPresent(own -> Warnings.ifOfOtherTopic(record, own, group));
        return record;
    }

    void create() {
        api.send("PUT", path, new NewQueue(Optional.of("earliest"), Optional.empty(), Optional.empty()), api.timeout());
    }
}
