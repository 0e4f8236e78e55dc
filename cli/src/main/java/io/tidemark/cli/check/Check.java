package io.tidemark.cli.check;

import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.cli.client.ApiOutage;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import java.util.List;
import java.util.Optional;

/**
 * One line of {@code tidemark check}.
 *
 * @param function the function that does the work on Lambda
 * @param needs the names of the checks that must have passed before
 * @param calls throws a {@link CommandFailure} if an answer is wrong
 * @param store what the function probably cannot use if it reports a failure of its own
 * @param advice the likely cause of a wrong answer, and the cure
 */
record Check(
        String name, HttpLambdaFunction function, List<String> needs, Runnable calls, String store, String advice) {
    private static final String DID_NOT_RUN =
            "did not run, or crashed. After a deployment, wait until its SnapStart snapshot is ready."
                    + " A new AWS account allows only ten concurrent executions.";
    private static final String TOO_SLOW = "was too slow: the gateway timed out, but the request may have taken effect."
            + " In that case, increase its memory_mb.";

    /** Returns whether the caller lacks a right. A firewall, an expired token and a missing route also give 403. */
    static boolean isDenied(CommandFailure failure) {
        return failure instanceof ApiRefusal refusal
                && refusal.status() == 403
                && (!refusal.isFromGateway() || says(refusal, "403: Forbidden") || says(refusal, "not authorized"));
    }

    /** Returns whether the gateway has answered 403 on a route that it has. It does not say reliably why. */
    static boolean isForbiddenByGateway(CommandFailure failure) {
        return failure instanceof ApiRefusal refusal
                && refusal.status() == 403
                && refusal.isFromGateway()
                && !isMissingRoute(refusal);
    }

    /** Returns the last answer, if that is why a call has failed. */
    static Optional<ApiRefusal> answerIn(CommandFailure failure) {
        Throwable cause = failure instanceof ApiOutage ? failure.getCause() : failure;
        return cause instanceof ApiRefusal refusal ? Optional.of(refusal) : Optional.empty();
    }

    private static boolean says(ApiRefusal refusal, String text) {
        return String.valueOf(refusal.getMessage()).contains(text);
    }

    static boolean isMissingRoute(ApiRefusal refusal) {
        return refusal.status() == 404 || says(refusal, "Missing Authentication Token");
    }

    /** Returns the likely cause of a failure, and its cure. */
    String explain(CommandFailure failure) {
        Optional<ApiRefusal> answer = answerIn(failure);
        if (answer.isEmpty() && failure instanceof ApiOutage) {
            return "Check your network. A proxy can also drop long-running or large requests.";
        }
        if (answer.filter(refusal -> refusal.status() == 401).isPresent()) {
            return "Check your credentials.";
        }
        if (answer.filter(refusal -> refusal.is("POLICY_VIOLATION")).isPresent()) {
            return "Tidemark itself rejected this request. Fix the cause that it reports, and run the check again.";
        }
        if (answer.filter(ApiRefusal::isFromGateway).isPresent()) {
            return explainGateway(answer.get()).orElse(advice);
        }
        return failure instanceof Probes.StoreFailure
                        || answer.filter(refusal -> refusal.status() >= 500).isPresent()
                ? "The function " + function.handlerName() + ", or the server, probably cannot access " + store
                        + ". Check its IAM role, and the policies of " + store + " and its KMS key. " + readTheLog()
                : advice;
    }

    private Optional<String> explainGateway(ApiRefusal refusal) {
        if (isMissingRoute(refusal)) {
            return Optional.of("The gateway is missing a route for the function " + function.handlerName()
                    + ". Apply the Terraform module with its complete routes.json, and with functions from"
                    + " the same release.");
        }
        return switch (refusal.status()) {
            case 403 -> Optional.of("The gateway rejected your credentials, or a firewall blocked the request.");
            case 429 ->
                Optional.of("The gateway is throttling this route. Increase the module's throttle or route_throttles.");
            case 500, 502 -> Optional.of(aboutFunction(DID_NOT_RUN));
            case 503 -> Optional.of(aboutFunction(DID_NOT_RUN + " Or it " + TOO_SLOW));
            case 504 -> Optional.of(aboutFunction(TOO_SLOW));
            default -> Optional.empty();
        };
    }

    private String aboutFunction(String cause) {
        return "The function " + function.handlerName() + " " + cause + " " + readTheLog();
    }

    private String readTheLog() {
        return readTheLog(function.handlerName());
    }

    static String readTheLog(String function) {
        return "To see the reason, run this command with the module's name in place of NAME: aws logs"
                + " tail /aws/lambda/NAME-" + function;
    }
}
