package io.tidemark.server.http;

import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.common.Bytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Receives the body of one request, within the limits for memory. Runs on the event loop of the connection. */
final class RequestBodyReceiver {
    static final HttpError NO_MEMORY = HttpError.unavailable(
            "The server is busy: it does not have enough memory for this request right now. Send it again.");

    static final int SMALL_BODY_BYTES = 64 * 1024;

    /** What the connection of a paused upload can have read ahead. */
    private static final int READ_AHEAD_BYTES = 128 * 1024;

    private final HttpServerRequest request;
    private final Executor eventLoop;
    private final HttpCapacity capacity;
    private final MemoryQueue.Share small;
    private final MemoryQueue.Share waiting;
    private final MemoryQueue.Share upload;
    private Buffer body = Buffer.buffer();
    private int sizeBytes;
    private boolean isPaused;

    RequestBodyReceiver(HttpServerRequest request, Executor eventLoop, HttpCapacity capacity) {
        this.request = request;
        this.eventLoop = eventLoop;
        this.capacity = capacity;
        this.small = capacity.requests().newShare();
        this.waiting = capacity.waitingUploads().newShare();
        this.upload = capacity.uploads().newShare();
    }

    /** Adds a part of the body. Returns an error if the request must be rejected. */
    Optional<HttpError> add(Buffer part) {
        boolean wasLarge = isLarge();
        sizeBytes += part.length();
        if (sizeBytes > HttpLimits.MAX_CARRIED_BYTES) {
            return Optional.of(HttpError.BODY_TOO_LARGE);
        }
        body.appendBuffer(part);
        boolean fits = wasLarge || (isLarge() ? beginUpload() : small.tryAdd(part.length()));
        return fits ? Optional.empty() : Optional.of(NO_MEMORY);
    }

    /** Stops reading until there is memory for the whole body. Returns false if too many uploads wait already. */
    private boolean beginUpload() {
        small.set(0);
        if (!waiting.tryAdd(sizeBytes + READ_AHEAD_BYTES)) {
            return false;
        }
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        int wholeBytes = length == null ? HttpLimits.MAX_CARRIED_BYTES : Integer.parseInt(length);
        isPaused = true;
        request.pause();
        upload.addWhenFree(
                wholeBytes,
                () -> eventLoop.execute(() -> {
                    if (isPaused) {
                        body = Buffer.buffer(wholeBytes).appendBuffer(body);
                        resume();
                    }
                }));
        return true;
    }

    private void resume() {
        waiting.set(0);
        isPaused = false;
        request.resume();
    }

    /** Returns the whole body, and forgets it. Its memory stays reserved until {@link #release}. */
    Bytes take() {
        Bytes whole = Bytes.wrap(body.getBytes());
        body = Buffer.buffer(0);
        return whole;
    }

    int sizeBytes() {
        return sizeBytes;
    }

    boolean isLarge() {
        return sizeBytes > SMALL_BODY_BYTES;
    }

    boolean waitsForMemory() {
        return isPaused;
    }

    /** Returns whether other requests need the memory that this body holds. */
    boolean isInTheWay() {
        return (isLarge() ? capacity.uploads() : capacity.requests()).isShort();
    }

    /** Gives the memory back. The rest of the body can then be read and ignored. */
    void release() {
        if (sizeBytes > 0) {
            body = Buffer.buffer(0);
            small.set(0);
        }
        if (isLarge()) {
            upload.set(0);
        }
        if (isPaused) {
            resume();
        }
    }
}
