package io.tidemark.functions.shipped;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.functions.shipped.LambdaRuntimeApi.FunctionResponse;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A process that runs the deployment package as Lambda does, with AWS's runtime interface client. */
final class PackagedFunction implements AutoCloseable {
    /** How much time a function gets for an invocation. It is long enough even for slow test machines. */
    static final Duration DEFAULT_TIME = Duration.ofSeconds(90);

    private static final String CLIENT = "com.amazonaws.services.lambda.runtime.api.client.AWSLambda";
    static final String HANDLER = "io.quarkus.amazon.lambda.runtime.QuarkusStreamHandler::handleRequest";
    static final String MEMORY = "AWS_LAMBDA_FUNCTION_MEMORY_SIZE";

    /** Another Java than that of the test, which may run on an emulated processor. */
    private static final Optional<String> OTHER_JAVA = Optional.ofNullable(System.getProperty("function.java"));

    private static final Duration TIMEOUT = Duration.ofMinutes(OTHER_JAVA.isPresent() ? 15 : 2);

    private static final int WAIT_MS = 100;

    private final LambdaRuntimeApi api;
    private final Process process;
    private final Path classLog;
    private final List<String> lines = new ArrayList<>();
    private final Thread reader;

    private PackagedFunction(LambdaRuntimeApi api, Process process, Path classLog) {
        this.classLog = classLog;
        this.api = api;
        this.process = process;
        this.reader = new Thread(this::read, "shipped-function-log");
        reader.setDaemon(true);
        reader.start();
    }

    /**
     * Starts the process of a function, but does not wait until it is ready.
     *
     * <p>As on Lambda, the class path contains only AWS's runtime interface client. This client then loads the
     * deployment package from the working directory.
     *
     * @param handler the value of Lambda's handler setting
     * @param environment environment variables of the function
     */
    static PackagedFunction start(DeploymentPackage shipped, String handler, Map<String, String> environment)
            throws IOException {
        LambdaRuntimeApi api = new LambdaRuntimeApi();
        int memoryMb = Integer.parseInt(environment.getOrDefault(MEMORY, "512"));
        Path classLog = Files.createTempFile(shipped.root().toAbsolutePath().getParent(), "classes", ".log");
        ProcessBuilder builder = new ProcessBuilder(
                        OTHER_JAVA.orElse(Path.of(System.getProperty("java.home"), "bin", "java")
                                .toString()),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:MaxRAM=" + memoryMb + "m",
                        "-XX:MaxRAMPercentage=85",
                        "-XX:ActiveProcessorCount=2",
                        "--enable-native-access=ALL-UNNAMED",
                        "-Xlog:class+load:file=" + classLog + ":none:filecount=0",
                        // Use the SnapStart hooks (CRaC) of AWS's runtime interface client, as Lambda does.
                        "-Dorg.crac.Core.Compat=com.amazonaws.services.lambda.crac",
                        "-Dcom.amazonaws.services.lambda.runtime.api.client.runtimeapi.NativeClient.JNI="
                                + shipped.clientLibrary(),
                        "-cp",
                        shipped.clientJars(),
                        CLIENT,
                        handler)
                .directory(shipped.root().toFile())
                .redirectErrorStream(true);
        Map<String, String> variables = new TreeMap<>();
        variables.put("AWS_LAMBDA_RUNTIME_API", api.address());
        variables.put("AWS_LAMBDA_LOG_FORMAT", "JSON");
        variables.put("AWS_LAMBDA_FUNCTION_VERSION", "1");
        variables.put(MEMORY, Integer.toString(memoryMb));
        variables.put("AWS_REGION", "us-east-1");
        variables.put("AWS_ACCESS_KEY_ID", "test");
        variables.put("AWS_SECRET_ACCESS_KEY", "test");
        variables.put("LAMBDA_TASK_ROOT", shipped.root().toString());
        variables.put("_HANDLER", handler);
        variables.putAll(environment);
        builder.environment().clear();
        builder.environment().putAll(variables);
        return new PackagedFunction(api, builder.start(), classLog);
    }

    /** Returns a line for each class that the function has loaded. It begins with the name of the class. */
    List<String> loadedClasses() throws IOException {
        return Files.readAllLines(classLog);
    }

    /** Returns the memory map of the process, which names its native libraries. Needs Linux. */
    String mappedFiles() throws IOException {
        return Files.readString(Path.of("/proc/" + process.pid() + "/maps"));
    }

    /** Waits until the function has started or has failed to start. After a failure, the result contains the error. */
    FunctionResponse started() {
        return await(api.ready());
    }

    FunctionResponse invoke(JsonNode event) {
        return invoke(event.toString(), DEFAULT_TIME);
    }

    FunctionResponse invoke(String event, Duration left) {
        return await(api.invoke(event, left));
    }

    /** Returns the CPU time of each thread in nanoseconds. Java has only their sum, in steps of 10 ms. Needs Linux. */
    Map<Path, Long> cpuNanos() throws IOException {
        Map<Path, Long> nanos = new HashMap<>();
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
            for (Path thread : threads.toList()) {
                try {
                    nanos.put(
                            thread,
                            Long.parseLong(Files.readString(thread.resolve("schedstat"))
                                    .split(" ", 2)[0]));
                } catch (IOException expected) {
                    // An idle thread has just ended.
                }
            }
        }
        return nanos;
    }

    long pid() {
        return process.pid();
    }

    /** Gives the function one core, as Lambda does with 1,769 MB. Needs Linux. */
    void keepToOneCore() {
        try {
            String allowed = Files.readString(Path.of("/proc/" + process.pid() + "/status"));
            String core = allowed.replaceFirst("(?s).*Cpus_allowed_list:\\s*(\\d+).*", "$1");
            Process taskset = new ProcessBuilder("taskset", "-a", "-p", "-c", core, Long.toString(process.pid()))
                    .redirectErrorStream(true)
                    .start();
            String output = new String(taskset.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (taskset.onExit().join().exitValue() != 0) {
                throw new IllegalStateException("taskset has failed: " + output);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    int restores() {
        return api.restores();
    }

    /** Returns all lines that the function has printed until now. */
    List<String> lines() {
        synchronized (lines) {
            return List.copyOf(lines);
        }
    }

    /**
     * Waits until the function has printed at least {@code count} matching lines. Then returns all lines, also those
     * that do not match.
     *
     * <p>Waiting is necessary, because a function can print lines after it has sent its response.
     */
    List<String> lines(Predicate<String> matching, int count) throws InterruptedException {
        long started = System.nanoTime();
        synchronized (lines) {
            while (lines.stream().filter(matching).count() < count && System.nanoTime() - started < TIMEOUT.toNanos()) {
                lines.wait(WAIT_MS);
            }
            return List.copyOf(lines);
        }
    }

    @Override
    public void close() {
        // Process.destroy would also close the output, which is still being read.
        process.toHandle().destroy();
        try {
            if (!process.waitFor(10, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
            reader.join(Duration.ofSeconds(10).toMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        api.close();
    }

    private <T> T await(CompletableFuture<T> future) {
        try {
            return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("No answer; the function printed: " + String.join("\n", lines()), e);
        }
    }

    private void read() {
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                synchronized (lines) {
                    lines.add(line);
                    lines.notifyAll();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            api.ready().complete(new FunctionResponse(false, "The process has ended."));
        }
    }
}
