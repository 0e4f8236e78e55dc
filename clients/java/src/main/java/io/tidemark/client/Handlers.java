package io.tidemark.client;

import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** What workers and functions do with the handlers of programs. */
final class Handlers {
    /** The API's limit. */
    private static final int MAX_REASON = 1000;

    private Handlers() {}

    static RecordHandler awaiting(AsyncRecordHandler handler) {
        return record -> {
            Future<?> work = Objects.requireNonNull(handler.handle(record), "The handler did not return a future.");
            try {
                work.get();
            } catch (ExecutionException e) {
                throw e.getCause() instanceof Exception cause ? cause : e;
            } catch (InterruptedException e) {
                work.cancel(true);
                throw e;
            }
        };
    }

    /** Logs the failure of a handler, and returns the reason for the record's dead letter. */
    static String report(TopicRecord record, Throwable failure) {
        Api.LOG.log(Level.WARNING, "The handler has failed for " + record.position() + ".", failure);
        String text = Objects.requireNonNullElse(
                failure.getMessage(), failure.getClass().getName());
        // The way through bytes replaces half of a surrogate pair, which the API would refuse.
        byte[] reason = text.substring(0, Math.min(text.length(), MAX_REASON)).getBytes(StandardCharsets.UTF_8);
        return new String(reason, StandardCharsets.UTF_8);
    }
}
