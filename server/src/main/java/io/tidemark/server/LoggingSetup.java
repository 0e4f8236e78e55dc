package io.tidemark.server;

import io.tidemark.api.invocation.ChangeLog;
import io.tidemark.api.invocation.JsonLogLine;
import io.tidemark.server.runtime.HealthLog;
import java.io.UnsupportedEncodingException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Configures the log that commands write to standard error. */
public final class LoggingSetup {

    private static final Logger ROOT = Logger.getLogger("");

    /** Strong reference to the logger. If the logger were garbage-collected, its log level would be lost. */
    private static final Logger OURS = Logger.getLogger("io.tidemark");

    private static final Logger HEALTH = Logger.getLogger(HealthLog.NAME);
    private static final Logger CHANGES = Logger.getLogger(ChangeLog.NAME);

    private LoggingSetup() {}

    /** Sets the log level of Tidemark's own classes. Libraries stay limited to warnings and errors. */
    public static void setLevel(LogLevel level) {
        for (Handler handler : ROOT.getHandlers()) {
            handler.setLevel(Level.ALL);
        }
        ROOT.setLevel(level == LogLevel.ERROR ? LogLevel.ERROR.level() : LogLevel.WARN.level());
        OURS.setLevel(level.level());
        CHANGES.setLevel(level == LogLevel.WARN ? Level.INFO : level.level());
    }

    /** Turns off the log of Tidemark's own classes, until the next {@link #setLevel}. */
    public static void turnOff() {
        OURS.setLevel(Level.OFF);
    }

    /** Sets the format of log lines. Must be called before the first line is logged. */
    public static void formatLines() {
        System.setProperty("java.util.logging.SimpleFormatter.format", "%1$tFT%1$tT.%1$tL%1$tz %4$s %3$s %5$s%6$s%n");
    }

    /**
     * Writes each log record as one line of JSON, and also each exception that ends a thread. Call this after
     * {@link #setLevel}: the line about the server's health then appears at every level, because alarms count it.
     */
    public static void formatAsJson() {
        Formatter json = new Formatter() {
            @Override
            public String format(LogRecord logged) {
                return JsonLogLine.of(logged, Objects.toString(formatMessage(logged), "")) + "\n";
            }
        };
        for (Handler handler : ROOT.getHandlers()) {
            handler.setFormatter(json);
            try {
                handler.setEncoding(StandardCharsets.UTF_8.name());
            } catch (UnsupportedEncodingException e) {
                throw new AssertionError("every JVM has UTF-8", e);
            }
        }
        HEALTH.setLevel(Level.INFO);
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, failure) -> OURS.log(Level.SEVERE, "the thread " + thread.getName() + " failed", failure));
    }

    /** Returns a message for standard output in the form of a JSON log line. */
    public static String jsonLine(String message) {
        LogRecord logged = new LogRecord(Level.INFO, message);
        logged.setLoggerName(OURS.getName());
        return JsonLogLine.of(logged, message).toString();
    }
}
