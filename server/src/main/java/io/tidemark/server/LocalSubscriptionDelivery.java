package io.tidemark.server;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.Consumers;
import io.tidemark.api.DeliveryVariables;
import io.tidemark.api.EnvironmentVariables;
import io.tidemark.api.background.Job;
import io.tidemark.api.delivery.HttpSubscriberInvoker;
import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.common.RequestDeadline;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.delivery.SubscriptionService;
import io.tidemark.log.NewRecordsWatcher;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.function.QueueFunctionService;
import io.tidemark.record.UnreadableDataException;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.SubscriptionAndPartition;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers records to the functions of subscriptions and queues. The local server calls each function at an HTTP URL. When a
 * partition changes, this class starts its delivery, as DynamoDB Streams does on AWS. Each delivery has its own thread,
 * so a function that hangs delays no other delivery while there is memory for its records. Thread-safe.
 *
 * <p>If the server uses the data of a deployment on AWS, this class delivers nothing: the Lambda functions of the
 * deployment deliver the records.
 */
final class LocalSubscriptionDelivery implements AutoCloseable {
    /** Limit on subscribed partitions, summed over all subscriptions. Each one needs its own thread. */
    private static final int MAX_PARTITIONS = 1_000;

    private static final Duration SCHEDULE = Duration.ofMinutes(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(LocalSubscriptionDelivery.class);

    private final boolean isActive;
    private final HttpSubscriberInvoker invoker;
    private final SubscriberInvocationConfig access;
    private final ServerEnvironment environment;
    private final ExecutorService threads;
    private final SubscriptionMetrics metrics = new SubscriptionMetrics();

    private volatile Optional<SubscriptionService> subscriptions = Optional.empty();
    private volatile Optional<QueueFunctionService> queues = Optional.empty();
    private volatile Optional<ScheduledFunctionInvoker> schedule = Optional.empty();

    /** @throws StartupException if a variable for subscribers is wrong */
    LocalSubscriptionDelivery(
            String clusterId, StorageBackend location, EnvironmentVariables variables, ServerEnvironment environment)
            throws StartupException {
        this.environment = environment;
        this.invoker = new HttpSubscriberInvoker(clusterId, SubscriberInvoker.CALL_TIMEOUT, environment.clock());
        this.threads = Executors.newCachedThreadPool(environment.threads("tidemark-delivery"));
        this.isActive = location instanceof StorageBackend.Directory || location instanceof StorageBackend.Memory;
        this.access = isActive
                ? new SubscriberInvocationConfig(
                        SubscriberInvocationConfig::refuseUnlessUrl,
                        MAX_PARTITIONS,
                        invoker,
                        this::deliver,
                        this::deliverQueue)
                : rulesOfDeployment(variables, clusterId);
    }

    /** A server that is not told which functions the deployment may call accepts every ARN. */
    private static SubscriberInvocationConfig rulesOfDeployment(EnvironmentVariables variables, String clusterId)
            throws StartupException {
        try {
            return DeliveryVariables.hasSubscriberRules(variables)
                    ? SubscriberInvocationConfig.checkingOnly(DeliveryVariables.read(variables, clusterId))
                    : SubscriberInvocationConfig.NONE;
        } catch (IllegalArgumentException e) {
            throw new StartupException(String.valueOf(e.getMessage()), e);
        }
    }

    SubscriberInvocationConfig access() {
        return access;
    }

    void addMetricsTo(PrometheusRegistry registry) {
        if (isActive) {
            metrics.addTo(registry);
        }
    }

    /**
     * Starts to deliver records.
     *
     * @param wake the job that restarts deliveries, for example after a failure. This class invokes it every
     *     minute, as a schedule does on AWS.
     */
    void start(Consumers consumers, NewRecordsWatcher newRecords, Job wake, InvocationRunner invocations) {
        if (isActive) {
            SubscriptionService all = consumers.subscriptions();
            QueueFunctionService functions = consumers.queueFunctions();
            releaseLeases(all::releaseLeases);
            releaseLeases(functions::releaseLeases);
            queues = Optional.of(functions);
            subscriptions = Optional.of(all);
            newRecords.onSubscribedChange(
                    all.wakingOn(this::run, this::deliver).andThen(functions.wakingOn(this::run, this::deliverQueue)));
            schedule = Optional.of(new ScheduledFunctionInvoker(
                    metrics.measuring(wake), invocations, Optional.of(SCHEDULE), environment));
            run(() -> all.wakeAll(this::deliver));
            run(() -> functions.wakeDueAndMeasureLag(this::deliverQueue));
        }
    }

    /** This server has locked its directory, so each stored lease belongs to a process that has ended. */
    private static void releaseLeases(Runnable release) {
        try {
            release.run();
        } catch (StoreUnavailableException | UnreadableDataException e) {
            LOG.warn(
                    "cannot release the leases of an earlier process, so deliveries wait until"
                            + " they expire, reason={}",
                    e.toString());
        }
    }

    private void deliver(SubscriptionAndPartition partition) {
        run(() -> subscriptions
                .orElseThrow()
                .deliver(partition, metrics.counting(invoker), untilShutdown(), metrics::add));
    }

    private void deliverQueue(QueueName queue) {
        var host = new QueueFunctionService.Host(metrics.counting(invoker), threads, untilShutdown(), metrics::add);
        run(() -> queues.orElseThrow().deliver(queue, host));
    }

    private RequestDeadline untilShutdown() {
        return RequestDeadline.whileWanted(() -> !threads.isShutdown());
    }

    private void run(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException _) {
            LOG.debug("the server is shutting down; the delivery will run after the next start");
        }
    }

    /** Cancels running function invocations, and waits for the delivery threads to end. */
    @Override
    public void close() {
        schedule.ifPresent(ScheduledFunctionInvoker::close);
        threads.shutdown();
        invoker.close();
        try {
            if (!threads.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("shutdown timed out while waiting for deliveries");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
