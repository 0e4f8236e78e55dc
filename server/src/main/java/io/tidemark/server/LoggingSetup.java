package io.tidemark.server;

import java.util.logging.Handler;
import java.util.logging.Logger;

/** Configures the log that commands write to standard error. */
public final class LoggingSetup {
    private static final Logger ROOT = Logger.getLogger("");

    /** Strong reference to the logger. If the logger were garbage-collected, its log level would be lost. */
    private static final Logger OURS = Logger.getLogger("io.tidemark");

    private LoggingSetup() {}

    /** Sets the log level of Tidemark's own classes. Libraries stay limited to warnings and errors. */
    public static void setLevel(LogLevel level) {
        for (Handler handler : ROOT.getHandlers()) {
            handler.setLevel(level.level());
        }
        ROOT.setLevel(level == LogLevel.ERROR ? LogLevel.ERROR.level() : LogLevel.WARN.level());
        OURS.setLevel(level.level());
    }

    /** Sets the format of log lines. Must be called before the first line is logged. */
    public static void formatLines() {
        System.setProperty("java.util.logging.SimpleFormatter.format", "%1$tFT%1$tT.%1$tL%1$tz %4$s %3$s %5$s%6$s%n");
    }
}
