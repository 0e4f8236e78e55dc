package io.tidemark.maintenance;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/**
 * Captures the log messages of Tidemark's classes until this object is closed, so that a test can check them. The test
 * class must be {@code @Isolated}. Otherwise it also gets the messages of other tests that run at the same time.
 */
public final class CapturedLogMessages implements AutoCloseable {
    private final Logger logger = Logger.getLogger("io.tidemark");
    private final List<String> lines = new ArrayList<>();
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord record) {
            lines.add(record.getLevel() + " " + new SimpleFormatter().formatMessage(record));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    private final Optional<Level> levelBefore = Optional.ofNullable(logger.getLevel());

    public CapturedLogMessages() {
        logger.addHandler(handler);
        logger.setUseParentHandlers(false);
        logger.setLevel(Level.ALL);
    }

    /**
     * Returns the captured messages of this level. Each message begins with the name of the level, such as
     * {@code WARNING}.
     */
    public List<String> lines(Level level) {
        return lines.stream().filter(line -> line.startsWith(level + " ")).toList();
    }

    @Override
    public void close() {
        logger.removeHandler(handler);
        logger.setUseParentHandlers(true);
        logger.setLevel(levelBefore.orElse(null));
    }
}
