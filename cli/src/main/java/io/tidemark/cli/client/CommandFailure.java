package io.tidemark.cli.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Ends a command with status 1. The message says what was wrong, and what to do. */
public class CommandFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CommandFailure(String message) {
        super(message);
    }

    /** Returns what to print after the message. It can ask the API, so call it only when the command ends. */
    public String hint() {
        return "";
    }

    /** Waits for work in another thread, and throws its exception as it is. */
    public static <T> T await(CompletableFuture<T> work) {
        try {
            return work.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
