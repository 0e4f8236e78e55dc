package io.tidemark.api.route;

import static io.tidemark.api.route.HttpLambdaFunction.ADMIN;
import static io.tidemark.api.route.HttpLambdaFunction.FETCH;
import static io.tidemark.api.route.HttpLambdaFunction.LOOKUP;
import static io.tidemark.api.route.HttpLambdaFunction.PRODUCE;
import static io.tidemark.api.route.HttpLambdaFunction.TRANSACTIONS;
import static io.tidemark.api.route.MediaType.EVENTS;
import static io.tidemark.api.route.MediaType.JSON;
import static io.tidemark.api.route.MediaType.OCTETS;
import static io.tidemark.api.route.Route.Trait.INSTANT;
import static io.tidemark.api.route.Route.Trait.LARGE;
import static io.tidemark.api.route.Route.Trait.LENIENT;
import static io.tidemark.api.route.Route.onBothHosts;
import static io.tidemark.api.route.Route.serverOnly;

import java.util.List;

/** The list of all HTTP routes. A host answers no request that is not listed here. */
public final class RouteTable {
    private static final String CLUSTERS = "/v3/clusters";
    private static final String CLUSTER = CLUSTERS + "/{cluster_id}";
    private static final String TOPICS = CLUSTER + "/topics";
    private static final String TOPIC = TOPICS + "/{topic_name}";
    private static final String CONFIG = TOPIC + "/configs/{name}";
    private static final String PARTITION = TOPIC + "/partitions/{partition_id}";
    private static final String SUBSCRIPTION = TOPIC + "/subscriptions/{subscription_name}";
    private static final String TRANSACTION = CLUSTER + "/transactions/{transactional_id}";
    private static final String GROUPS = CLUSTER + "/consumer-groups";
    private static final String GROUP = GROUPS + "/{consumer_group_id}";

    /**
     * Placeholder in a path that means: the transactional id is in the query string. Example:
     * {@code transactions/-?transactional_id=a%2Fb}. An id with a slash needs this form. API Gateway decodes
     * {@code %2F} in a path, and then finds no route.
     */
    public static final String ID_IN_QUERY_PLACEHOLDER = "-";

    /** The parameters for reading a time range, in a query or in a body. */
    public static final List<String> RANGE_PARAMETERS = List.of(
            "from",
            "to",
            "limit",
            "contains",
            "order",
            "isolation_level",
            "page_token",
            "partition",
            "follow",
            "key_format",
            "value_format");

