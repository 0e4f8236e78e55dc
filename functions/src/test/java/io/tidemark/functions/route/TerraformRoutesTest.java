package io.tidemark.functions.route;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;

/** Checks that Terraform deploys exactly the routes that the code has. */
class TerraformRoutesTest {
    private static final Path DEPLOYED = Path.of("../infra/modules/tidemark/routes.json");

    @Test
    void terraformDeploysExactlyTheRoutesOfTheFunctions() throws IOException {
        assertThat(deployed())
                .containsExactlyInAnyOrderElementsOf(RouteTable.ON_LAMBDA.stream()
                        .collect(Collectors.toMap(
                                // Paths that differ only in a suffix such as :pause share one API Gateway route.
                                route -> route.method() + route.path().deployed(),
                                TerraformRoutesTest::described,
                                (first, _) -> first))
                        .values());
    }

    private static Stream<String> deployed() throws IOException {
        JsonNode routes = new ObjectMapper().readTree(DEPLOYED.toFile());
        return StreamSupport.stream(routes.spliterator(), false).map(TerraformRoutesTest::described);
    }

    private static String described(Route route) {
        return String.join(
                " ",
                route.operationId(),
                route.method(),
                route.path().deployed(),
                route.function().orElseThrow().handlerName());
    }

    private static String described(JsonNode route) {
        return String.join(
                " ",
                route.path("operation").asText(),
                route.path("method").asText(),
                route.path("path").asText(),
                route.path("function").asText());
    }
}
