package io.tidemark.server.lambda;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import io.tidemark.record.Bytes;
import java.io.IOException;

/**
 * A Lambda function that the local server can call.
 *
 * @param name the name of the function on Lambda
 * @param eventType the Java type of its events
 * @param handler must be thread-safe, because the local server handles many requests at the same time
 */
public record LocalLambdaFunction<I, O>(String name, Class<I> eventType, RequestHandler<I, O> handler) {

    O handle(I event, Context context) {
        return handler.handleRequest(event, context);
    }

    /**
     * Calls the function with an event in JSON, and returns its response in JSON.
     *
     * @throws IOException if the event is not valid JSON, or does not match {@code eventType}
     */
    Bytes handleJson(Bytes event, Context context) throws IOException {
        return LambdaPayloadCodec.write(handle(LambdaPayloadCodec.read(event, eventType), context));
    }
}
