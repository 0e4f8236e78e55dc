package io.tidemark.api.invocation;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.LogRecord;

/** The fields that a log line has in JSON, in the functions and in the server. */
public final class JsonLogLine {
    private static final int MAX_STACK_LENGTH = 16_000;

    private JsonLogLine() {}

    /** Returns the time, the level, the logger and the message, and the stack trace if there is one. */
    public static ObjectNode of(LogRecord logged, String message) {
        ObjectNode line = JsonNodeFactory.instance.objectNode();
        line.put("timestamp", logged.getInstant().toString());
        line.put("level", level(logged.getLevel()));
        line.put("logger", logged.getLoggerName());
        line.put("message", message);
        Optional.ofNullable(logged.getThrown()).ifPresent(thrown -> line.put("error", stack(thrown)));
        return line;
    }

    /**
     * Adds the request id, the handler name and the cold start flag to a log line. Also adds the operation, topic and
     * partition, if they are known.
     */
    public static void putSubject(ObjectNode line, FunctionInvocation invocation) {
        line.put("request_id", invocation.context().requestId());
        line.put("function", invocation.function());
        line.put("cold_start", invocation.coldStart());
        FunctionInvocation.Subject subject = invocation.subject();
        if (!subject.operation().isEmpty()) {
            line.put("operation", subject.operation());
        }
        subject.topic().ifPresent(topic -> put(line, "topic", topic));
        subject.partition().ifPresent(partition -> put(line, "partition", partition));
    }

    /** Adds a field as text, or as a number if it is a partition. */
    public static void put(ObjectNode line, String name, String value) {
        if (name.equals("partition") && value.matches("-?[0-9]{1,9}")) {
            line.put(name, Integer.parseInt(value));
        } else {
            line.put(name, value);
        }
    }

    /** Returns Lambda's name for a log level, such as ERROR for SEVERE. */
    private static String level(Level level) {
        if (level.intValue() >= Level.SEVERE.intValue()) {
            return "ERROR";
        }
        if (level.intValue() >= Level.WARNING.intValue()) {
            return "WARN";
        }
        if (level.intValue() >= Level.INFO.intValue()) {
            return "INFO";
        }
        return level.intValue() >= Level.FINE.intValue() ? "DEBUG" : "TRACE";
    }

    private static String stack(Throwable thrown) {
        StringWriter text = new StringWriter();
        thrown.printStackTrace(new PrintWriter(text));
        return text.getBuffer().length() <= MAX_STACK_LENGTH
                ? text.toString()
                : text.getBuffer().substring(0, MAX_STACK_LENGTH) + "…";
    }
}
