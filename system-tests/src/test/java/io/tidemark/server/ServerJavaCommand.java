package io.tidemark.server;

import io.tidemark.cli.Main;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds the {@code java} command that starts a server for a test.
 *
 * <p>The tests start many servers. So Java saves the classes that the first server has loaded in a file, and the other
 * servers reuse them (class data sharing). This halves the time of a start.
 */
final class ServerJavaCommand {
    private static final Path SAVED_CLASSES = Path.of("target", "server-classes.jsa");
    private static final Path LOCK = Path.of("target", "server-classes.lock");

    /** The class path of the tests, without this module. Java can save classes only if they come from jars. */
    private static final List<String> CLASS_PATH = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> !Path.of(entry).startsWith(Path.of("target").toAbsolutePath()))
            .toList();

    private ServerJavaCommand() {}

    /** Returns the command that starts a server with these command-line options. */
    static List<String> of(String... options) throws IOException {
        // Do not save the classes if some are in directories, as in an IDE.
        if (CLASS_PATH.stream().allMatch(entry -> entry.endsWith(".jar"))) {
            saveClassesOnce();
        } else {
            System.out.println("The server starts slowly, because some of its classes are not in jars.");
        }
        return command("-XX:SharedArchiveFile=" + SAVED_CLASSES, options);
    }

    /** Starts and stops a server to save its classes, unless this was done since the last build. */
    private static synchronized void saveClassesOnce() throws IOException {
        // The tests run in several processes. The file lock lets only one of them do the work.
        try (FileChannel lock = FileChannel.open(LOCK, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            long savedAt = SAVED_CLASSES.toFile().lastModified();
            if (CLASS_PATH.stream().allMatch(jar -> new File(jar).lastModified() < savedAt)) {
                return;
            }
            Files.deleteIfExists(SAVED_CLASSES);
            String[] options = {"--port", "0", "--kafka-port", "0", "--in-memory"};
            try (ServerProcess server =
                    ServerProcess.run(command("-XX:ArchiveClassesAtExit=" + SAVED_CLASSES, options))) {
                new HttpApiClient(server.url()).post("/topics", "{\"topic_name\":\"t\"}");
                server.terminate();
                server.status();
                if (!Files.exists(SAVED_CLASSES)) {
                    System.out.println("The tests are slower, because Java saved no classes. " + server.errors());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(e);
            }
        }
    }

    private static List<String> command(String savedClassesOption, String... options) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx768m",
                "-XX:+UseSerialGC",
                "-Xmn128m",
                // As in the start script.
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                // Using only the C1 compiler saves a third of the CPU time at startup.
                "-XX:TieredStopAtLevel=1",
                savedClassesOption,
                // If Java cannot use the saved classes, it starts without them. It must not print a warning then,
                // because tests check the output.
                "-Xlog:cds*=off",
                "-cp",
                String.join(File.pathSeparator, CLASS_PATH),
                Main.class.getName(),
                "local"));
        command.addAll(List.of(options));
        return command;
    }
}
