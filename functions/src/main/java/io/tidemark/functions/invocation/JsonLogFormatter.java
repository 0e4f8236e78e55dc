package io.tidemark.functions.invocation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.JsonLogLine;
import java.util.Optional;
import java.util.logging.Handler;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jboss.logmanager.ExtFormatter;
import org.jboss.logmanager.ExtHandler;
import org.jboss.logmanager.ExtLogRecord;

/**
 * Formats each log record as one line of JSON, and adds the request id and function of the current invocation. A
 * process on Lambda runs only one invocation at a time, so the log records of all threads belong to it. Thread-safe.
 */
public final class JsonLogFormatter extends ExtFormatter {
    /**
     * Matches pairs such as {@code topic=orders} in a log message. Each pair becomes a JSON field of the log line. A
     * topic or partition in the message overrides the topic or partition of the request.
     */
    private static final Pattern PAIR = Pattern.compile("[ ,](topic|partition|step)=([^ ,]+)");

    private volatile Optional<FunctionInvocation> current = Optional.empty();

    void started(FunctionInvocation invocation) {
        current = Optional.of(invocation);
    }

    void ended() {
        current = Optional.empty();
    }

    /** Installs this formatter in a log handler and in all its nested handlers. */
    public void useIn(Handler handler) {
        handler.setFormatter(this);
        if (handler instanceof ExtHandler parent) {
            for (Handler child : parent.getHandlers()) {
                useIn(child);
            }
        }
    }

    @Override
    public String format(ExtLogRecord logged) {
        String message = Optional.ofNullable(formatMessage(logged)).orElse("");
        ObjectNode line = JsonLogLine.of(logged, message);
        current.ifPresent(invocation -> JsonLogLine.putSubject(line, invocation));
        Matcher pairs = PAIR.matcher(message);
        while (pairs.find()) {
            JsonLogLine.put(line, pairs.group(1), pairs.group(2));
        }
        return line + "\n";
    }
}
