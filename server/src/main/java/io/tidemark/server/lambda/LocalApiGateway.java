package io.tidemark.server.lambda;

import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPResponse;
import java.time.Clock;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Local emulation of API Gateway: routes each HTTP request to its Lambda function. Thread-safe. */
public final class LocalApiGateway {
    private static final Logger LOG = LoggerFactory.getLogger(LocalApiGateway.class);

    private final FunctionRouter router;
    private final Clock clock;
    private final RandomGenerator random;

    public LocalApiGateway(FunctionRouter router, Clock clock, RandomGenerator random) {
        this.router = router;
        this.clock = clock;
        this.random = random;
    }

    public HttpReply answer(HttpRequest request) {
        LocalLambdaFunction<APIGatewayV2HTTPEvent, APIGatewayV2HTTPResponse> function =
                router.route(request.method(), request.target());
        String requestId = LocalLambdaContext.newRequestId(random);
        APIGatewayV2HTTPEvent event = GatewayEventConverter.event(request, requestId, clock.instant());
        String name = function.name();
        try {
            APIGatewayV2HTTPResponse response = function.handle(event, new LocalLambdaContext(name, requestId, clock));
            HttpReply reply = HttpReply.of(response);
            if (LambdaPayloadLimit.admits(response, reply)) {
                return reply.with("Apigw-Requestid", requestId);
            }
            LOG.error(
                    "response above Lambda's limit function={} bytes={}",
                    name,
                    reply.body().size());
        } catch (RuntimeException | Error e) {
            LOG.error("function failed function={} request={}", name, requestId, e);
        }
        return internalError(requestId);
    }

    /** Returns the response that API Gateway sends if a function fails. */
    private static HttpReply internalError(String requestId) {
        return HttpReply.error(500, "Internal Server Error").with("Apigw-Requestid", requestId);
    }
}
