package io.tidemark.server;

import java.util.ServiceLoader;

/**
 * Runs a command of {@code tidemark}. Releases have promised two main classes in this package, and they need the
 * command line. The command line uses this package, so it offers itself as a service.
 */
public interface CommandRunner {

    /** Does what {@code tidemark COMMAND ARGUMENTS} does. */
    void run(String command, String[] arguments);

    static CommandRunner load() {
        return ServiceLoader.load(CommandRunner.class, CommandRunner.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "the jar has no file META-INF/services/" + CommandRunner.class.getName()));
    }
}
