package io.tidemark.api.suite;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.networknt.schema.Error;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.path.NodePath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Checks requests and responses against the API description in docs/openapi.yaml. */
public final class OpenApiChecker {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private final SchemaRegistry factory = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
    private final Map<JsonNode, Schema> schemas = new ConcurrentHashMap<>();
    private final JsonNode document;
    private final Map<String, Operation> operations = new LinkedHashMap<>();

    /**
     * One operation in the API description.
     *
     * @param parameters the parameters of the operation itself, and those that all operations with the same path share
     */
    public record Operation(String method, String path, JsonNode node, List<JsonNode> parameters) {

        public String id() {
            return node.path("operationId").textValue();
        }

        public List<String> parameterNames(String in) {
            return parameters.stream()
                    .filter(parameter -> parameter.path("in").textValue().equals(in))
                    .map(parameter -> parameter.path("name").textValue())
                    .toList();
        }
    }

    public OpenApiChecker() {
        Path inModule = Path.of("..", "docs", "openapi.yaml");
        try {
            document = new YAMLMapper()
                    .readTree(Files.readString(Files.exists(inModule) ? inModule : Path.of("docs", "openapi.yaml")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        document.path("paths")
                .properties()
                .forEach(path -> path.getValue().properties().forEach(member -> {
                    if (!member.getKey().equals("parameters")) {
                        Operation operation = operation(path.getKey(), path.getValue(), member);
                        operations.put(operation.id(), operation);
                    }
                }));
    }

    public JsonNode document() {
        return document;
    }

    public Map<String, Operation> operations() {
        return operations;
    }

    public Operation operation(String id) {
        return Optional.ofNullable(operations.get(id)).orElseThrow();
    }

    /** Checks the JSON body of a request against the API description. Returns the errors; empty if there are none. */
    public List<String> requestErrors(String operationId, JsonNode body) {
        JsonNode content = operation(operationId).node().at("/requestBody/content");
        JsonNode schema = content.path("application/json").path("schema");
        return errors(schema, withWordsAsDescribed(schema, body));
    }

    /** A request may have fixed words in any letter case. The description says so in its text, but a schema cannot. */
    private JsonNode withWordsAsDescribed(JsonNode schema, JsonNode body) {
        JsonNode copy = body.deepCopy();
        for (Error error : schemas.computeIfAbsent(schema, this::compile).validate(body)) {
            NodePath path = error.getInstanceLocation();
            if (error.getKeyword().equals("enum") && path.getNameCount() > 0) {
                JsonNode parent = copy;
                for (int i = 0; i < path.getNameCount() - 1; i++) {
                    parent = path.getElement(i) instanceof Integer index
                            ? parent.path(index)
                            : parent.path(path.getName(i));
                }
                for (JsonNode word : error.getSchemaNode()) {
                    if (parent instanceof ObjectNode object
                            && word.asText()
                                    .equalsIgnoreCase(error.getInstanceNode().textValue())) {
                        object.set(path.getName(path.getNameCount() - 1), word);
                    }
                }
            }
        }
        return copy;
    }

    /** Checks a response against the API description. Returns the errors; empty if there are none. */
    public List<String> answerErrors(String operationId, int status, String type, List<JsonNode> bodies) {
        JsonNode responses = operation(operationId).node().path("responses");
        JsonNode response = resolve(
                responses.has(String.valueOf(status))
                        ? responses.path(String.valueOf(status))
                        : responses.path("default"));
        if (status < 300 && !responses.has(String.valueOf(status))) {
            return List.of("status " + status + " is not described");
        }
        if (status == 204) {
            return response.has("content") ? List.of("204 with content") : List.of();
        }
        JsonNode media = response.path("content").path(type);
        if (media.isMissingNode()) {
            return List.of("type " + type + " is not described for " + status);
        }
        List<String> errors = new ArrayList<>();
        bodies.forEach(body -> errors.addAll(errors(media.path("schema"), body)));
        return errors;
    }

    /** Checks that a body has the API's error format. Returns the violations; empty if there are none. */
    public List<String> problemErrors(JsonNode body) {
        return errors(document.at("/components/schemas/Problem"), body);
    }

    /**
     * Checks a JSON value against a schema, which may refer to other schemas of the API description. Returns a
     * message for each mistake in the value, and an empty list if the value is correct.
     */
    public List<String> errors(JsonNode schema, JsonNode value) {
        Schema compiled = schemas.computeIfAbsent(schema, this::compile);
        return compiled.validate(value).stream().map(Error::toString).toList();
    }

    public JsonNode resolve(JsonNode node) {
        JsonNode resolved = node;
        while (resolved.has("$ref")) {
            resolved = document.at(
                    JsonPointer.compile(resolved.path("$ref").textValue().substring(1)));
        }
        return resolved;
    }

    private Schema compile(JsonNode schema) {
        ObjectNode standalone = MAPPER.createObjectNode();
        standalone.set("components", document.path("components"));
        standalone.putArray("allOf").add(schema);
        return factory.getSchema(standalone);
    }

    private Operation operation(String path, JsonNode pathItem, Map.Entry<String, JsonNode> member) {
        List<JsonNode> parameters = new ArrayList<>();
        pathItem.path("parameters").forEach(parameter -> parameters.add(resolve(parameter)));
        member.getValue().path("parameters").forEach(parameter -> parameters.add(resolve(parameter)));
        return new Operation(member.getKey().toUpperCase(Locale.ROOT), path, member.getValue(), parameters);
    }
}
