package io.tidemark.server;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** Collects what this process logs as an error, also in libraries, until it is closed. Thread-safe. */
public final class LoggedErrors extends Handler implements AutoCloseable {
    private final Queue<LogRecord> errors = new ConcurrentLinkedQueue<>();

    public LoggedErrors() {
        Logger.getLogger("").addHandler(this);
    }

    /** Returns the errors since the last call. */
    public List<LogRecord> take() {
        return Stream.generate(errors::poll).takeWhile(error -> error != null).toList();
    }

    @Override
    public void publish(LogRecord line) {
        if (line.getLevel().equals(Level.SEVERE)) {
            errors.add(line);
        }
    }

    @Override
    public void flush() {
        // Nothing is buffered.
    }

    @Override
    public void close() {
        Logger.getLogger("").removeHandler(this);
    }
}
