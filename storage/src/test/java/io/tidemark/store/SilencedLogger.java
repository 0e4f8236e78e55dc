package io.tidemark.store;

import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Turns off a logger while the tests of one class run, and turns it on again afterwards. Use it for tests that cause
 * thousands of log lines on purpose.
 */
public final class SilencedLogger implements BeforeAllCallback, AfterAllCallback {
    /** The JUnit {@code @ResourceLock} that test classes need if they silence the same logger. */
    public static final String LOCK = "silenced logger";

    /**
     * This reference keeps the logger from being garbage collected during the tests. Otherwise Java would create a new
     * logger with the same name, which is not turned off.
     */
    private final Logger logger;

    private Optional<Level> before = Optional.empty();

    private SilencedLogger(Logger logger) {
        this.logger = logger;
    }

    public static SilencedLogger of(String logger) {
        return new SilencedLogger(Logger.getLogger(logger));
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        before = Optional.ofNullable(logger.getLevel());
        logger.setLevel(Level.OFF);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        logger.setLevel(before.orElse(null));
    }
}
