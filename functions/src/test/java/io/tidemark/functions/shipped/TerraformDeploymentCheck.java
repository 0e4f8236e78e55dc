package io.tidemark.functions.shipped;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.functions.shipped.LambdaRuntimeApi.FunctionResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Tests the deployment package with the configuration that Terraform created. Each function runs with its deployed
 * handler and environment variables. It is called through the deployed routes and schedules.
 *
 * <p>This is a program and not a unit test, because Terraform must create the resources first.
 */
public final class TerraformDeploymentCheck {
    private static final String JSON = "application/json";
    private static final String TOPICS = "/v3/clusters/{cluster_id}/topics";
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private final TerraformResources stack;
    private final Map<String, PackagedFunction> running = new HashMap<>();

    private TerraformDeploymentCheck(TerraformResources stack) {
        this.stack = stack;
    }

    /**
     * Starts all functions and calls them. Fails if a response is wrong.
     *
     * @param arguments 1. build directory of the module {@code functions}, 2. Terraform state file, 3. URL of the AWS
     *     endpoint
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        TerraformResources stack =
                TerraformResources.read(MAPPER.readTree(Path.of(arguments[1]).toFile()));
        TerraformDeploymentCheck session = new TerraformDeploymentCheck(stack);
        try {
            session.start(DeploymentPackage.unpack(Path.of(arguments[0])), arguments[2]);
            session.calls();
            session.scheduledCalls();
            session.session("README.md");
            session.session("docs/http.md");
            session.behindGateway(
                    "A client of the schema registry has failed",
                    cluster -> List.of("system-tests/schema-clients/run", cluster));
        } finally {
            session.running.values().forEach(PackagedFunction::close);
        }
        System.out.println("The package works with the configuration of the stack: " + session.running.size()
                + " functions, " + stack.routes().size() + " routes.");
    }

    private void start(DeploymentPackage shipped, String endpoint) throws IOException {
        for (Map.Entry<String, TerraformResources.Function> each :
                stack.functions().entrySet()) {
            Map<String, String> environment = new HashMap<>(each.getValue().environment());
            environment.put("AWS_REGION", each.getValue().region());
            environment.put("TIDEMARK_ENDPOINT", endpoint);
            running.put(
                    each.getKey(),
                    PackagedFunction.start(shipped, each.getValue().handler(), environment));
        }
        running.forEach((name, function) -> check(name, function.started().succeeded(), function, "does not start"));
    }

    private void calls() {
        call("POST " + TOPICS, "", "{\"topic_name\":\"applied\",\"partitions_count\":1}", 201);
        String record = "{\"partition_id\":0,\"timestamp\":1000,\"value\":{\"type\":\"STRING\",\"data\":\"it works\"}}";
        expect(call("POST " + TOPICS + "/{topic_name}/records", "", record, 200).path("offset"), 0);
        String partition = TOPICS + "/{topic_name}/partitions/{partition_id}";
        expect(
                call("GET " + partition + "/offset", "?offset_type=timestamp&timestamp=1000", "", 200)
                        .path("offset"),
                0);
        JsonNode fetched = call("GET " + partition + "/records", "?offset=0&value_format=string", "", 200);
        expect(fetched.path("next_offset"), 1);
        if (!fetched.at("/data/0/value/data").asText().equals("it works")) {
            throw new IllegalStateException("The record came back as " + fetched);
        }
        call("DELETE " + TOPICS + "/{topic_name}", "", "", 204);
    }

    private void scheduledCalls() {
        stack.schedules().forEach((name, event) -> {
            PackagedFunction function = function(name);
            FunctionResponse answer = function.invoke(event, PackagedFunction.DEFAULT_TIME);
            check(name, answer.succeeded(), function, answer.body());
        });
    }

    /**
     * Runs the example commands of a documentation file against Tidemark's Lambda functions. Fails if a response
     * differs from the one that the file shows.
     */
    private void session(String page) throws IOException, InterruptedException {
        behindGateway("An answer differs from " + page, cluster -> List.of("sh", "docs/session.sh", page, cluster));
    }

    /** Runs a command, which gets the URL of the cluster behind the deployed routes. */
    private void behindGateway(String failure, Function<String, List<String>> command)
            throws IOException, InterruptedException {
        try (TerraformApiGateway front = new TerraformApiGateway(stack.routes(), this::answer)) {
            Process script = new ProcessBuilder(command.apply(front.url() + "/v3/clusters/" + cluster()))
                    .redirectErrorStream(true)
                    .start();
            String output = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (script.waitFor() != 0) {
                throw new IllegalStateException(failure + ":\n" + output);
            }
        }
    }

    private JsonNode answer(String name, JsonNode event) {
        PackagedFunction function = function(name);
        FunctionResponse answer = function.invoke(event);
        check(name, answer.succeeded(), function, answer.body());
        return json(answer.body());
    }

    private String cluster() {
        return Optional.ofNullable(stack.functions()
                        .values()
                        .iterator()
                        .next()
                        .environment()
                        .get("TIDEMARK_CLUSTER_ID"))
                .orElseThrow();
    }

    private JsonNode call(String route, String query, String body, int status) {
        String name = Optional.ofNullable(stack.routes().get(route))
                .orElseThrow(() -> new IllegalStateException("The stack has no route " + route));
        PackagedFunction function = function(name);
        FunctionResponse answer = function.invoke(event(route, query, body));
        JsonNode response = json(answer.body());
        boolean isExpected = response.path("statusCode").asInt() == status;
        // API Gateway does not accept null as body. A response without content must have an empty string.
        boolean hasBody = response.path("body").isTextual();
        check(name, isExpected && hasBody, function, route + " returned " + response);
        return json(response.path("body").asText());
    }

    private JsonNode event(String route, String query, String body) {
        String[] words = route.split(" ", 2);
        String target = words[1].replace("{cluster_id}", cluster())
                        .replace("{topic_name}", "applied")
                        .replace("{partition_id}", "0")
                + query;
        ObjectNode event = switch (words[0]) {
            case "POST" -> TestGatewayEvent.post(target, body);
            case "GET" -> TestGatewayEvent.get(target, JSON);
            default -> TestGatewayEvent.delete(target);
        };
        return event.put("routeKey", route);
    }

    private PackagedFunction function(String name) {
        return Optional.ofNullable(running.get(name))
                .orElseThrow(() -> new IllegalStateException("The stack has no function " + name));
    }

    private static void expect(JsonNode found, long expected) {
        if (found.asLong(-2) != expected) {
            throw new IllegalStateException(expected + " was expected, not " + found);
        }
    }

    private static void check(String name, boolean holds, PackagedFunction function, String what) {
        if (!holds) {
            throw new IllegalStateException(name + ": " + what + "\n" + String.join("\n", function.lines()));
        }
    }

    private static JsonNode json(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (IOException e) {
            throw new IllegalStateException(text, e);
        }
    }
}
