package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.aws.AwsTestEndpoint;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A server in its own process, so that tests can kill it. */
public final class ServerProcess implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = ConditionWaiter.PATIENCE.toSeconds();
    private static final String READY = "Tidemark is ready at ";

    private final Process process;
    private final BufferedReader out;
    private final Path errors;

    private ServerProcess(Process process, Path errors) {
        this.process = process;
        this.out = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        this.errors = errors;
    }

    /** Starts the server with these command-line options. */
    public static ServerProcess start(String... options) throws IOException {
        return run(ServerJavaCommand.of(options));
    }

    /** Starts the server with a heap such as {@code 256m}. As with the start script, it ends if the heap is full. */
    public static ServerProcess startWithHeap(String heap, String... options) throws IOException {
        return startWithHeap(heap, Map.of(), options);
    }

    /** Starts the server with a heap such as {@code 256m}, and with more environment variables. */
    public static ServerProcess startWithHeap(String heap, Map<String, String> environment, String... options)
            throws IOException {
        List<String> command = new ArrayList<>(ServerJavaCommand.of(options));
        command.replaceAll(word -> word.startsWith("-Xmx") ? "-Xmx" + heap : word);
        command.add(1, "-XX:+ExitOnOutOfMemoryError");
        environment.forEach((name, value) -> command.addAll(0, List.of("env", name + "=" + value)));
        return run(command);
    }

    /** Starts the server in an environment without AWS credentials. */
    static ServerProcess startWithoutCredentials(String... options) throws IOException {
        return runWithOnly(
                List.of("AWS_CONFIG_FILE=/dev/null", "AWS_SHARED_CREDENTIALS_FILE=/dev/null"),
                ServerJavaCommand.of(options));
    }

    /** Runs a command that inherits no environment variables and no credentials. A variable is {@code NAME=value}. */
    static ServerProcess runWithOnly(List<String> variables, List<String> command) throws IOException {
        List<String> words = new ArrayList<>(List.of("env", "-i"));
        AwsTestEndpoint.withLongTimeouts(Map.of("AWS_EC2_METADATA_DISABLED", "true"))
                .forEach((name, value) -> words.add(name + "=" + value));
        words.addAll(variables);
        words.addAll(command);
        return run(words);
    }

    /** Unpacks the release archive into the directory, and starts the server with the start script in it. */
    public static ServerProcess startFromArchive(Path directory, String... options)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(unpackArchive(directory).toString(), "local"));
        command.addAll(List.of(options));
        return run(command);
    }

    /** Unpacks the release archive into the directory, and returns the start script in it. */
    public static Path unpackArchive(Path directory) throws IOException, InterruptedException {
        File[] archives = new File("../server/target").listFiles((_, name) -> name.endsWith(".tar.gz"));
        assertThat(archives)
                .as("archives in server/target: run ./mvnw package first")
                .hasSize(1);
        Process tar = new ProcessBuilder("tar", "-xzf", archives[0].getAbsolutePath(), "--strip-components=1")
                .directory(directory.toFile())
                .inheritIO()
                .start();
        assertThat(tar.waitFor()).as("exit status of tar").isZero();
        return directory.resolve("tidemark");
    }

    /**
     * Runs a command that starts the server, such as the start script. The command uses the same JDK as this process,
     * and gets test credentials and long timeouts for AWS.
     */
    static ServerProcess run(List<String> command) throws IOException {
        Path errors = Files.createTempFile("tidemark", ".err");
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(errors.toFile());
        builder.environment()
                .putAll(AwsTestEndpoint.withLongTimeouts(Map.of(
                        "JAVA_HOME", System.getProperty("java.home"),
                        "AWS_ACCESS_KEY_ID", "test",
                        "AWS_SECRET_ACCESS_KEY", "test")));
        return new ServerProcess(builder.start(), errors);
    }

    /** Waits until the server is ready, and returns its URL. The server prints the URL when it is ready. */
    public URI url() throws IOException {
        String line = line().orElseThrow(() -> new AssertionError("no line: " + errors()));
        if (!line.startsWith(READY)) {
            throw new AssertionError("not ready: " + line);
        }
        return URI.create(line.substring(READY.length()).split(" ", 2)[0]);
    }

    /**
     * Waits for the next line that the server prints to standard output, and returns it; absent if the output has
     * ended.
     */
    Optional<String> line() throws IOException {
        return Optional.ofNullable(out.readLine());
    }

    /** Waits until standard output has ended, and returns what is left of it. */
    String output() {
        return String.join("\n", out.lines().toList());
    }

    /** Returns everything that the server has printed to standard error until now. */
    public String errors() {
        try {
            return Files.readString(errors);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long pid() {
        return process.pid();
    }

    /** Sends SIGTERM. {@code Process.destroy} would also close the server's output, but tests still have to read it. */
    void terminate() {
        process.toHandle().destroy();
    }

    /** Sends a signal, such as STOP, which freezes the process, or CONT, which lets it continue. */
    void signal(String name) throws IOException, InterruptedException {
        int status = new ProcessBuilder("kill", "-" + name, Long.toString(pid()))
                .inheritIO()
                .start()
                .waitFor();
        if (status != 0) {
            throw new AssertionError("kill has failed with status " + status);
        }
    }

    /** Sends SIGKILL, and waits until the process has ended. */
    public void kill() throws InterruptedException {
        process.destroyForcibly();
        status();
    }

    /** Waits until the process has ended, and returns its exit status. */
    int status() throws InterruptedException {
        if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new AssertionError("still running");
        }
        return process.exitValue();
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly();
        out.close();
        Files.deleteIfExists(errors);
    }
}
