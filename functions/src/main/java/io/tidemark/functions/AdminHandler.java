package io.tidemark.functions;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPResponse;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.TopicConfigRoutes;
import io.tidemark.api.TopicRoutes;
import io.tidemark.api.delivery.SubscriptionRoutes;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpEventDispatcher;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.json.DeleteRecordsJson;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.record.ResultOrError;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Lambda handler that manages topics, their configs and their subscriptions, and deletes records. */
@Named("admin")
public final class AdminHandler implements RequestHandler<APIGatewayV2HTTPEvent, APIGatewayV2HTTPResponse> {
    private final HandlerDependencies service;
    private final HttpEventDispatcher dispatcher;

    @Inject
    public AdminHandler(HandlerDependencies service) {
        this.service = service;
        Map<String, RouteHandler> operations = new HashMap<>();
        operations.putAll(new TopicRoutes(service).byId());
        operations.putAll(new TopicConfigRoutes(service).byId());
        operations.putAll(
                new SubscriptionRoutes(service.tidemark().subscriptions(), service.delivery(), service.clusterId())
                        .byId());
        operations.put("deleteRecords", this::deleteRecords);
        this.dispatcher = service.dispatcher(HttpLambdaFunction.ADMIN, operations);
    }

    @Override
    public APIGatewayV2HTTPResponse handleRequest(APIGatewayV2HTTPEvent event, Context context) {
        return dispatcher.answer(event, context);
    }

    private ApiReply deleteRecords(ApiRequest request) {
        DeleteRecordsRequest deletion = DeleteRecordsJson.read(request.topic(), request.text());
        List<ResultOrError<Long>> answers = service.tidemark().deleteRecords(deletion);
        request.invocation().addErrors(answers);
        return ApiReply.json(200, DeleteRecordsJson.toJson(deletion, answers));
    }
}
