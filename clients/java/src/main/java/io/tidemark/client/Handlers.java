package io.tidemark.client;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.lang.invoke.MethodType;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;

/** What workers and functions do with the handlers of programs. */
final class Handlers {
    /** The API's limit. */
    private static final int MAX_REASON = 1000;

    private Handlers() {}

    /**
     * Refuses a lambda or method reference whose result is a future. Java drops that result, so each record would be
     * accepted before its work has run. No overload can catch this; see decision 097.
     */
    static RecordHandler checked(RecordHandler handler) {
        if (droppedResult(handler).filter(Handlers::isFuture).isPresent()) {
            throw new IllegalArgumentException("The handler returns a future, and nothing would wait for it. Wait"
                    + " inside the handler, as in record -> handle(record).join().");
        }
        return handler;
    }

    /** Logs the failure of a handler, and returns the reason for the record's dead letter. */
    static String report(TopicRecord record, Throwable failure) {
        Api.LOG.log(Level.WARNING, "The handler has failed for " + record.place() + ".", failure);
        String text = Objects.requireNonNullElse(
                failure.getMessage(), failure.getClass().getName());
        // The way through bytes replaces half of a surrogate pair, which the API would refuse.
        byte[] reason = text.substring(0, Math.min(text.length(), MAX_REASON)).getBytes(StandardCharsets.UTF_8);
        return new String(reason, StandardCharsets.UTF_8);
    }

    private static boolean isFuture(Class<?> type) {
        return Future.class.isAssignableFrom(type) || CompletionStage.class.isAssignableFrom(type);
    }

    /** Returns empty also if the code of the handler cannot be read, as in a closed module or a native image. */
    private static Optional<Class<?>> droppedResult(RecordHandler handler) {
        ClassLoader loader = handler.getClass().getClassLoader();
        try {
            Method describe = handler.getClass().getDeclaredMethod("writeReplace");
            describe.setAccessible(true);
            if (!(describe.invoke(handler) instanceof SerializedLambda lambda)) {
                return Optional.empty();
            }
            Optional<String> called = lambda.getImplMethodName().startsWith("lambda$")
                    ? droppedCallIn(lambda, loader)
                    : Optional.of(lambda.getImplMethodSignature());
            return called.map(descriptor ->
                    MethodType.fromMethodDescriptorString(descriptor, loader).returnType());
        } catch (ReflectiveOperationException | InaccessibleObjectException | IOException | TypeNotPresentException e) {
            Api.LOG.log(Level.DEBUG, "The result of the handler is not known.", e);
            return Optional.empty();
        }
    }

    private static Optional<String> droppedCallIn(SerializedLambda lambda, ClassLoader loader) throws IOException {
        try (InputStream code = loader.getResourceAsStream(lambda.getImplClass() + ".class")) {
            return code == null ? Optional.empty() : new ClassCode(code).droppedCall(lambda.getImplMethodName());
        }
    }
}
