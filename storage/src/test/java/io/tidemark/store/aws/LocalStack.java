package io.tidemark.store.aws;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.localstack.LocalStackContainer;

/**
 * The AWS emulator LocalStack in a Docker container. All tests share this container. It stops at the end of the test
 * run.
 */
final class LocalStack {
    /** The tests read the name of the LocalStack image from this Docker Compose file. */
    private static final Path COMPOSE = Path.of("..", "localstack", "compose.yaml");

    private static final Pattern IMAGE = Pattern.compile("^ *image: (\\S+)$", Pattern.MULTILINE);

    private LocalStack() {}

    /** Returns the URL of LocalStack, or an empty result if Docker does not run. */
    static Optional<URI> endpoint() {
        return SharedEmulatorEndpoint.ENDPOINT;
    }

    /**
     * Starts the container, or returns an empty result if Docker does not run. Makes a quick check for Docker first,
     * because the check in Testcontainers is slow and logs errors.
     */
    private static Optional<URI> start() {
        boolean mayHaveDocker = System.getenv("DOCKER_HOST") != null || Files.exists(Path.of("/var/run/docker.sock"));
        if (!mayHaveDocker || !DockerClientFactory.instance().isDockerAvailable()) {
            return Optional.empty();
        }
        LocalStackContainer container = new LocalStackContainer(image()).withServices("dynamodb", "s3");
        container.start();
        Runtime.getRuntime().addShutdownHook(new Thread(container::stop, "localstack-stop"));
        return Optional.of(container.getEndpoint());
    }

    static String image() {
        try {
            Matcher line = IMAGE.matcher(Files.readString(COMPOSE));
            if (line.find()) {
                return line.group(1);
            }
            throw new IllegalStateException("no image in " + COMPOSE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class SharedEmulatorEndpoint {
        private static final Optional<URI> ENDPOINT = start();
    }
}
