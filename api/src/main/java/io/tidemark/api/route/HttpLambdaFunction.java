package io.tidemark.api.route;

import java.util.Locale;

/** The Lambda functions that answer HTTP requests. */
public enum HttpLambdaFunction {
    PRODUCE,
    FETCH,
    LOOKUP,
    ADMIN,
    TRANSACTIONS,
    SCHEMAS,
    QUEUES;

    /**
     * Returns the name of the function's handler. The environment variable QUARKUS_LAMBDA_HANDLER contains this name.
     */
    public String handlerName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
