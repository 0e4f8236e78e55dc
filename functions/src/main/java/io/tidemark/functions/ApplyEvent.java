package io.tidemark.functions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.apply.ApplyPlan;
import io.tidemark.api.apply.ClusterApi;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.GatewayEvent;
import io.tidemark.api.http.HttpApi;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.concurrent.CpuLimit;
import io.tidemark.concurrent.DaemonThreadFactory;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/** The event in which Terraform sends its declaration of topics. Terraform takes each result for success, so an error throws. */
record ApplyEvent(HttpApi api, HandlerDependencies service, RuntimeEnvironment.Sleeper sleeper) {
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Executor THREADS = Executors.newCachedThreadPool(new DaemonThreadFactory("apply"));

    /** Tries until the deadline, because the store denies access until a new policy has taken effect. */
    byte[] answer(JsonNode declaration, FunctionInvocation call) {
        call.setSubject(new FunctionInvocation.Subject("apply", Optional.empty(), Optional.empty()));
        ObjectNode result = StrictJsonMapper.object();
        ArrayNode changes = result.putArray("changes");
        ClusterApi cluster = (method, path, body) -> send(method, path, body, call);
        while (true) {
            try {
                ApplyPlan plan =
                        ApplyPlan.of(declaration, cluster, service.delivery().refusal(), service.clock(), THREADS);
                plan.run(changes::add);
                // The search comes last, so that it takes no time from the changes.
                plan.leftovers(THREADS).forEach(result.putArray("leftovers")::add);
                return StrictJsonMapper.bytes(result);
            } catch (HttpErrorException e) {
                boolean isTemporary = e.problem().status() == 503;
                if (isTemporary) {
                    sleeper.sleep(call.capToTimeLeft(PAUSE));
                }
                if (!isTemporary || call.capToTimeLeft(PAUSE).compareTo(PAUSE) < 0) {
                    call.addError("HTTP_" + e.problem().status());
                    throw new IllegalStateException(e.getMessage() + " Changes made before the error: " + changes.size()
                            + ". " + advice(isTemporary, !changes.isEmpty()));
                }
            }
        }
    }

    private static String advice(boolean isTemporary, boolean hasProgress) {
        if (!isTemporary) {
            return "Fix the cause, and apply again.";
        }
        return hasProgress
                ? "The next apply resumes from there."
                : "The next apply starts from the beginning. If the store is healthy and the"
                        + " function keeps running out of time, run tidemark apply.";
    }

    private JsonNode send(String method, String path, JsonNode body, FunctionInvocation call) {
        if (call.isLate()) {
            throw new HttpErrorException(HttpError.unavailable("The admin function ran out of time."));
        }
        String[] target = ("/v3/clusters/" + service.clusterId() + path).split("\\?", 2);
        GatewayEvent request = new GatewayEvent(
                Optional.of(call.context().requestId()),
                method,
                Optional.empty(),
                target[0],
                target.length > 1 ? target[1] : "",
                Map.of("content-type", "application/json"),
                body.toString(),
                false);
        // Its metrics are dropped: status 404 for a new topic is no error of the function.
        FunctionInvocation part =
                new FunctionInvocation(call.function(), call.context(), false, call.deadline(), service.clock());
        ApiReply reply = CpuLimit.UNSHARED.call(
                () -> api.answer(request.head(HttpLambdaFunction.ADMIN), request::content, part));
        JsonNode answer = reply.body().isEmpty()
                ? MissingNode.getInstance()
                : StrictJsonMapper.read(reply.body().utf8());
        if (reply.status() >= 400) {
            throw new HttpErrorException(
                    new HttpError(reply.status(), answer.path("message").asText()));
        }
        return answer;
    }
}
