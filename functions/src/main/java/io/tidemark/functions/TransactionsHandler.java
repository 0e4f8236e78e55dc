package io.tidemark.functions;

import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.route.HttpLambdaFunction;
import jakarta.inject.Inject;
import jakarta.inject.Named;

/** Lambda handler for producer ids and transactions. */
@Named("transactions")
public final class TransactionsHandler extends HttpEventHandler {
    @Inject
    public TransactionsHandler(HandlerDependencies service) {
        super(HttpLambdaFunction.TRANSACTIONS, service);
    }
}
