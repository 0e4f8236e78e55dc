package io.tidemark.testlog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.logging.ConsoleHandler;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * JUnit listener that writes the log of each test class into a file of its own, and names that file when a test fails.
 * Tests cause many errors on purpose, so the console would hide a real failure among them.
 *
 * <p>A line does not say which test has caused it. While two classes run in one JVM, both files get it.
 */
public final class TestLogs implements TestExecutionListener {
    private static final Path FOLDER = Path.of("target", "test-logs").toAbsolutePath();

    private record LogFile(Path path, PrintWriter writer) {}

    private final Map<UniqueId, LogFile> running = new LinkedHashMap<>();

    private final Handler handler = new Handler() {
        private final SimpleFormatter formatter = new SimpleFormatter();

        @Override
        public void publish(LogRecord record) {
            write(formatter.format(record));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        if (test.getSource().orElse(null) instanceof ClassSource type && fileOf(test) == null) {
            running.put(test.getUniqueIdObject(), open(FOLDER.resolve(type.getClassName() + ".log")));
            replaceConsole();
        } else if (test.isTest() && fileOf(test) != null) {
            fileOf(test).writer().println("-- " + test.getLegacyReportingName());
        }
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        LogFile file = fileOf(test);
        if (file == null) {
            return;
        }
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            result.getThrowable().ifPresent(failure -> failure.printStackTrace(file.writer()));
            file.writer().flush();
            System.out.println(test.getLegacyReportingName() + " has failed. Its log and stack trace: " + file.path());
        }
        if (running.remove(test.getUniqueIdObject()) != null) {
            file.writer().close();
        }
    }

    /** A test can reset the configuration of the log, so each class does this again. */
    private void replaceConsole() {
        Logger root = Logger.getLogger("");
        Arrays.stream(root.getHandlers())
                .filter(other -> other instanceof ConsoleHandler || other.equals(handler))
                .forEach(root::removeHandler);
        root.addHandler(handler);
        // The log manager of Quarkus ignores test-logging.properties, and would log each byte of each request to AWS.
        if (root.isLoggable(Level.FINE)) {
            root.setLevel(Level.INFO);
        }
    }

    private synchronized void write(String text) {
        for (LogFile file : running.values()) {
            file.writer().print(text);
            file.writer().flush();
        }
    }

    /** Returns the file of the outermost class that the test is in, or null outside of all classes. */
    private LogFile fileOf(TestIdentifier test) {
        return running.entrySet().stream()
                .filter(entry -> test.getUniqueIdObject().hasPrefix(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }

    private static LogFile open(Path path) {
        try {
            Files.createDirectories(path.getParent());
            return new LogFile(path, new PrintWriter(path.toFile(), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
