package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.Main;
import io.tidemark.store.aws.AwsSettings;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A server and a {@link SubscriptionDeliverer} on shared stores. Both can be replaced by those of another release. */
final class ReleaseHost implements AutoCloseable {
    private final AwsSettings stores;
    private final Path deliveries;
    private final int kafkaPort = FreePort.find();

    private String name;
    private ServerProcess server;
    private ServerProcess deliverer;
    private URI url;
    private volatile HttpApiClient api;

    /**
     * A build of Tidemark.
     *
     * @param deliverer the class or the source file of its {@link SubscriptionDeliverer}, which uses internal classes
     */
    record Release(String classPath, String deliverer) {
        static Release today() {
            return new Release(System.getProperty("java.class.path"), SubscriptionDeliverer.class.getName());
        }

        static Release last() throws IOException, InterruptedException {
            return of("last");
        }

        /** Builds a release from the git history, unless the cache has it. */
        static Release of(String version) throws IOException, InterruptedException {
            ProcessBuilder builder =
                    new ProcessBuilder("bash", "../.ci/build-release", version).redirectErrorStream(true);
            builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
            Process build = builder.start();
            String output = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(build.waitFor()).as(output).isZero();
            // The folder is the last line, after the messages of a build.
            List<String> lines = output.lines().toList();
            String built = lines.getLast() + "/server/target/local";
            return new Release(
                    String.join(File.pathSeparator, built + "/*", built + "/lib/*"),
                    lines.getLast() + "/system-tests/src/test/java/io/tidemark/server/SubscriptionDeliverer.java");
        }

        /** Starts a command of this release on the stores. */
        ServerProcess command(AwsSettings stores, String words) throws IOException {
            return run(
                    Main.class,
                    (words + " --endpoint " + stores.endpoint().orElseThrow() + " --table " + stores.table()
                                    + " --bucket " + stores.bucket())
                            .split(" "));
        }

        ServerProcess run(Class<?> main, String... arguments) throws IOException {
            return launch(main.getName(), arguments);
        }

        ServerProcess runDeliverer(String... arguments) throws IOException {
            return launch(deliverer, arguments);
        }

        private ServerProcess launch(String classOrSource, String... arguments) throws IOException {
            String java =
                    Path.of(System.getProperty("java.home"), "bin", "java").toString();
            List<String> command = new ArrayList<>(List.of(
                    java, "-Xmx768m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classPath, classOrSource));
            command.addAll(List.of(arguments));
            return ServerProcess.run(command);
        }
    }

    ReleaseHost(Release first, AwsSettings stores, Path deliveries) throws IOException {
        this.stores = stores;
        this.deliveries = deliveries;
        start(first);
    }

    private void start(Release next) throws IOException {
        name = UUID.randomUUID().toString();
        server = next.command(stores, "server --port 0 --kafka-port " + kafkaPort + " --advertise " + broker());
        url = server.url();
        api = new HttpApiClient(url);
        deliverer = next.runDeliverer(
                stores.endpoint().orElseThrow().toString(),
                stores.table(),
                stores.bucket(),
                deliveries.toString(),
                name);
    }

    /** Stops both processes as a deployment does, and starts those of the release. */
    void replaceWith(Release next) throws IOException, InterruptedException {
        Files.createFile(deliveries.resolveSibling(name));
        server.terminate();
        server.status();
        assertThat(deliverer.status()).as(deliverer.errors()).isZero();
        close();
        start(next);
    }

    /** Returns the name with which the deliverer begins its lines. */
    String name() {
        return name;
    }

    /** Fails if the deliverer has ended. */
    void requireDeliverer() {
        assertThat(ProcessHandle.of(deliverer.pid())).as(deliverer::errors).isPresent();
    }

    String broker() {
        return "127.0.0.1:" + kafkaPort;
    }

    URI url() {
        return url;
    }

    HttpApiClient api() {
        return api;
    }

    @Override
    public void close() throws IOException {
        server.close();
        deliverer.close();
    }
}
