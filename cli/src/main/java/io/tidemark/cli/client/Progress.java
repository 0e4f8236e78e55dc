package io.tidemark.cli.client;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.function.Supplier;

/** One line on standard error that changes while a command works. It appears only on a terminal. */
public final class Progress implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final String CLEAR_LINE = "\r\u001b[K";

    private final PrintWriter err;
    private final boolean isVisible = Terminal.showsErrors();
    private boolean isShown;
    private boolean wasCleared;
    private long shownAtNanos = System.nanoTime();

    public Progress(PrintWriter err) {
        this.err = err;
    }

    /** Shows the text, unless the line has just changed. */
    public void show(Supplier<String> text) {
        if (isVisible && (wasCleared || System.nanoTime() - shownAtNanos > PAUSE.toNanos())) {
            shownAtNanos = System.nanoTime();
            print(Terminal.safe(text.get()));
        }
    }

    /** Removes the line, so that other output can follow. */
    public void clear() {
        if (isShown) {
            print("");
        }
    }

    @Override
    public void close() {
        clear();
    }

    private void print(String line) {
        err.print(CLEAR_LINE + line);
        err.flush();
        isShown = !line.isEmpty();
        wasCleared = !isShown;
    }
}
