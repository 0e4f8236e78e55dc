package io.tidemark.functions;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.store.RuntimeEnvironment;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.concurrent.locks.LockSupport;

/** Lambda handler that manages topics, their configs and their subscriptions, and deletes records. */
@Named("admin")
public final class AdminHandler extends HttpEventHandler {
    private final ApplyEvent apply;

    @Inject
    public AdminHandler(HandlerDependencies service) {
        this(service, time -> LockSupport.parkNanos(time.toNanos()));
    }

    AdminHandler(HandlerDependencies service, RuntimeEnvironment.Sleeper sleeper) {
        super(HttpLambdaFunction.ADMIN, service);
        this.apply = new ApplyEvent(api, service, sleeper);
    }

    @Override
    byte[] answerOther(JsonNode event, FunctionInvocation invocation) {
        return event.has("topics") ? apply.answer(event, invocation) : super.answerOther(event, invocation);
    }
}
