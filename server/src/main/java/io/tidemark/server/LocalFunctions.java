package io.tidemark.server;

import com.amazonaws.services.lambda.runtime.RequestHandler;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPResponse;
import io.tidemark.Tidemark;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.api.route.RouteTable;
import io.tidemark.functions.AdminHandler;
import io.tidemark.functions.FetchHandler;
import io.tidemark.functions.MaintenanceHandler;
import io.tidemark.functions.OffsetLookupHandler;
import io.tidemark.functions.ProduceHandler;
import io.tidemark.functions.TransactionsHandler;
import io.tidemark.functions.background.DeliveryTriggerHandler;
import io.tidemark.server.lambda.FunctionRouter;
import io.tidemark.server.lambda.LocalLambdaFunction;
import io.tidemark.server.lambda.PathAndQuery;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tidemark's Lambda handlers, running in one local process with shared stores. The handler that delivers records to
 * subscribers is missing, because {@link LocalSubscriptionDelivery} does its work.
 */
record LocalFunctions(
        Map<HttpLambdaFunction, LocalLambdaFunction<APIGatewayV2HTTPEvent, APIGatewayV2HTTPResponse>> byName,
        LocalLambdaFunction<?, ?> maintenance,
        LocalLambdaFunction<?, ?> wake)
        implements FunctionRouter {
    static final String CLUSTER_ID = "local";
    static final String MAINTENANCE = "maintenance";

    LocalFunctions {
        byName = Map.copyOf(byName);
    }

    /** @param delivery how subscriptions call their functions */
    static LocalFunctions create(Tidemark tidemark, Clock clock, SubscriberInvocationConfig delivery) {
        HandlerDependencies service = new HandlerDependencies(tidemark, CLUSTER_ID, clock).with(delivery);
        return new LocalFunctions(
                Arrays.stream(HttpLambdaFunction.values())
                        .collect(Collectors.toMap(Function.identity(), name -> function(name, service))),
                background(MAINTENANCE, new MaintenanceHandler(service)),
                background(DeliveryTriggerHandler.NAME, new DeliveryTriggerHandler(service)));
    }

    private static LocalLambdaFunction<APIGatewayV2HTTPEvent, APIGatewayV2HTTPResponse> function(
            HttpLambdaFunction name, HandlerDependencies service) {
        return new LocalLambdaFunction<>(name.handlerName(), APIGatewayV2HTTPEvent.class, handler(name, service));
    }

    private static RequestHandler<APIGatewayV2HTTPEvent, APIGatewayV2HTTPResponse> handler(
            HttpLambdaFunction name, HandlerDependencies service) {
        return switch (name) {
            case PRODUCE -> new ProduceHandler(service);
            case FETCH -> new FetchHandler(service);
            case LOOKUP -> new OffsetLookupHandler(service);
            case ADMIN -> new AdminHandler(service);
            case TRANSACTIONS -> new TransactionsHandler(service);
        };
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no class literal for Map<String, Object>.
    private static LocalLambdaFunction<?, ?> background(
            String name, RequestHandler<Map<String, Object>, Map<String, Object>> handler) {
        return new LocalLambdaFunction(name, Map.class, handler);
    }

    List<LocalLambdaFunction<?, ?>> all() {
        return Stream.concat(byName.values().stream(), Stream.<LocalLambdaFunction<?, ?>>of(maintenance, wake))
                .toList();
    }

    @Override
    public LocalLambdaFunction<APIGatewayV2HTTPEvent, APIGatewayV2HTTPResponse> route(
            String method, PathAndQuery target) {
        HttpLambdaFunction function = RouteTable.functionFor(method, target.rawPath());
        return Optional.ofNullable(byName.get(function)).orElseThrow();
    }
}
