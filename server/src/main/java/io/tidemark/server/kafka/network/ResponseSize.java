package io.tidemark.server.kafka.network;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.admin.TopicListPage;
import io.tidemark.topic.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the objects of one response before they are built. A handler uses it if its response can be much larger than
 * its request. Thread-safe.
 *
 * <p>If there is no memory, {@link #add} ends the handler, and the request starts again when it has its
 * {@linkplain ResponseMemory turn}. So a handler must call it before any change that it cannot repeat.
 */
public final class ResponseSize {
    /** So much is not counted while it is built. The number of worker threads limits it. */
    static final int SMALL_BYTES = 128 << 10;

    /** A topic, with its configs and its entry in a response. */
    private static final int TOPIC_BYTES = 600;

    private static final Logger LOG = LoggerFactory.getLogger(ResponseSize.class);

    private final ResponseMemory memory;
    private final ApiKeys type;
    private long bytes;
    private long reservedBytes;
    private boolean hasTurn;

    /** Ends a handler that must wait for its turn. */
    static final class NoTurnException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NoTurnException() {
            super("the response must wait for its turn", null, false, false);
        }
    }

    ResponseSize(ResponseMemory memory, ApiKeys type) {
        this.memory = memory;
        this.type = type;
    }

    /**
     * Announces more bytes of objects.
     *
     * @throws TimeoutException if the response is too large for the heap
     */
    public synchronized void add(long moreBytes) {
        bytes += moreBytes;
        if (bytes > memory.largestBytes()) {
            // Many responses have no place for the message of an error.
            LOG.warn(
                    "rejecting a response that is too large for the heap: raise -Xmx, request={}" + " limitBytes={}",
                    type,
                    memory.largestBytes());
            throw new TimeoutException("The response needs more than " + memory.largestBytes()
                    + " bytes of memory. Request less data at once, or give the server a larger heap.");
        }
        if (hasTurn || bytes <= SMALL_BYTES) {
            return;
        }
        if (memory.tryReserveLarge(bytes - reservedBytes)) {
            reservedBytes = bytes;
            return;
        }
        hasTurn = memory.tryTakeTurn(type);
        if (!hasTurn) {
            throw new NoTurnException();
        }
    }

    /** Reads all topics, and counts them page by page. */
    public List<Topic> allTopics(TopicAdmin topics) {
        List<Topic> all = new ArrayList<>();
        Optional<String> next = Optional.empty();
        do {
            TopicListPage page = pageOfTopics(topics, next);
            all.addAll(page.topics());
            next = page.next();
        } while (next.isPresent());
        return all;
    }

    /** Reads a page of topics, and counts it. */
    public TopicListPage pageOfTopics(TopicAdmin topics, Optional<String> after) {
        TopicListPage page = topics.list(after);
        add((long) page.topics().size() * TOPIC_BYTES);
        return page;
    }

    /** Returns whether the pool has agreed to this response. */
    synchronized boolean isAdmitted() {
        return hasTurn || reservedBytes > 0;
    }

    /** Forgets what was counted. The future completes when the request may start again. */
    CompletableFuture<Void> awaitTurn() {
        release();
        return memory.awaitTurn(type).thenRun(() -> {
            synchronized (this) {
                hasTurn = true;
            }
        });
    }

    /** Gives up the memory and the turn, when the objects are no longer needed. */
    void release() {
        long reserved;
        boolean hadTurn;
        synchronized (this) {
            reserved = reservedBytes;
            hadTurn = hasTurn;
            bytes = 0;
            reservedBytes = 0;
            hasTurn = false;
        }
        if (reserved > 0) {
            memory.release(reserved);
        }
        if (hadTurn) {
            memory.endTurn(type);
        }
    }
}
