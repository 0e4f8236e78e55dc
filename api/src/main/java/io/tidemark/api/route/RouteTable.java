package io.tidemark.api.route;

import static io.tidemark.api.route.HttpLambdaFunction.ADMIN;
import static io.tidemark.api.route.HttpLambdaFunction.FETCH;
import static io.tidemark.api.route.HttpLambdaFunction.LOOKUP;
import static io.tidemark.api.route.HttpLambdaFunction.PRODUCE;
import static io.tidemark.api.route.HttpLambdaFunction.TRANSACTIONS;
import static io.tidemark.api.route.MediaType.JSON;
import static io.tidemark.api.route.MediaType.OCTETS;

import java.util.List;

/** The list of all HTTP routes. */
public final class RouteTable {
    private static final String CLUSTERS = "/v3/clusters";
    private static final String CLUSTER = CLUSTERS + "/{cluster_id}";
    private static final String TOPICS = CLUSTER + "/topics";
    private static final String TOPIC = TOPICS + "/{topic_name}";
    private static final String CONFIG = TOPIC + "/configs/{name}";
    private static final String PARTITION = TOPIC + "/partitions/{partition_id}";
    private static final String SUBSCRIPTION = TOPIC + "/subscriptions/{subscription_name}";
    private static final String TRANSACTION = CLUSTER + "/transactions/{transactional_id}";

    /**
     * Placeholder in a path that means: the transactional id is in the query string. Example:
     * {@code transactions/-?transactional_id=a%2Fb}. An id with a slash needs this form. API Gateway decodes
     * {@code %2F} in a path, and then finds no route.
     */
    public static final String ID_IN_QUERY_PLACEHOLDER = "-";

    public static final List<Route> ALL = List.of(
            post(TOPIC + "/records", PRODUCE, "produceRecords", JSON),
            post(TOPIC + "/records:batch", PRODUCE, "produceRecordsBatch", JSON),
            new Route(
                    "POST",
                    new PathTemplate(PARTITION + "/records"),
                    PRODUCE,
                    "produceBatch",
                    List.of("transactional_id"),
                    List.of(OCTETS),
                    List.of(JSON)),
            new Route(
                    "GET",
                    new PathTemplate(PARTITION + "/records"),
                    FETCH,
                    "fetchRecords",
                    List.of(
                            "offset",
                            "from",
                            "limit",
                            "max_bytes",
                            "isolation_level",
                            "max_wait_ms",
                            "key_format",
                            "value_format"),
                    List.of(),
                    List.of(JSON, OCTETS)),
            new Route(
                    "GET",
                    new PathTemplate(PARTITION + "/offset"),
                    LOOKUP,
                    "getPartitionOffset",
                    List.of("offset_type", "timestamp", "isolation_level", "include_timestamps"),
                    List.of(),
                    List.of(JSON)),
            post(CLUSTER + "/offsets:list", LOOKUP, "listOffsets", JSON),
            post(CLUSTER + "/producers", TRANSACTIONS, "initProducer", JSON),
            list(CLUSTER + "/transactions", TRANSACTIONS, "listTransactions"),
            new Route(
                    "GET",
                    new PathTemplate(TRANSACTION),
                    TRANSACTIONS,
                    "getTransaction",
                    List.of("transactional_id"),
                    List.of(),
                    List.of(JSON)),
            new Route(
                    "POST",
                    new PathTemplate(TRANSACTION + ":end"),
                    TRANSACTIONS,
                    "endTransaction",
                    List.of("transactional_id"),
                    List.of(JSON),
                    List.of(JSON)),
            get(CLUSTERS, ADMIN, "listClusters"),
            get(CLUSTER, ADMIN, "getCluster"),
            list(TOPICS, ADMIN, "listTopics"),
            post(TOPICS, ADMIN, "createTopic", JSON),
            get(TOPIC, ADMIN, "getTopic"),
            new Route("PATCH", new PathTemplate(TOPIC), ADMIN, "updateTopic", List.of(), List.of(JSON), List.of(JSON)),
            delete(TOPIC, "deleteTopic"),
            get(TOPIC + "/configs", ADMIN, "listTopicConfigs"),
            post(TOPIC + "/configs:alter", ADMIN, "alterTopicConfigs", JSON),
            get(CONFIG, ADMIN, "getTopicConfig"),
            new Route(
                    "PUT",
                    new PathTemplate(CONFIG),
                    ADMIN,
                    "updateTopicConfig",
                    List.of(),
                    List.of(JSON),
                    List.of(JSON)),
            delete(CONFIG, "resetTopicConfig"),
            get(TOPIC + "/partitions", ADMIN, "listPartitions"),
            get(PARTITION, ADMIN, "getPartition"),
            post(TOPIC + "/records:delete", ADMIN, "deleteRecords", JSON),
            get(TOPIC + "/subscriptions", ADMIN, "listSubscriptions"),
            get(SUBSCRIPTION, ADMIN, "getSubscription"),
            new Route(
                    "PUT",
                    new PathTemplate(SUBSCRIPTION),
                    ADMIN,
                    "putSubscription",
                    List.of(),
                    List.of(JSON),
                    List.of(JSON)),
            delete(SUBSCRIPTION, "deleteSubscription"),
            post(SUBSCRIPTION + ":seek", ADMIN, "seekSubscription", JSON),
            command(SUBSCRIPTION + ":pause", "pauseSubscription"),
            command(SUBSCRIPTION + ":resume", "resumeSubscription"),
            command(SUBSCRIPTION + ":redrive", "redriveSubscription"));

    private RouteTable() {}

    /**
     * Returns the Lambda function that must answer a request. If only the HTTP method is wrong, returns a function that
     * serves the path; it answers with 405. If no route has the path, returns the admin function; it answers with 400
     * or 404.
     *
     * @param method the HTTP method in upper case
     * @param rawPath the percent-encoded path
     */
    public static HttpLambdaFunction functionFor(String method, String rawPath) {
        List<Route> atPath =
                PathTemplate.segmentsOf(rawPath).map(RouteTable::at).orElse(List.of());
        return atPath.stream()
                .filter(route -> route.method().equals(method))
                .findFirst()
                .or(() -> atPath.stream().findFirst())
                .map(Route::function)
                .orElse(ADMIN);
    }

    /**
     * Returns the routes that match a path. There can be several, because each HTTP method has its own route.
     *
     * @param segments the decoded parts of the path
     */
    public static List<Route> at(List<String> segments) {
        return ALL.stream().filter(route -> route.path().matches(segments)).toList();
    }

    private static Route get(String path, HttpLambdaFunction function, String operationId) {
        return new Route("GET", new PathTemplate(path), function, operationId, List.of(), List.of(), List.of(JSON));
    }

    private static Route list(String path, HttpLambdaFunction function, String operationId) {
        return new Route(
                "GET", new PathTemplate(path), function, operationId, List.of("page_token"), List.of(), List.of(JSON));
    }

    private static Route delete(String path, String operationId) {
        return new Route("DELETE", new PathTemplate(path), ADMIN, operationId, List.of(), List.of(), List.of(JSON));
    }

    /** Returns a POST route of the admin function that takes no body, such as "pause a subscription". */
    private static Route command(String path, String operationId) {
        return new Route("POST", new PathTemplate(path), ADMIN, operationId, List.of(), List.of(), List.of(JSON));
    }

    private static Route post(String path, HttpLambdaFunction function, String operationId, MediaType body) {
        return new Route(
                "POST", new PathTemplate(path), function, operationId, List.of(), List.of(body), List.of(JSON));
    }
}
