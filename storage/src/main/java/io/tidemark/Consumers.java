package io.tidemark;

import io.tidemark.admin.GroupStore;
import io.tidemark.delivery.SubscriptionService;
import io.tidemark.queue.QueueService;
import io.tidemark.queue.function.QueueFunctionService;

/** The services that deliver records to functions and workers. All of them are thread-safe. */
public record Consumers(
        SubscriptionService subscriptions,
        GroupStore groups,
        QueueService queues,
        QueueFunctionService queueFunctions) {}
