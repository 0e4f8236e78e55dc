package io.tidemark.lake.aws;

import com.amazonaws.services.lambda.runtime.Context;
import java.lang.reflect.Proxy;

/** Creates the context of an invocation whose time never runs out. */
final class InvocationContext {
    private InvocationContext() {}

    static Context create() {
        return (Context) Proxy.newProxyInstance(
                Context.class.getClassLoader(),
                new Class<?>[] {Context.class},
                (_, method, _) -> switch (method.getName()) {
                    case "getRemainingTimeInMillis" -> 300_000;
                    case "getAwsRequestId" -> "request-1";
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }
}
