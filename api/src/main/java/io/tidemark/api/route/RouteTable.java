package io.tidemark.api.route;

import static io.tidemark.api.route.HttpLambdaFunction.ADMIN;
import static io.tidemark.api.route.HttpLambdaFunction.FETCH;
import static io.tidemark.api.route.HttpLambdaFunction.LOOKUP;
import static io.tidemark.api.route.HttpLambdaFunction.PRODUCE;
import static io.tidemark.api.route.HttpLambdaFunction.QUEUES;
import static io.tidemark.api.route.HttpLambdaFunction.TRANSACTIONS;
import static io.tidemark.api.route.MediaType.ANY;
import static io.tidemark.api.route.MediaType.EVENTS;
import static io.tidemark.api.route.MediaType.JSON;
import static io.tidemark.api.route.MediaType.OCTETS;
import static io.tidemark.api.route.MediaType.PROTOBUF;
import static io.tidemark.api.route.RequiredPermission.ALTER_CLUSTER;
import static io.tidemark.api.route.RequiredPermission.ALTER_CLUSTER_CONFIGS;
import static io.tidemark.api.route.RequiredPermission.ALTER_GROUP_CONFIGS;
import static io.tidemark.api.route.RequiredPermission.ALTER_TOPIC;
import static io.tidemark.api.route.RequiredPermission.ALTER_TOPIC_CONFIGS;
import static io.tidemark.api.route.RequiredPermission.ALTER_TOPIC_OR_CLUSTER;
import static io.tidemark.api.route.RequiredPermission.ANY_USER;
import static io.tidemark.api.route.RequiredPermission.CHECKED_BY_HANDLER;
import static io.tidemark.api.route.RequiredPermission.DELETE_GROUP;
import static io.tidemark.api.route.RequiredPermission.DELETE_QUEUE;
import static io.tidemark.api.route.RequiredPermission.DELETE_TOPIC;
import static io.tidemark.api.route.RequiredPermission.DELETE_TOPIC_OR_CLUSTER;
import static io.tidemark.api.route.RequiredPermission.DESCRIBE_CLUSTER;
import static io.tidemark.api.route.RequiredPermission.DESCRIBE_CLUSTER_CONFIGS;
import static io.tidemark.api.route.RequiredPermission.DESCRIBE_GROUP;
import static io.tidemark.api.route.RequiredPermission.DESCRIBE_GROUP_CONFIGS;
import static io.tidemark.api.route.RequiredPermission.DESCRIBE_QUEUE;
import static io.tidemark.api.route.RequiredPermission.DESCRIBE_TOPIC;
import static io.tidemark.api.route.RequiredPermission.DESCRIBE_TOPIC_CONFIGS;
import static io.tidemark.api.route.RequiredPermission.FILTERED_BY_HANDLER;
import static io.tidemark.api.route.RequiredPermission.NO_LOGIN;
import static io.tidemark.api.route.RequiredPermission.READ_GROUP;
import static io.tidemark.api.route.RequiredPermission.READ_QUEUE;
import static io.tidemark.api.route.RequiredPermission.READ_TOPIC;
import static io.tidemark.api.route.RequiredPermission.WRITE_TOPIC;
import static io.tidemark.api.route.Route.Trait.INSTANT;
import static io.tidemark.api.route.Route.Trait.LARGE;
import static io.tidemark.api.route.Route.Trait.LENIENT;
import static io.tidemark.api.route.Route.Trait.OTLP;
import static io.tidemark.api.route.Route.Trait.TOLERANT;
import static io.tidemark.api.route.Route.onBothHosts;
import static io.tidemark.api.route.Route.serverOnly;

import java.util.List;
import java.util.stream.Stream;

/** The list of all HTTP routes. A host answers no request that is not listed here. */
public final class RouteTable {
    private static final String CLUSTERS = "/v3/clusters";
    private static final String CLUSTER = CLUSTERS + "/{cluster_id}";
    private static final String TOPICS = CLUSTER + "/topics";
    private static final String TOPIC = TOPICS + "/{topic_name}";
    private static final String CONFIG = TOPIC + "/configs/{name}";
    private static final String GROUP_CONFIGS = CLUSTER + "/groups/{group_id}/configs";
    private static final String PARTITION = TOPIC + "/partitions/{partition_id}";
    private static final String SUBSCRIPTION = TOPIC + "/subscriptions/{subscription_name}";
    private static final String QUEUE = TOPIC + "/queues/{group_id}";
    private static final String TRANSACTION = CLUSTER + "/transactions/{transactional_id}";
    private static final String GROUPS = CLUSTER + "/consumer-groups";
    private static final String GROUP = GROUPS + "/{consumer_group_id}";

