package io.tidemark.cli;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The server's option for its zone, which Kafka clients see as its rack. */
final class RackOption {
    private static final String METADATA_VARIABLE = "ECS_CONTAINER_METADATA_URI_V4";
    private static final int METADATA_TIMEOUT_MS = 5_000;
    private static final Pattern NAME = Pattern.compile("\\p{Graph}{1,64}");

    @Option(
            names = "--rack",
            paramLabel = "ZONE",
            defaultValue = "${env:TIDEMARK_RACK:-none}",
            converter = Name.class,
            description = "this server's availability zone, such as eu-central-1a, or ecs to read it from the"
                    + " ECS task metadata. A consumer with this client.rack is assigned partitions in this"
                    + " zone (default: TIDEMARK_RACK, or none)")
    String rack = "none";

    ServerOptions applyTo(ServerOptions options, Map<String, String> variables) {
        Optional<String> zone = switch (rack) {
            case "none" -> Optional.empty();
            case "ecs" -> zoneOfTask(variables);
            default -> Optional.of(rack);
        };
        return zone.map(options::withRack).orElse(options);
    }

    /** Asks ECS for the zone. A rack only saves money, so the server also starts without an answer. */
    private static Optional<String> zoneOfTask(Map<String, String> variables) {
        String address = variables.get(METADATA_VARIABLE);
        if (address == null) {
            return withoutRack(METADATA_VARIABLE + " is not set");
        }
        try {
            URLConnection task = URI.create(address + "/task").toURL().openConnection(Proxy.NO_PROXY);
            task.setConnectTimeout(METADATA_TIMEOUT_MS);
            task.setReadTimeout(METADATA_TIMEOUT_MS);
            try (InputStream body = task.getInputStream()) {
                String zone =
                        new JsonMapper().readTree(body).path("AvailabilityZone").asText("");
                return NAME.matcher(zone).matches()
                        ? Optional.of(zone)
                        : withoutRack("the task metadata has no availability zone");
            }
        } catch (IOException | IllegalArgumentException e) {
            return withoutRack(e.toString());
        }
    }

    private static Optional<String> withoutRack(String reason) {
        LoggerFactory.getLogger(LocalServer.class)
                .warn("cannot read the availability zone from ECS, so this server has no rack, reason={}", reason);
        return Optional.empty();
    }

    static final class Name implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            if (text.isEmpty()) {
                return "none"; // an empty variable
            }
            if (NAME.matcher(text).matches()) {
                return text;
            }
            throw new TypeConversionException(text + " is not a name of up to 64 ASCII characters without spaces");
        }
    }
}
