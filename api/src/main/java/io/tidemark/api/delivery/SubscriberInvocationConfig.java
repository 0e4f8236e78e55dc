package io.tidemark.api.delivery;

import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.queue.QueueName;
import io.tidemark.topic.SubscriptionAndPartition;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Says which subscriber functions are allowed, and how to invoke them. A subscriber function is a user's function that
 * receives the records of a topic.
 *
 * @param refusal validates a function's ARN or URL, and returns an error message if the function is not allowed
 * @param maxPartitions limit on the total number of subscribed partitions. For example, two subscriptions to a topic
 *     with 3 partitions count as 6.
 * @param start starts sending the records of one partition to a subscriber function, and does not wait for the result
 * @param startQueue does the same for the function of a queue
 */
public record SubscriberInvocationConfig(
        Function<String, Optional<String>> refusal,
        int maxPartitions,
        SubscriberInvoker invoker,
        Consumer<SubscriptionAndPartition> start,
        Consumer<QueueName> startQueue) {
    /**
     * Config for a process that invokes no subscriber functions. It accepts subscriptions for any ARN, but never
     * delivers records to them.
     */
    public static final SubscriberInvocationConfig NONE = new SubscriberInvocationConfig(
            function -> function.startsWith("arn:")
                    ? Optional.empty()
                    : Optional.of("The function must be the ARN of a Lambda function of the deployment."),
            DeliverySettings.DEFAULT_MAX_PARTITIONS,
            (_, _) -> new Response.Unavailable("this process cannot call functions", false),
            _ -> {},
            _ -> {});

    /** Returns the config for a process that checks new subscriptions by the rules of a deployment, and calls nothing. */
    public static SubscriberInvocationConfig checkingOnly(DeliverySettings settings) {
        return new SubscriberInvocationConfig(
                onlyListed(settings.allowed()),
                settings.maxPartitions(),
                NONE.invoker(),
                NONE.start(),
                NONE.startQueue());
    }

    /** Returns an error message if {@code function} is not an HTTP URL; empty if it is one. */
    public static Optional<String> refuseUnlessUrl(String function) {
        return FunctionUrl.parse(function).isPresent()
                ? Optional.empty()
                : Optional.of("On this server, the function must be a URL that accepts POST requests, such as"
                        + " http://127.0.0.1:9000/2015-03-31/functions/function/invocations. It must begin with http://"
                        + " or https://, and have a valid host and port.");
    }

    /**
     * Returns a check for function ARNs. The check returns an error message if the function is not in {@code allowed}.
     *
     * @param allowed ARNs without a version or an alias; all versions and aliases of these functions pass the check
     */
    public static Function<String, Optional<String>> onlyListed(List<String> allowed) {
        return function -> allowed.stream().anyMatch(arn -> function.equals(arn) || function.startsWith(arn + ":"))
                ? Optional.empty()
                : Optional.of(
                        allowed.isEmpty()
                                ? "This deployment is not allowed to call any function."
                                        + " An operator can list them in the Terraform variable subscriber_functions."
                                : "This deployment may not call this function. It may call "
                                        + String.join(", ", allowed)
                                        + ". An operator can add it to the Terraform variable subscriber_functions.");
    }
}
