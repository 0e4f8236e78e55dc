package io.tidemark.server.http;

import com.amazonaws.services.lambda.runtime.RequestHandler;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPResponse;
import io.tidemark.server.lambda.FunctionRouter;
import io.tidemark.server.lambda.LambdaInvokeApi;
import io.tidemark.server.lambda.LambdaTestSamples;
import io.tidemark.server.lambda.LocalApiGateway;
import io.tidemark.store.RuntimeEnvironment.Sleeper;
import java.io.IOException;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;

/** An HTTP server for tests. It passes every request to the same Lambda handler. */
final class StubHttpServer implements AutoCloseable {
    private final LargeRequestConcurrencyLimiter largeCalls = new LargeRequestConcurrencyLimiter(1);
    private final HttpListener listener;

    StubHttpServer(RequestHandler<APIGatewayV2HTTPEvent, APIGatewayV2HTTPResponse> handler) throws IOException {
        var function = LambdaTestSamples.function("stub", handler);
        Clock clock = Clock.systemUTC();
        SecureRandom random = new SecureRandom();
        FunctionRouter router = (method, target) -> function;
        LambdaInvokeApi invoke = new LambdaInvokeApi(List.of(function), clock, random);
        this.listener = HttpListener.open(
                0,
                HttpAccessSettings.LOCAL,
                new HttpRequestDispatcher(largeCalls, invoke, new LocalApiGateway(router, clock, random)));
    }

    /**
     * Returns a sleeper that lets other requests run while a fetch waits for new records. Without it, one waiting fetch
     * would block all other fetches, because this server runs only one at a time.
     */
    Sleeper releasingPermitDuringSleep(Sleeper sleeper) {
        return largeCalls.releasingPermitDuringSleep(sleeper);
    }

    URI url() {
        return listener.url();
    }

    void stop(Duration grace) {
        listener.stop(grace);
    }

    @Override
    public void close() {
        listener.stop(Duration.ZERO);
    }
}
