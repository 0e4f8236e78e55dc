package io.tidemark.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.route.MediaType;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import io.tidemark.api.suite.OpenApiChecker;
import io.tidemark.server.access.SecureServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the fields of each request body in docs/openapi.yaml with those that its route allows. */
@Exhaustive
final class RequestBodiesIT {
    private static final Pattern ALLOWED =
            Pattern.compile("unknown field [^.]*\\. The allowed fields are ([\\w, ]+)\\.");

    private final OpenApiChecker description = new OpenApiChecker();

    @Test
    void refusalOfAnUnknownFieldNamesExactlyTheDescribedFields(@TempDir Path directory) throws Exception {
        // As in Confluent's registry, the routes for schemas ignore unknown fields. So does OTLP. Invoke takes any
        // event.
        List<Route> routes = RouteTable.ALL.stream()
                .filter(route -> route.consumes().contains(MediaType.JSON))
                .filter(route -> route.path().text().startsWith("/v3/") && !route.is(Route.Trait.OTLP))
                .toList();
        assertThat(routes).extracting(Route::operationId).contains("readRecords", "alterQuotas");
        SoftAssertions all = new SoftAssertions();
        try (SecureServer server = SecureServer.start(directory)) {
            SecureHttpClient http = SecureHttpClient.of(server).as(SecureServer.ADMIN);
            http.json("POST", "topics", "{'topic_name':'0'}");
            for (Route route : routes) {
                String path =
                        route.path().text().replace("{cluster_id}", "local").replaceAll("\\{\\w+}", "0");
                String answer = http.send(route.method(), path, "{'unknown':1}").body();
                Matcher allowed = ALLOWED.matcher(answer);
                JsonNode schema = description
                        .operation(route.operationId())
                        .node()
                        .at("/requestBody/content/application~1json/schema");

                all.assertThat(allowed.find() ? allowed.group(1).split(", ", -1) : new String[] {answer})
                        .as(route.operationId())
                        .containsExactlyInAnyOrderElementsOf(fields(schema));
            }
        }
        all.assertAll();
    }

    private Set<String> fields(JsonNode reference) {
        JsonNode schema = description.resolve(reference);
        Set<String> fields = new TreeSet<>();
        schema.path("properties").fieldNames().forEachRemaining(fields::add);
        for (String combination : List.of("allOf", "anyOf", "oneOf")) {
            schema.path(combination).forEach(part -> fields.addAll(fields(part)));
        }
        return fields;
    }
}
