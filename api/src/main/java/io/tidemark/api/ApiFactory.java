package io.tidemark.api;

import io.tidemark.Consumers;
import io.tidemark.Log;
import io.tidemark.Operations;
import io.tidemark.TidemarkServices;
import io.tidemark.api.delivery.SubscriptionRoutes;
import io.tidemark.api.http.HttpApi;
import io.tidemark.api.json.GroupConfigJson;
import io.tidemark.api.json.QueueJson;
import io.tidemark.api.json.TableJson;
import io.tidemark.api.json.TopicReplyJson;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.api.schemas.RegistryRoutes;
import io.tidemark.queue.QueueAdmin;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.table.TableAdmin;
import java.time.Clock;

/** Creates the API for a host, and gives each route class the services that it uses. */
public final class ApiFactory {
    private ApiFactory() {}

    /** Returns the API of one Lambda function. */
    public static HttpApi forFunction(HttpLambdaFunction function, HandlerDependencies service) {
        return add(new HttpApi(service.clusterId()), function, service, false);
    }

    /** Returns the API of all functions, for a server. The server adds the handlers of the routes that only it has. */
    public static HttpApi forServer(HandlerDependencies service) {
        HttpApi api = new HttpApi(service.clusterId());
        for (HttpLambdaFunction function : HttpLambdaFunction.values()) {
            add(api, function, service, true);
        }
        return api;
    }

    private static HttpApi add(
            HttpApi api, HttpLambdaFunction function, HandlerDependencies service, boolean isServer) {
        Log log = service.services().log();
        return switch (function) {
            case PRODUCE -> addWrites(api, service, isServer);
            case FETCH -> addReads(api, service, isServer);
            case LOOKUP -> api.add(new OffsetLookupRoutes(log.lookups(), log.topics(), service.clusterId()).byId());
            case TRANSACTIONS -> api.add(new TransactionRoutes(log.transactions(), service.clusterId()).byId());
            case SCHEMAS -> api.add(RegistryRoutes.byId(service.schemas(), service.clusterId()));
            case QUEUES -> addDeliveries(api, service, isServer);
            case ADMIN -> addConsumerAdmin(addTopicAdmin(api, service), service);
        };
    }

    private static HttpApi addWrites(HttpApi api, HandlerDependencies service, boolean isServer) {
        Log log = service.services().log();
        Clock clock = service.clock();
        RecordAppender appender =
                new RecordAppender(log.recordWrites(), log.topics(), log.userKeys(), log.tails(), clock);
        ProduceRoutes produce = new ProduceRoutes(
                appender,
                log.conditionalWrites(),
                log.batchWrites(),
                log.tails(),
                request -> new ProduceEncoder(service.schemas(), log.topics(), request, isServer),
                clock,
                service.clusterId());
        return api.add(produce.byId())
                .add(new ValueRoutes(appender, clock, service.clusterId()).byId())
                .add(new OtlpRoutes(appender, clock).byId());
    }

    private static HttpApi addReads(HttpApi api, HandlerDependencies service, boolean isServer) {
        Log log = service.services().log();
        SchemaLookup schemas = service.schemas().lookup();
        Clock clock = service.clock();
        SplitReplies splits = new SplitReplies(log.ranges(), service.readWidth(), isServer);
        FetchRoutes fetch =
                new FetchRoutes(log.fetcher(), log.multiFetcher(), log.newRecords(), schemas, clock, isServer);
        TimeRangeRoutes ranges =
                new TimeRangeRoutes(log.ranges(), log.topics(), log.newRecords(), schemas, splits, clock, isServer);
        return api.add(fetch.byId()).add(ranges.byId()).add(new HistogramRoutes(log.ranges(), schemas, splits).byId());
    }

    private static HttpApi addDeliveries(HttpApi api, HandlerDependencies service, boolean isServer) {
        TidemarkServices services = service.services();
        QueuePoll.Host host = new QueuePoll.Host(
                services.consumers().queues(),
                services.log().newRecords(),
                service.schemas().lookup(),
                service.clock(),
                isServer);
        return api.add(new DeliveryRoutes(host).byId());
    }

    private static HttpApi addTopicAdmin(HttpApi api, HandlerDependencies service) {
        Log log = service.services().log();
        Operations operations = service.services().operations();
        TableAdmin tables = operations.tableAdmin();
        TopicReplyJson resources = new TopicReplyJson(service.clusterId());
        TopicRoutes topics = new TopicRoutes(
                log.topics(), log.partitions(), log.keyIndexes(), log.erasures(), log.deletions(), tables, resources);
        ErasureRoutes erasures =
                new ErasureRoutes(log.topics(), log.partitions(), log.erasures(), tables, operations.tables());
        return api.add(topics.byId())
                .add(erasures.byId())
                .add(new TopicConfigRoutes(log.topics(), log.partitions(), tables, resources).byId())
                .add(new TableRoutes(tables, log.topics(), new TableJson(service.clusterId())).byId());
    }

    private static HttpApi addConsumerAdmin(HttpApi api, HandlerDependencies service) {
        Consumers consumers = service.services().consumers();
        QueueAdmin queueAdmin = consumers.queues().admin();
        String clusterId = service.clusterId();
        QueueRoutes queues = new QueueRoutes(
                queueAdmin,
                consumers.queueFunctions(),
                consumers.groups(),
                service.delivery(),
                service.clock(),
                new QueueJson(clusterId));
        return api.add(queues.byId())
                .add(new GroupConfigRoutes(consumers.groups(), queueAdmin, new GroupConfigJson(clusterId)).byId())
                .add(new SubscriptionRoutes(consumers.subscriptions(), service.delivery(), clusterId).byId());
    }
}
