package io.tidemark.api;

import io.tidemark.api.delivery.DeliverySettings;
import java.util.List;

/** The environment variables for subscriptions on AWS. Functions and the server read them. */
public final class DeliveryVariables {
    private static final String SUBSCRIBER_FUNCTIONS = "TIDEMARK_SUBSCRIBER_FUNCTIONS";
    private static final String MAX_SUBSCRIBED_PARTITIONS = "TIDEMARK_MAX_SUBSCRIBED_PARTITIONS";
    private static final String DELIVER_FUNCTION = "TIDEMARK_DELIVER_FUNCTION";
    private static final int MAX_PARTITIONS = 100_000;

    private DeliveryVariables() {}

    /** @throws IllegalArgumentException if a variable is wrong; the message names it and the allowed values */
    public static DeliverySettings read(EnvironmentVariables variables, String clusterId) {
        return new DeliverySettings(
                variables
                        .text(SUBSCRIBER_FUNCTIONS)
                        .map(functions -> List.of(functions.split(",", -1)))
                        .orElse(List.of()),
                variables.number(MAX_SUBSCRIBED_PARTITIONS, 1, MAX_PARTITIONS, DeliverySettings.DEFAULT_MAX_PARTITIONS),
                variables.text(DELIVER_FUNCTION).orElse(""),
                clusterId);
    }

    /** Returns whether one of the two variables that limit subscriptions has a value. */
    public static boolean hasSubscriberRules(EnvironmentVariables variables) {
        return variables.text(SUBSCRIBER_FUNCTIONS).isPresent()
                || variables.text(MAX_SUBSCRIBED_PARTITIONS).isPresent();
    }
}
