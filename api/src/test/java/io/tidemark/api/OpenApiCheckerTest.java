package io.tidemark.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.route.MediaType;
import io.tidemark.api.route.RequiredPermission;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import io.tidemark.api.search.EventFilter;
import io.tidemark.api.suite.OpenApiChecker;
import io.tidemark.api.suite.OpenApiChecker.Operation;
import io.tidemark.common.ErrorName;
import io.tidemark.queue.Acknowledgements;
import io.tidemark.queue.QueueService;
import io.tidemark.queue.function.QueueFunctionService;
import io.tidemark.queue.group.GroupConfigKey;
import io.tidemark.wire.RiskyChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class OpenApiCheckerTest {
    private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");

    /** OpenAPI tags of the operations that exist on the local server but not on Lambda. */
    private static final Set<String> ONLY_ON_THE_SERVER =
            Set.of("server", "consumer groups", "users and ACLs", "Iceberg catalog");

    /** The web page and the Invoke route are not part of the description. */
    private static final Set<String> UNDESCRIBED = Set.of("getPage", "getPageFile", "invokeFunction");

    private static final List<Route> ROUTES = RouteTable.ALL.stream()
            .filter(route -> !route.method().equals("HEAD") && !UNDESCRIBED.contains(route.operationId()))
            .toList();

    private final OpenApiChecker description = new OpenApiChecker();

    @Test
    void openApiSpecListsExactlyTheImplementedRoutes() {
        assertThat(description.operations().values())
                .extracting(operation -> operation.id() + " " + operation.method() + " " + operation.path())
                .containsExactlyInAnyOrderElementsOf(ROUTES.stream()
                        .map(route -> route.operationId() + " " + route.method() + " "
                                + route.path().text())
                        .toList());
    }

    @Test
    void openApiSpecHasTheParametersAndTypesOfEachRoute() {
        for (Route route : ROUTES) {
            Operation operation = description.operation(route.operationId());
            assertThat(operation.node().at("/tags/0").textValue())
                    .as(route.operationId())
                    .isIn(route.function()
                            .map(function -> Set.of(function.handlerName()))
                            .orElse(ONLY_ON_THE_SERVER));
            assertThat(operation.parameterNames("query")).containsExactlyInAnyOrderElementsOf(route.queryParameters());
            assertThat(operation.parameterNames("path")).containsExactlyElementsOf(variables(route));
            assertThat(names(operation.node().at("/requestBody/content"))).isEqualTo(types(route.consumes()));
            assertThat(answerTypes(operation))
                    .filteredOn(type -> !(route.operationId().equals("getMetrics") && type.equals("text/plain")))
                    .isSubsetOf(types(route.produces()));
        }
    }

    /** {@code RequestBodiesIT} compares the other bodies, on a server. */
    @Test
    void bodyOfAReadHasTheParametersOfItsQuery() {
        JsonNode body = description.operation("readRecords").node().at("/requestBody/content/application~1json/schema");

        assertThat(names(description.resolve(body).path("properties")))
                .containsExactlyInAnyOrderElementsOf(RouteTable.RANGE_PARAMETERS);
    }

    @Test
    void openApiSpecHasNoBrokenReferences() {
        List<JsonNode> references = description.document().findValues("$ref");
        assertThat(references)
                .isNotEmpty()
                .allSatisfy(reference -> assertThat(description
                                .document()
                                .at(reference.textValue().substring(1))
                                .isMissingNode())
                        .as(reference.textValue())
                        .isFalse());
    }

    @Test
    void openApiSpecHasNoUnusedComponents() {
        String text = description.document().toString();
        description
                .document()
                .path("components")
                .properties()
                .forEach(kind -> kind.getValue()
                        .fieldNames()
                        .forEachRemaining(name -> assertThat(text).contains(useOf(kind.getKey(), name))));
    }

    /** A security scheme is used by its name, and everything else by a reference. */
    private static String useOf(String kind, String name) {
        return kind.equals("securitySchemes") ? "{\"" + name + "\":[]}" : "\"#/components/" + kind + "/" + name + "\"";
    }

    @Test
    void operationsDescribeTheRefusalsThatTheirPermissionCauses() {
        for (Route route : RouteTable.ALL) {
            OpenApiChecker.Operation operation = description.operations().get(route.operationId());
            if (operation != null && route.permission() != RequiredPermission.NO_LOGIN) {
                assertThat(operation.node().path("responses").fieldNames())
                        .toIterable()
                        .as(route.operationId())
                        .containsAll(route.permission().anyOf().isEmpty() ? List.of("401") : List.of("401", "403"));
            }
        }
    }

    @Test
    void openApiSpecHasTheSameLimitsAsTheCode() {
        assertThat(description.document().at("/info/description").textValue())
                .contains("%,d bytes of text".formatted(HttpLimits.MAX_CARRIED_BYTES))
                .contains("%,d bytes of binary data".formatted(HttpLimits.MAX_BINARY_BYTES));
        assertThat(schema("ProduceEntries").at("/properties/entries/maxItems").intValue())
                .isEqualTo(HttpLimits.MAX_BATCH_ENTRIES);
        assertThat(schema("OffsetsQuery").at("/properties/partitions/maxItems").intValue())
                .isEqualTo(HttpLimits.MAX_PARTITIONS);
        assertThat(schema("Deletion").at("/properties/partitions/maxItems").intValue())
                .isEqualTo(HttpLimits.MAX_PARTITIONS);
    }

    /** The module wire does not depend on storage, so its records repeat these limits. */
    @Test
    void requestRecordsHaveTheSameLimitsAsTheServices() {
        assertLimit("NewQueue", "retry_backoff_ms/maximum", GroupConfigKey.Limits.RETRY_BACKOFF.max());
        assertThat(schema("NewQueueFunctionConcurrency").path("maximum").asInt())
                .isEqualTo(QueueFunctionService.MAX_CONCURRENCY);
        assertThat(schema("NewQueueFunctionBatchSize").path("maximum").asInt()).isEqualTo(QueueService.MAX_RECORDS);
        assertLimit("SubscriptionSettings", "filters/maxItems", EventFilter.MAX_PATTERNS);
        assertLimit("Acknowledgement", "offsets/maxItems", QueueService.MAX_RECORDS);
        assertLimit("DeliveryQuery", "limit/maximum", QueueService.MAX_RECORDS);
        assertLimit("DeliveryQuery", "max_wait_ms/maximum", HttpLimits.MAX_WAIT.toMillis());
        for (String request : List.of("DeliveryQuery", "AcknowledgementBatch")) {
            assertLimit(request, "acknowledgements/maxItems", Acknowledgements.MAX_ACKNOWLEDGEMENTS);
            assertLimit(request, "lock_ms/minimum", Acknowledgements.MIN_LOCK_TIME.toMillis());
            assertLimit(request, "lock_ms/maximum", Acknowledgements.MAX_LOCK_TIME.toMillis());
        }
        for (String request : List.of("SubscriptionSeek", "OffsetReset", "TopicChange", "ConfigChanges")) {
            assertLimit(request, "allow/maxItems", RiskyChange.values().length);
        }
    }

    @Test
    void openApiSpecExplainsEachErrorName() {
        for (ErrorName name : ErrorName.values()) {
            assertThat(schema("ErrorName").path("description").textValue()).contains("| " + name + " |");
        }
    }

    private void assertLimit(String request, String keyword, long limit) {
        assertThat(schema(request).at("/properties/" + keyword).asLong())
                .as("%s %s", request, keyword)
                .isEqualTo(limit);
    }

    @Test
    void schemaValidatorRejectsInvalidValues() {
        JsonNode partitionId = schema("PartitionId");
        JsonNode metadata = schema("Cluster");
        assertThat(description.errors(partitionId, partitionId)).isNotEmpty();
        assertThat(description.errors(metadata, description.document())).isNotEmpty();
    }

    private JsonNode schema(String name) {
        return description.document().path("components").path("schemas").path(name);
    }

    private List<String> answerTypes(Operation operation) {
        List<String> types = new ArrayList<>();
        operation
                .node()
                .path("responses")
                .forEach(response ->
                        types.addAll(names(description.resolve(response).path("content"))));
        return types;
    }

    private static List<String> variables(Route route) {
        Matcher variables = VARIABLE.matcher(route.path().text());
        return variables.results().map(found -> found.group(1)).toList();
    }

    private static List<String> types(List<MediaType> types) {
        return types.stream().map(MediaType::value).collect(Collectors.toList());
    }

    private static List<String> names(JsonNode content) {
        List<String> names = new ArrayList<>();
        content.fieldNames().forEachRemaining(names::add);
        return names;
    }
}