    /**
     * Placeholder in a path that means: the transactional id is in the query string. Example:
     * {@code transactions/-?transactional_id=a%2Fb}. An id with a slash needs this form. API Gateway decodes
     * {@code %2F} in a path, and then finds no route.
     */
    public static final String ID_IN_QUERY_PLACEHOLDER = "-";

    /** Where a server has the read-only part of Iceberg's REST catalog. */
    public static final String ICEBERG = "/iceberg/v1";

    private static final String NAMESPACE = ICEBERG + "/namespaces/{namespace}";

    /** The parameters that select records and divide the work, in a read of a time range and in a histogram. */
    private static final List<String> SELECTION = List.of(
            "from",
            "to",
            "partition",
            "end_offsets",
            "isolation_level",
            "contains",
            "search",
            "regex",
            "exclude",
            "search_in",
            "ignore_case",
            "key",
            "exact_key",
            "where",
            "where_ignore_case",
            "filters",
            "decimal_mark",
            "parse",
            "limit",
            "page_token",
            "split_bytes");

    /** The parameters for reading a time range, in a query or in a body. */
    public static final List<String> RANGE_PARAMETERS = selectionAnd(
            "order", "follow", "key_format", "value_format", "fields", "max_wait_ms", "max_bytes", "stats");

    private static final List<Route> OF_THE_LOG = List.of(
            onBothHosts("POST", TOPIC + "/records", PRODUCE, "produceRecords", WRITE_TOPIC)
                    .body(JSON, OCTETS),
            onBothHosts("POST", TOPIC + "/records:batch", PRODUCE, "produceRecordsBatch", WRITE_TOPIC)
                    .body(JSON),
            onBothHosts("POST", TOPIC + "/values", PRODUCE, "produceValue", WRITE_TOPIC)
                    .query("key", "timestamp", "time_field")
                    .body(ANY),
            // An exporter appends /v1/logs to its endpoint, and may drop a query.
            onBothHosts("POST", TOPIC + "/otlp/v1/logs", PRODUCE, "produceOtlpLogs", WRITE_TOPIC)
                    .body(PROTOBUF, JSON)
                    .answers(PROTOBUF, JSON)
                    .with(OTLP),
            onBothHosts("POST", PARTITION + "/records", PRODUCE, "produceBatch", WRITE_TOPIC)
                    .query("transactional_id")
                    .body(OCTETS),
            onBothHosts("GET", PARTITION + "/records", FETCH, "fetchRecords", READ_TOPIC)
                    .query(
                            "offset",
                            "from",
                            "limit",
                            "max_bytes",
                            "isolation_level",
                            "max_wait_ms",
                            "search",
                            "regex",
                            "exclude",
                            "search_in",
                            "ignore_case",
                            "fields",
                            "parse",
                            "key_format",
                            "value_format")
                    .answers(JSON, OCTETS, EVENTS)
                    .with(LARGE),
            onBothHosts("GET", TOPIC + "/records", FETCH, "listRecords", READ_TOPIC)
                    .query(RANGE_PARAMETERS.toArray(String[]::new))
                    .answers(JSON, EVENTS)
                    .with(LARGE),
            onBothHosts("POST", TOPIC + "/records:read", FETCH, "readRecords", READ_TOPIC)
                    .body(JSON)
                    .answers(JSON, OCTETS)
                    .with(LARGE),
            onBothHosts("GET", TOPIC + "/histogram", FETCH, "getHistogram", READ_TOPIC)
                    .query(selectionAnd("buckets", "by", "zone").toArray(String[]::new))
                    .with(LARGE),
            onBothHosts("GET", PARTITION + "/offset", LOOKUP, "getPartitionOffset", DESCRIBE_TOPIC)
                    .query("offset_type", "timestamp", "isolation_level", "include_timestamps"),
            onBothHosts("POST", TOPIC + "/offsets:list", LOOKUP, "listTopicOffsets", DESCRIBE_TOPIC)
                    .body(JSON),
            onBothHosts("POST", CLUSTER + "/offsets:list", LOOKUP, "listOffsets", CHECKED_BY_HANDLER)
                    .body(JSON),
            onBothHosts("POST", CLUSTER + "/producers", TRANSACTIONS, "initProducer", CHECKED_BY_HANDLER)
                    .body(JSON),
            onBothHosts("GET", CLUSTER + "/transactions", TRANSACTIONS, "listTransactions", FILTERED_BY_HANDLER)
                    .query("page_token"),
            onBothHosts("GET", TRANSACTION, TRANSACTIONS, "getTransaction", CHECKED_BY_HANDLER)
                    .query("transactional_id"),
            onBothHosts("POST", TRANSACTION + ":end", TRANSACTIONS, "endTransaction", CHECKED_BY_HANDLER)
                    .query("transactional_id")
                    .body(JSON),
            onBothHosts("GET", CLUSTERS, ADMIN, "listClusters", ANY_USER),
            onBothHosts("GET", CLUSTER, ADMIN, "getCluster", ANY_USER),
            onBothHosts("GET", TOPICS, ADMIN, "listTopics", FILTERED_BY_HANDLER)
                    .query("page_token", "include_authorized_operations"),
            onBothHosts("POST", TOPICS, ADMIN, "createTopic", CHECKED_BY_HANDLER)
                    .body(JSON),
            onBothHosts("GET", TOPIC, ADMIN, "getTopic", DESCRIBE_TOPIC).query("include_authorized_operations"),
            onBothHosts("PATCH", TOPIC, ADMIN, "updateTopic", ALTER_TOPIC).body(JSON),
            onBothHosts("DELETE", TOPIC, ADMIN, "deleteTopic", DELETE_TOPIC_OR_CLUSTER)
                    .query("topic_id"),
            onBothHosts("GET", TOPIC + "/configs", ADMIN, "listTopicConfigs", DESCRIBE_TOPIC_CONFIGS),
            onBothHosts("POST", TOPIC + "/configs:alter", ADMIN, "alterTopicConfigs", ALTER_TOPIC_CONFIGS)
                    .body(JSON),
            onBothHosts("GET", CONFIG, ADMIN, "getTopicConfig", DESCRIBE_TOPIC_CONFIGS),
            onBothHosts("PUT", CONFIG, ADMIN, "updateTopicConfig", ALTER_TOPIC_CONFIGS)
                    .body(JSON),
            onBothHosts("DELETE", CONFIG, ADMIN, "resetTopicConfig", ALTER_TOPIC_CONFIGS),
            onBothHosts("GET", GROUP_CONFIGS, ADMIN, "listGroupConfigs", DESCRIBE_GROUP_CONFIGS),
            onBothHosts("POST", GROUP_CONFIGS + ":alter", ADMIN, "alterGroupConfigs", ALTER_GROUP_CONFIGS)
                    .body(JSON),
            onBothHosts("GET", TOPIC + "/partitions", ADMIN, "listPartitions", DESCRIBE_TOPIC),
            onBothHosts("GET", PARTITION, ADMIN, "getPartition", DESCRIBE_TOPIC),
            onBothHosts("POST", TOPIC + "/records:delete", ADMIN, "deleteRecords", DELETE_TOPIC)
                    .body(JSON),
            onBothHosts("GET", TOPIC + "/copies", ADMIN, "listCopies", DESCRIBE_TOPIC_CONFIGS),
            // A writer's IAM policy may end with "records*", so this path must not begin like that.
            onBothHosts("POST", TOPIC + "/keys:erase", ADMIN, "eraseKey", DELETE_TOPIC)
                    .body(JSON),
            onBothHosts("GET", TOPIC + "/subscriptions", ADMIN, "listSubscriptions", READ_TOPIC)
                    .query("page_token"),
            onBothHosts("GET", SUBSCRIPTION, ADMIN, "getSubscription", READ_TOPIC),
            onBothHosts("PUT", SUBSCRIPTION, ADMIN, "putSubscription", ALTER_CLUSTER)
                    .body(JSON),
            onBothHosts("DELETE", SUBSCRIPTION, ADMIN, "deleteSubscription", ALTER_CLUSTER),
            onBothHosts("POST", SUBSCRIPTION + ":seek", ADMIN, "seekSubscription", ALTER_TOPIC_OR_CLUSTER)
                    .body(JSON),
            onBothHosts("POST", SUBSCRIPTION + ":pause", ADMIN, "pauseSubscription", ALTER_TOPIC_OR_CLUSTER),
            onBothHosts("POST", SUBSCRIPTION + ":resume", ADMIN, "resumeSubscription", ALTER_TOPIC_OR_CLUSTER),
            onBothHosts("POST", SUBSCRIPTION + ":redrive", ADMIN, "redriveSubscription", ALTER_TOPIC_OR_CLUSTER),
            onBothHosts("POST", SUBSCRIPTION + ":replay", ADMIN, "replaySubscription", ALTER_TOPIC_OR_CLUSTER)
                    .body(JSON),
            onBothHosts("GET", CLUSTER + "/queues", ADMIN, "listQueues", FILTERED_BY_HANDLER)
                    .query("page_token"),
            onBothHosts("GET", QUEUE, ADMIN, "getQueue", DESCRIBE_QUEUE).query("metric", "seconds_metric"),
            onBothHosts("PUT", QUEUE, ADMIN, "putQueue", READ_QUEUE).body(JSON),
            onBothHosts("DELETE", QUEUE, ADMIN, "deleteQueue", DELETE_QUEUE),
            onBothHosts("POST", QUEUE + ":seek", ADMIN, "seekQueue", READ_QUEUE).body(JSON),
            onBothHosts("POST", QUEUE + ":pause", ADMIN, "pauseQueue", ALTER_TOPIC_OR_CLUSTER),
            onBothHosts("POST", QUEUE + ":resume", ADMIN, "resumeQueue", ALTER_TOPIC_OR_CLUSTER),
            onBothHosts("POST", QUEUE + ":redrive", ADMIN, "redriveQueue", ALTER_TOPIC_OR_CLUSTER),
            onBothHosts("PUT", QUEUE + "/function", ADMIN, "putQueueFunction", ALTER_CLUSTER)
                    .body(JSON),
            onBothHosts("DELETE", QUEUE + "/function", ADMIN, "deleteQueueFunction", ALTER_CLUSTER),
            onBothHosts("POST", QUEUE + "/deliveries:receive", QUEUES, "receiveDeliveries", READ_QUEUE)
                    .body(JSON)
                    .with(LARGE),
            // The reply is small, but the request may copy some megabytes of dead letters.
            onBothHosts("POST", QUEUE + "/deliveries:acknowledge", QUEUES, "acknowledgeDeliveries", READ_QUEUE)
                    .body(JSON)
                    .with(LARGE),
            onBothHosts("GET", CLUSTER + "/tables", ADMIN, "listTables", FILTERED_BY_HANDLER)
                    .query("page_token"),
            onBothHosts("GET", TOPIC + "/table", ADMIN, "getTable", DESCRIBE_TOPIC_CONFIGS),
            onBothHosts("DELETE", TOPIC + "/table", ADMIN, "dropTable", DELETE_TOPIC),
            onBothHosts("POST", TOPIC + "/table:repair", ADMIN, "repairTable", ALTER_TOPIC_CONFIGS),
            serverOnly("GET", GROUPS, "listConsumerGroups", FILTERED_BY_HANDLER).with(LENIENT, LARGE),
            serverOnly("GET", GROUP, "getConsumerGroup", DESCRIBE_GROUP).with(LENIENT),
            serverOnly("DELETE", GROUP, "deleteConsumerGroup", DELETE_GROUP).with(LENIENT),
            serverOnly("GET", GROUP + "/consumers", "listConsumers", DESCRIBE_GROUP)
                    .with(LENIENT, LARGE),
            serverOnly("GET", GROUP + "/consumers/{consumer_id}", "getConsumer", DESCRIBE_GROUP)
                    .with(LENIENT),
            serverOnly("GET", GROUP + "/lags", "listConsumerLags", DESCRIBE_GROUP)
                    .with(LENIENT, LARGE),
            serverOnly("GET", GROUP + "/lags/{topic_name}/partitions/{partition_id}", "getConsumerLag", DESCRIBE_GROUP)
                    .with(LENIENT),
            serverOnly("GET", GROUP + "/lag-summary", "getConsumerGroupLagSummary", DESCRIBE_GROUP)
                    .with(LENIENT, LARGE),
            serverOnly("GET", GROUP + "/backlog", "getConsumerGroupBacklog", DESCRIBE_GROUP)
                    .with(LARGE),
            serverOnly("POST", GROUP + "/offsets:reset", "resetConsumerGroupOffsets", READ_GROUP)
                    .body(JSON)
                    .with(LENIENT),
            serverOnly("GET", TOPIC + "/consumer-groups", "listTopicConsumerGroups", DESCRIBE_TOPIC)
                    .with(LARGE),
            serverOnly("GET", CLUSTER + "/rights", "getRights", ANY_USER).query("topic_name", "group_id"),
            serverOnly("GET", CLUSTER + "/servers", "listServers", DESCRIBE_CLUSTER),
            serverOnly("GET", CLUSTER + "/subscriptions", "listSubscriptionNames", FILTERED_BY_HANDLER),
            serverOnly("GET", CLUSTER + "/cost", "getCost", DESCRIBE_CLUSTER),
            serverOnly("GET", CLUSTER + "/users", "listUsers", DESCRIBE_CLUSTER),
            serverOnly("PUT", CLUSTER + "/users/{user_name}", "putUser", ALTER_CLUSTER)
                    .body(JSON),
            serverOnly("DELETE", CLUSTER + "/users/{user_name}", "deleteUser", ALTER_CLUSTER),
            serverOnly("GET", CLUSTER + "/acls", "listAcls", DESCRIBE_CLUSTER).with(LARGE),
            serverOnly("POST", CLUSTER + "/acls:batch", "createAcls", ALTER_CLUSTER)
                    .body(JSON),
            serverOnly("POST", CLUSTER + "/acls:delete", "deleteAcls", ALTER_CLUSTER)
                    .body(JSON),
            serverOnly("GET", CLUSTER + "/quotas", "listQuotas", DESCRIBE_CLUSTER_CONFIGS),
            serverOnly("POST", CLUSTER + "/quotas:alter", "alterQuotas", ALTER_CLUSTER_CONFIGS)
                    .body(JSON),
            serverOnly("GET", ICEBERG + "/config", "getCatalogConfig", ANY_USER).with(TOLERANT),
            serverOnly("GET", ICEBERG + "/namespaces", "listCatalogNamespaces", ANY_USER)
                    .query("parent")
                    .with(TOLERANT),
            serverOnly("GET", NAMESPACE, "getCatalogNamespace", ANY_USER).with(TOLERANT),
            serverOnly("HEAD", NAMESPACE, "checkCatalogNamespace", ANY_USER).with(TOLERANT),
            serverOnly("GET", NAMESPACE + "/tables", "listCatalogTables", FILTERED_BY_HANDLER)
                    .with(TOLERANT),
            serverOnly("GET", NAMESPACE + "/tables/{table}", "loadCatalogTable", CHECKED_BY_HANDLER)
                    .with(TOLERANT, LARGE),
            serverOnly("HEAD", NAMESPACE + "/tables/{table}", "checkCatalogTable", CHECKED_BY_HANDLER)
                    .with(TOLERANT),
            serverOnly("POST", "/2015-03-31/functions/{function_name}/invocations", "invokeFunction", ALTER_CLUSTER)
                    .body(JSON)
                    .with(LENIENT, LARGE),
            serverOnly("GET", "/healthz", "getHealth", NO_LOGIN).with(LENIENT, INSTANT),
            serverOnly("HEAD", "/healthz", "getHealth", NO_LOGIN).with(LENIENT, INSTANT),
            serverOnly("GET", "/metrics", "getMetrics", DESCRIBE_CLUSTER).with(LENIENT, INSTANT),
            serverOnly("HEAD", "/metrics", "getMetrics", DESCRIBE_CLUSTER).with(LENIENT, INSTANT),
            serverOnly("GET", "/", "getPage", ANY_USER).with(LENIENT, INSTANT),
            serverOnly("HEAD", "/", "getPage", ANY_USER).with(LENIENT, INSTANT),
            serverOnly("GET", "/ui/{file}", "getPageFile", ANY_USER).with(LENIENT, INSTANT),
            serverOnly("HEAD", "/ui/{file}", "getPageFile", ANY_USER).with(LENIENT, INSTANT));

