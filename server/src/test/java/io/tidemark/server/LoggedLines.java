package io.tidemark.server;

import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the messages of one logger from the level INFO on, until it is closed. Thread-safe. */
public final class LoggedLines implements AutoCloseable {
    private final Logger logger;
    private final @Nullable Level levelBefore;
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();

    public LoggedLines(String name) {
        logger = Logger.getLogger(name);
        levelBefore = logger.getLevel();
        logger.setLevel(Level.INFO);
        logger.setFilter(line -> {
            lines.add(line.getMessage());
            return false;
        });
    }

    /** Returns the messages since the last call. */
    public List<String> take() {
        return Stream.generate(lines::poll).takeWhile(Objects::nonNull).toList();
    }

    @Override
    public void close() {
        logger.setFilter(null);
        logger.setLevel(levelBefore);
    }
}
