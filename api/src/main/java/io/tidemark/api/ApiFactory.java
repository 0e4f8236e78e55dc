package io.tidemark.api;

import io.tidemark.api.delivery.SubscriptionRoutes;
import io.tidemark.api.http.HttpApi;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.api.schemas.RegistryRoutes;

/** Creates the API for a host. */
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
        return switch (function) {
            case PRODUCE ->
                api.add(new ProduceRoutes(service, isServer).byId())
                        .add(new ValueRoutes(service).byId())
                        .add(new OtlpRoutes(service).byId());
            case FETCH ->
                api.add(new FetchRoutes(service, isServer).byId())
                        .add(new TimeRangeRoutes(service, isServer).byId())
                        .add(new HistogramRoutes(service, isServer).byId());
            case LOOKUP -> api.add(new OffsetLookupRoutes(service).byId());
            case TRANSACTIONS -> api.add(new TransactionRoutes(service).byId());
            case SCHEMAS -> api.add(RegistryRoutes.byId(service.schemas(), service.clusterId()));
            case QUEUES -> api.add(new DeliveryRoutes(service, isServer).byId());
            case ADMIN ->
                api.add(new TopicRoutes(service).byId())
                        .add(new TopicConfigRoutes(service).byId())
                        .add(new GroupConfigRoutes(service).byId())
                        .add(new QueueRoutes(service).byId())
                        .add(new TableRoutes(service).byId())
                        .add(new SubscriptionRoutes(
                                        service.consumers().subscriptions(), service.delivery(), service.clusterId())
                                .byId());
        };
    }
}
