package io.tidemark.functions.shipped;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * A local HTTP server that replaces API Gateway. It uses the routes that Terraform has deployed to find the function
 * for each request.
 */
final class TerraformApiGateway implements AutoCloseable {

    private final HttpServer server;
    private final Map<String, String> routes;
    private final BiFunction<String, JsonNode, JsonNode> functions;

    /**
     * Starts the server.
     *
     * @param routes function names by route key, as in {@link TerraformResources}
     * @param functions calls a function: gets the function's name and the event, and returns the response
     */
    TerraformApiGateway(Map<String, String> routes, BiFunction<String, JsonNode, JsonNode> functions)
            throws IOException {
        this.routes = routes;
        this.functions = functions;
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Optional<Map.Entry<String, String>> route = route(
                    exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath());
            if (route.isEmpty()) {
                exchange.sendResponseHeaders(404, -1);
                return;
            }
            Map.Entry<String, String> found = route.orElseThrow();
            JsonNode response = call(found.getValue(), event(exchange).put("routeKey", found.getKey()));
            String body = response.path("body").asText();
            byte[] bytes = response.path("isBase64Encoded").asBoolean()
                    ? Base64.getDecoder().decode(body)
                    : body.getBytes(StandardCharsets.UTF_8);
            response.path("headers")
                    .forEachEntry((name, value) -> exchange.getResponseHeaders().add(name, value.asText()));
            exchange.sendResponseHeaders(response.path("statusCode").asInt(), bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    /** The JDK's server would hide a failure, and only close the connection. */
    private JsonNode call(String function, JsonNode event) {
        try {
            return functions.apply(function, event);
        } catch (RuntimeException e) {
            return JsonNodeFactory.instance.objectNode().put("statusCode", 500).put("body", e.toString());
        }
    }

    /**
     * Returns the route for a request, and the name of its function. If several routes match, returns the one with the
     * fewest variables, because it is the most specific.
     */
    private Optional<Map.Entry<String, String>> route(String request) {
        return routes.entrySet().stream()
                .filter(route ->
                        request.matches(route.getKey().replace("{proxy+}", ".+").replaceAll("\\{\\w+}", "[^/]+")))
                .min(Comparator.comparingInt(route -> route.getKey().split("\\{", -1).length));
    }

    private static ObjectNode event(HttpExchange exchange) throws IOException {
        Map<String, String> headers = new TreeMap<>();
        exchange.getRequestHeaders()
                .forEach((name, values) -> headers.put(name.toLowerCase(Locale.ROOT), String.join(",", values)));
        byte[] bytes = exchange.getRequestBody().readAllBytes();
        boolean isBinary = "application/octet-stream".equals(headers.get("content-type"));
        String body = isBinary ? Base64.getEncoder().encodeToString(bytes) : new String(bytes, StandardCharsets.UTF_8);
        URI uri = exchange.getRequestURI();
        // Decode the path but not the query, as the real API Gateway does.
        String target = uri.getPath()
                + Optional.ofNullable(uri.getRawQuery())
                        .map(query -> "?" + query)
                        .orElse("");
        return TestGatewayEvent.event(exchange.getRequestMethod(), target, headers)
                .put("isBase64Encoded", isBinary)
                .put("body", body);
    }
}
