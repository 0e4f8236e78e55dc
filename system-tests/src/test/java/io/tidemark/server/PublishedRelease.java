package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsTestEndpoint;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Builds an earlier release from the git history, and helps to run it. */
final class PublishedRelease {
    private PublishedRelease() {}

    /** Returns the start script of the release with this version. */
    static Path script(String version) throws IOException, InterruptedException {
        // The folder is the last line, after the messages of a build.
        List<String> lines =
                run(Path.of(".."), "bash", ".ci/build-release", version).lines().toList();
        return Path.of(lines.get(lines.size() - 1), "tidemark");
    }

    /** Returns the options that name these stores. All releases understand them. */
    static List<String> optionsFor(AwsSettings stores) {
        String endpoint = stores.endpoint().orElseThrow().toString();
        return List.of("--endpoint", endpoint, "--table", stores.table(), "--bucket", stores.bucket());
    }

    /** Returns a command of a release, with the options that name these stores. */
    static List<String> command(String version, AwsSettings stores, String... words)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(script(version).toString()));
        command.addAll(List.of(words));
        command.addAll(optionsFor(stores));
        return command;
    }

    /** Runs the deep audit of a release for one topic, and returns its output. */
    static String audit(String version, AwsSettings stores, String topic) throws IOException, InterruptedException {
        ProcessBuilder audit = new ProcessBuilder(command(version, stores, "audit", "--deep", "--topic", topic));
        audit.environment()
                .putAll(AwsTestEndpoint.withLongTimeouts(
                        Map.of("AWS_ACCESS_KEY_ID", "test", "AWS_SECRET_ACCESS_KEY", "test")));
        return new String(
                audit.redirectErrorStream(true).start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /** Runs maintenance on a server, and returns its report or its error. */
    static String maintain(URI server, String event) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(server.resolve("/2015-03-31/functions/maintenance/invocations"))
                .POST(HttpRequest.BodyPublishers.ofString(event))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static String run(Path directory, String... command) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor())
                .as("status of %s, which needs a clone with the whole history: %s", List.of(command), output)
                .isZero();
        return output;
    }
}