    /** The routes of a server. */
    public static final List<Route> ALL = List.of(
            onBothHosts("POST", TOPIC + "/records", PRODUCE, "produceRecords").body(JSON),
            onBothHosts("POST", TOPIC + "/records:batch", PRODUCE, "produceRecordsBatch")
                    .body(JSON),
            onBothHosts("POST", PARTITION + "/records", PRODUCE, "produceBatch")
                    .query("transactional_id")
                    .body(OCTETS),
            onBothHosts("GET", PARTITION + "/records", FETCH, "fetchRecords")
                    .query(
                            "offset",
                            "from",
                            "limit",
                            "max_bytes",
                            "isolation_level",
                            "max_wait_ms",
                            "key_format",
                            "value_format")
                    .answers(JSON, OCTETS, EVENTS)
                    .with(LARGE),
            onBothHosts("GET", TOPIC + "/records", FETCH, "listRecords")
                    .query(RANGE_PARAMETERS.toArray(String[]::new))
                    .answers(JSON, EVENTS)
                    .with(LARGE),
            onBothHosts("POST", TOPIC + "/records:read", FETCH, "readRecords")
                    .body(JSON)
                    .with(LARGE),
            onBothHosts("GET", TOPIC + "/histogram", FETCH, "getHistogram")
                    .query("from", "to", "buckets", "isolation_level", "partition")
                    .with(LARGE),
            onBothHosts("GET", PARTITION + "/offset", LOOKUP, "getPartitionOffset")
                    .query("offset_type", "timestamp", "isolation_level", "include_timestamps"),
            onBothHosts("POST", CLUSTER + "/offsets:list", LOOKUP, "listOffsets")
                    .body(JSON),
            onBothHosts("POST", CLUSTER + "/producers", TRANSACTIONS, "initProducer")
                    .body(JSON),
            onBothHosts("GET", CLUSTER + "/transactions", TRANSACTIONS, "listTransactions")
                    .query("page_token"),
            onBothHosts("GET", TRANSACTION, TRANSACTIONS, "getTransaction").query("transactional_id"),
            onBothHosts("POST", TRANSACTION + ":end", TRANSACTIONS, "endTransaction")
                    .query("transactional_id")
                    .body(JSON),
            onBothHosts("GET", CLUSTERS, ADMIN, "listClusters"),
            onBothHosts("GET", CLUSTER, ADMIN, "getCluster"),
            onBothHosts("GET", TOPICS, ADMIN, "listTopics").query("page_token", "include_authorized_operations"),
            onBothHosts("POST", TOPICS, ADMIN, "createTopic").body(JSON),
            onBothHosts("GET", TOPIC, ADMIN, "getTopic").query("include_authorized_operations"),
            onBothHosts("PATCH", TOPIC, ADMIN, "updateTopic").body(JSON),
            onBothHosts("DELETE", TOPIC, ADMIN, "deleteTopic"),
            onBothHosts("GET", TOPIC + "/configs", ADMIN, "listTopicConfigs"),
            onBothHosts("POST", TOPIC + "/configs:alter", ADMIN, "alterTopicConfigs")
                    .body(JSON),
            onBothHosts("GET", CONFIG, ADMIN, "getTopicConfig"),
            onBothHosts("PUT", CONFIG, ADMIN, "updateTopicConfig").body(JSON),
            onBothHosts("DELETE", CONFIG, ADMIN, "resetTopicConfig"),
            onBothHosts("GET", TOPIC + "/partitions", ADMIN, "listPartitions"),
            onBothHosts("GET", PARTITION, ADMIN, "getPartition"),
            onBothHosts("POST", TOPIC + "/records:delete", ADMIN, "deleteRecords")
                    .body(JSON),
            onBothHosts("GET", TOPIC + "/subscriptions", ADMIN, "listSubscriptions"),
            onBothHosts("GET", SUBSCRIPTION, ADMIN, "getSubscription"),
            onBothHosts("PUT", SUBSCRIPTION, ADMIN, "putSubscription").body(JSON),
            onBothHosts("DELETE", SUBSCRIPTION, ADMIN, "deleteSubscription"),
            onBothHosts("POST", SUBSCRIPTION + ":seek", ADMIN, "seekSubscription")
                    .body(JSON),
            onBothHosts("POST", SUBSCRIPTION + ":pause", ADMIN, "pauseSubscription"),
            onBothHosts("POST", SUBSCRIPTION + ":resume", ADMIN, "resumeSubscription"),
            onBothHosts("POST", SUBSCRIPTION + ":redrive", ADMIN, "redriveSubscription"),
            serverOnly("GET", GROUPS, "listConsumerGroups").with(LENIENT),
            serverOnly("GET", GROUP, "getConsumerGroup").with(LENIENT),
            serverOnly("DELETE", GROUP, "deleteConsumerGroup").with(LENIENT),
            serverOnly("GET", GROUP + "/consumers", "listConsumers").with(LENIENT),
            serverOnly("GET", GROUP + "/consumers/{consumer_id}", "getConsumer").with(LENIENT),
            serverOnly("GET", GROUP + "/lags", "listConsumerLags").with(LENIENT),
            serverOnly("GET", GROUP + "/lags/{topic_name}/partitions/{partition_id}", "getConsumerLag")
                    .with(LENIENT),
            serverOnly("GET", GROUP + "/lag-summary", "getConsumerGroupLagSummary")
                    .with(LENIENT),
            serverOnly("POST", GROUP + "/offsets:reset", "resetConsumerGroupOffsets")
                    .body(JSON)
                    .with(LENIENT),
            serverOnly("POST", "/2015-03-31/functions/{function_name}/invocations", "invokeFunction")
                    .body(JSON)
                    .with(LENIENT, LARGE),
            serverOnly("GET", "/healthz", "getHealth").with(LENIENT, INSTANT),
            serverOnly("HEAD", "/healthz", "getHealth").with(LENIENT, INSTANT),
            serverOnly("GET", "/metrics", "getMetrics").with(LENIENT, INSTANT),
            serverOnly("HEAD", "/metrics", "getMetrics").with(LENIENT, INSTANT),
            serverOnly("GET", "/", "getPage").with(LENIENT, INSTANT),
            serverOnly("HEAD", "/", "getPage").with(LENIENT, INSTANT),
            serverOnly("GET", "/ui/{file}", "getPageFile").with(LENIENT, INSTANT),
            serverOnly("HEAD", "/ui/{file}", "getPageFile").with(LENIENT, INSTANT));

    /** The routes of the Lambda functions. */
    public static final List<Route> ON_LAMBDA =
            ALL.stream().filter(route -> !route.isServerOnly()).toList();

    private RouteTable() {}

    /**
     * Returns those of {@code routes} that match a path. There can be several, because each HTTP method has its own
     * route.
     *
     * @param segments the decoded parts of the path
     */
    public static List<Route> at(List<Route> routes, List<String> segments) {
        return routes.stream().filter(route -> route.path().matches(segments)).toList();
    }
}
