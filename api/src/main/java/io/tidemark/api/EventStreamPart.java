package io.tidemark.api;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.route.MediaType;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.store.StoreUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Collects the server-sent events that a stream sends at once. */
final class EventStreamPart {
    /** After this time without records, a stream sends an empty comment, so that the connection stays open. */
    static final Duration MAX_SILENCE = Duration.ofSeconds(15);

    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    private static final Bytes COMMENT = Bytes.utf8(":\n\n");
    private static final Bytes END_OF_EVENT = Bytes.utf8("\n\n");

    private final List<Bytes> pieces = new ArrayList<>();

    /**
     * Returns the next reply in the middle of a stream. A temporary error is tried again. The HTTP status is already
     * sent, so any other error just ends the stream. The client sees the error when it connects again.
     */
    static ApiReply orRetry(Supplier<ResultOrError<ApiReply>> next, Supplier<ApiReply> retry) {
        try {
            return HttpErrorConverter.valueOf(next.get());
        } catch (HttpErrorException e) {
            return e.problem().status() == 503 ? pause(e.problem().message(), retry) : new EventStreamPart().reply();
        } catch (StoreUnavailableException e) {
            return pause(e.advice(), retry);
        }
    }

    /** Sends the reason as a comment, because the failure can last. */
    private static ApiReply pause(String reason, Supplier<ApiReply> retry) {
        EventStreamPart part = new EventStreamPart();
        part.pieces.add(oneLine(Bytes.utf8(": " + reason)));
        part.pieces.add(END_OF_EVENT);
        return part.thenAfter(RETRY_PAUSE, retry);
    }

    /** @param fields the lines before the data, each with its line break */
    EventStreamPart event(String fields, Bytes json) {
        pieces.add(Bytes.utf8(fields + "data: "));
        pieces.add(oneLine(json));
        pieces.add(END_OF_EVENT);
        return this;
    }

    EventStreamPart comment() {
        pieces.add(COMMENT);
        return this;
    }

    /** Returns these events. The stream ends with them, unless the caller adds a next reply. */
    ApiReply reply() {
        return ApiReply.of(200, MediaType.EVENTS.value(), Bytes.concat(pieces))
                .with(Map.of("cache-control", "no-cache"));
    }

    ApiReply thenAfter(Duration pause, Supplier<ApiReply> next) {
        CompletableFuture<Boolean> due = pause.isZero()
                ? CompletableFuture.completedFuture(true)
                : new CompletableFuture<Boolean>().completeOnTimeout(true, pause.toMillis(), TimeUnit.MILLISECONDS);
        return reply().followedBy(due, next);
    }

    /** A stored JSON value can have line breaks, but only between its tokens. There, a space means the same. */
    private static Bytes oneLine(Bytes json) {
        byte[] line = json.toByteArray();
        for (int i = 0; i < line.length; i++) {
            if (line[i] == '\n' || line[i] == '\r') {
                line[i] = ' ';
            }
        }
        return Bytes.wrap(line);
    }
}
