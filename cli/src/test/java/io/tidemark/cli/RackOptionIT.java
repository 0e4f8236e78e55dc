package io.tidemark.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tidemark.Exhaustive;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.store.SilencedLogger;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The option {@code --rack}, with a local server in place of the metadata of ECS. */
final class RackOptionIT {
    private static final String TASK = "{\"Cluster\":\"c\",\"Containers\":[{}],\"AvailabilityZone\":\"eu-central-1b\"}";

    @RegisterExtension
    static final SilencedLogger WARNINGS = SilencedLogger.of(LocalServer.class.getName());

    private final HttpServer ecs = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final AtomicInteger requests = new AtomicInteger();

    RackOptionIT() throws IOException {
        ecs.start();
    }

    @AfterEach
    void stop() {
        ecs.stop(0);
    }

    @Test
    void ecsStandsForTheZoneOfTheTask() {
        assertThat(rack(metadata(200, TASK), "--rack=ecs")).contains("eu-central-1b");
    }

    @Test
    @Exhaustive
    void otherValuesDoNotAskEcs() {
        Map<String, String> variables = metadata(200, TASK);

        assertThat(rack(variables, "--rack=use1-az4")).contains("use1-az4");
        assertThat(rack(variables, "--rack=none")).isEmpty();
        assertThat(rack(variables)).isEmpty();
        assertThat(requests).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}", "[]", "<html>", "{\"AvailabilityZone\":null}", "{\"AvailabilityZone\":\"a b\"}"})
    @Exhaustive
    void metadataWithoutAZoneGivesNoRack(String body) {
        assertThat(rack(metadata(200, body), "--rack=ecs")).isEmpty();
        assertThat(requests).hasValue(1);
    }

    @Test
    void failedRequestGivesNoRack() {
        assertThat(rack(metadata(500, TASK), "--rack=ecs")).isEmpty();
    }

    @Test
    void serverOutsideOfEcsHasNoRack() {
        assertThat(rack(Map.of(), "--rack=ecs")).isEmpty();
    }

    @Test
    void nameWithASpaceIsRejected() {
        CommandResult.assertRejected(
                "--rack zone a is not a name of up to 64 ASCII characters without spaces", "local", "--rack=zone a");
    }

    /** Serves the metadata of a task, and returns the variables that ECS would set. */
    private Map<String, String> metadata(int status, String body) {
        ecs.createContext("/v4/container/task", exchange -> {
            requests.incrementAndGet();
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
            exchange.close();
        });
        return Map.of(
                "ECS_CONTAINER_METADATA_URI_V4",
                "http://127.0.0.1:" + ecs.getAddress().getPort() + "/v4/container");
    }

    private static Optional<String> rack(Map<String, String> variables, String... arguments) {
        return CommandResult.<LocalCommand>parse("local", arguments)
                .rack
                .applyTo(ServerOptions.DEFAULT, variables)
                .brokerSettings()
                .rack();
    }
}
