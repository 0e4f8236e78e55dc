package io.tidemark.cli;

import io.tidemark.server.CommandRunner;
import java.util.stream.Stream;

/** Passes the arguments of the server's main classes to {@link Main}. It is registered in {@code META-INF/services}. */
public final class MainCommandRunner implements CommandRunner {
    @Override
    public void run(String command, String[] arguments) {
        Main.main(Stream.concat(Stream.of(command), Stream.of(arguments)).toArray(String[]::new));
    }
}