    /** The routes of a server. */
    public static final List<Route> ALL =
            Stream.concat(OF_THE_LOG.stream(), RegistryRouteTable.ALL.stream()).toList();

    /** The routes of the Lambda functions. */
    public static final List<Route> ON_LAMBDA =
            ALL.stream().filter(route -> !route.isServerOnly()).toList();

    private RouteTable() {}

    private static List<String> selectionAnd(String... more) {
        return Stream.concat(SELECTION.stream(), Stream.of(more)).toList();
    }

    /**
     * Returns those of {@code routes} that match a path. There can be several, because each HTTP method has its own
     * route.
     *
     * @param segments the decoded parts of the path
     */
    public static List<Route> at(List<Route> routes, List<String> segments) {
        List<Route> matching =
                routes.stream().filter(route -> route.path().matches(segments)).toList();
        // A variable with slashes also matches the end of a longer template. That longer one is meant.
        int longest = matching.stream().mapToInt(RouteTable::length).max().orElse(0);
        return matching.stream().filter(route -> length(route) == longest).toList();
    }

    /** A subject may end with "/metadata". So the route with that end must not hide the other methods of a subject. */
    private static int length(Route route) {
        return route.path().parts().size() - (route.path().text().endsWith("}/metadata") ? 1 : 0);
    }
}
