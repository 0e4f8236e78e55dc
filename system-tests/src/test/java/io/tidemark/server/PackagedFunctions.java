package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.store.aws.AwsSettings;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Functions of the deployment package, each in its own process. They are children of a process that serves their routes. */
record PackagedFunctions(ServerProcess gateway) implements AutoCloseable {
    private static final Path FUNCTIONS = Path.of("../functions/target");

    /** @param names such as PRODUCE */
    static PackagedFunctions start(AwsSettings stores, URI endpoint, String... names) throws IOException {
        assertThat(FUNCTIONS.resolve("runtime-interface"))
                .as("run ./mvnw verify -DskipTests first")
                .exists();
        Stream<String> command = Stream.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path") + File.pathSeparator + FUNCTIONS.resolve("test-classes"),
                "io.tidemark.functions.shipped.PackagedApi",
                FUNCTIONS.toString());
        return new PackagedFunctions(ServerProcess.runWithOnly(
                List.of(
                        "TIDEMARK_STORE=aws",
                        "TIDEMARK_TABLE=" + stores.table(),
                        "TIDEMARK_BUCKET=" + stores.bucket(),
                        "TIDEMARK_ENDPOINT=" + endpoint,
                        "TIDEMARK_CLUSTER_ID=" + LocalServer.CLUSTER_ID),
                Stream.concat(command, Stream.of(names)).toList()));
    }

    @Override
    public void close() throws IOException {
        ProcessHandle.of(gateway.pid()).ifPresent(parent -> parent.children().forEach(ProcessHandle::destroyForcibly));
        gateway.close();
    }
}
