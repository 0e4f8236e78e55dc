package io.tidemark.functions.shipped;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.functions.shipped.LambdaRuntimeApi.FunctionResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lambda's API on loopback. Invoke runs the deployment package, with the configuration that the emulator has for the
 * function. The emulator answers all other calls.
 */
public final class PackagedLambda {
    /** The emulator finds the service and the region in this header, and checks no signature. */
    private static final String LOGIN =
            "AWS4-HMAC-SHA256 Credential=test/20260101/eu-central-1/lambda/aws4_request, SignedHeaders=host, Signature=0";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<Map<String, String>, PackagedFunction> running = new ConcurrentHashMap<>();
    private final DeploymentPackage shipped;
    private final String emulator;

    private PackagedLambda(DeploymentPackage shipped, String emulator) {
        this.shipped = shipped;
        this.emulator = emulator;
    }

    /**
     * Prints its URL, and then a line for each invocation.
     *
     * @param arguments the build directory of this module, and the URL of the emulator
     */
    public static void main(String[] arguments) throws IOException {
        PackagedLambda lambda = new PackagedLambda(DeploymentPackage.unpack(Path.of(arguments[0])), arguments[1]);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> lambda.running.values().forEach(PackagedFunction::close)));
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", lambda::handle);
        server.start();
        System.out.println("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private void handle(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getRawPath();
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        if (path.endsWith("/invocations")) {
            System.out.println("invoked " + exchange.getRequestURI());
            FunctionResponse result = function(path.replace("/invocations", "/configuration"))
                    .invoke(body, PackagedFunction.DEFAULT_TIME);
            if (!result.succeeded()) {
                exchange.getResponseHeaders().add("X-Amz-Function-Error", "Unhandled");
            }
            reply(exchange, 200, result.body());
        } else {
            HttpResponse<String> answer = forward(
                    exchange.getRequestMethod(), exchange.getRequestURI().toString(), body);
            answer.headers()
                    .firstValue("X-Amzn-ErrorType")
                    .ifPresent(type -> exchange.getResponseHeaders().add("X-Amzn-ErrorType", type));
            reply(exchange, answer.statusCode(), answer.body());
        }
    }

    private PackagedFunction function(String path) throws IOException {
        JsonNode configuration =
                new ObjectMapper().readTree(forward("GET", path, "").body());
        Map<String, String> environment = new HashMap<>(Map.of(
                "AWS_REGION",
                "eu-central-1",
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "TIDEMARK_ENDPOINT",
                emulator,
                "TIDEMARK_STORE_ATTEMPT_MS",
                "20000",
                "TIDEMARK_STORE_CALL_MS",
                "60000"));
        configuration.at("/Environment/Variables").forEachEntry((name, value) -> environment.put(name, value.asText()));
        PackagedFunction function = running.get(environment);
        if (function == null) {
            function = PackagedFunction.start(
                    shipped, configuration.path("Handler").asText(), environment);
            running.put(environment, function);
        }
        return function;
    }

    private HttpResponse<String> forward(String method, String target, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(emulator + target))
                .headers("Authorization", LOGIN, "Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    }

    private static void reply(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }
}
