package io.tidemark.functions;

import io.quarkus.runtime.StartupEvent;
import io.tidemark.LogStores;
import io.tidemark.TidemarkSettings;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.LayoutCheck;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.ReadWidth;
import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.functions.delivery.LambdaSubscriberInvoker;
import io.tidemark.functions.invocation.InvocationLogger;
import io.tidemark.functions.invocation.JsonLogFormatter;
import io.tidemark.maintenance.MaintenanceHelpers;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.NativeCipher;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.StoreUsageCounter;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.logging.LogManager;
import org.crac.Core;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the {@link HandlerDependencies} that all handlers use, with the settings from the environment variables. */
@Singleton
final class HandlerDependencyFactory {
    private static final Logger LOG = LoggerFactory.getLogger(HandlerDependencyFactory.class);

    private final JsonLogFormatter log = new JsonLogFormatter();
    private Runnable closeStores = () -> {};

    /** Keeps the SnapStart hooks from being garbage collected. Registering them stores only a weak reference. */
    private Optional<SnapStartHooks> snapStartHooks = Optional.empty();

    /**
     * Registers the SnapStart hooks at startup.
     *
     * @param service unused, but do not remove it. It forces Quarkus to create the {@link HandlerDependencies} now. So
     *     an invalid setting fails at startup, not at the first request.
     * @param helpers unused, for the same reason
     */
    void start(@Observes StartupEvent event, HandlerDependencies service, MaintenanceHelpers helpers) {
        snapStartHooks.ifPresent(Core.getGlobalContext()::register);
    }

    @Produces
    @Singleton
    MaintenanceHelpers helpers() {
        return LambdaHelpers.of(System.getenv());
    }

    @Produces
    @Singleton
    HandlerDependencies service() {
        Arrays.stream(LogManager.getLogManager().getLogger("").getHandlers()).forEach(log::useIn);
        try {
            return service(System.getenv());
        } catch (RuntimeException e) {
            // Quarkus logs the reason too, but deep inside a stack trace, where it is hard to find.
            LOG.error("the function cannot start, reason={}", e.getMessage());
            throw e;
        }
    }

    /**
     * Opens the stores and creates the dependencies of the handlers.
     *
     * @throws IllegalArgumentException if a variable is missing or wrong; the message names the variable
     */
    HandlerDependencies service(Map<String, String> variables) {
        FunctionSettings settings = FunctionSettings.of(variables);
        RuntimeEnvironment environment = ProductionRuntimeEnvironment.create();
        return switch (settings.stores()) {
            case FunctionSettings.StoreLocation.AwsLocation aws -> {
                if (aws.usesNativeCipher()) {
                    NativeCipher.install();
                }
                AwsStores opened = AwsStores.open(aws.settings(), environment.random());
                closeStores = opened::close;
                yield service(opened.objects(), opened.items(), environment, settings);
            }
            case FunctionSettings.StoreLocation.Embedded embedded -> {
                EmbeddedStore opened = EmbeddedStore.open(embedded.directory());
                closeStores = opened::close;
                yield service(opened.objects(), opened.items(), environment, settings);
            }
        };
    }

    private HandlerDependencies service(
            ObjectStore objects, ItemStore items, RuntimeEnvironment environment, FunctionSettings settings) {
        LayoutCheck.refuseNewerLayout(items);
        List<Runnable> priming = new ArrayList<>(priming(objects, items, environment, settings));
        ReadWidth width = settings::maxParallelReads;
        if (settings.readsFollowQuota()
                && settings.stores() instanceof FunctionSettings.StoreLocation.AwsLocation aws) {
            QuotaReadWidth quota = new QuotaReadWidth(aws.settings(), settings.maxParallelReads(), environment.clock());
            // It comes first, because each new class can undo compiled code.
            priming.add(0, quota::askLambda);
            width = quota;
        }
        HandlerDependencies service = connect(
                        objects, items, environment, settings, settings.clusterId(), System.out::println)
                .with(delivery(settings))
                .withReadWidth(width);
        service.services()
                .log()
                .topics()
                .limitSubscribedPartitions(service.delivery().maxPartitions());
        snapStartHooks = Optional.of(
                new SnapStartHooks(service.services().log().transactions(), service.invocations(), priming));
        return service;
    }

    private HandlerDependencies connect(
            ObjectStore objects,
            ItemStore items,
            RuntimeEnvironment environment,
            FunctionSettings settings,
            String clusterId,
            Consumer<String> metricLines) {
        StoreUsageCounter meter = new StoreUsageCounter();
        InvocationLogger observer =
                new InvocationLogger(environment.clock(), log, meter, settings.metrics(), metricLines);
        HandlerDependencies service = HandlerDependencies.connect(
                        LogStores.of(meter.metered(objects), meter.metered(items), environment),
                        TidemarkSettings.DEFAULT.withMaintenance(settings.maintenance()),
                        clusterId)
                .withInvocations(
                        new InvocationRunner(environment.clock(), settings.commitMargin(), observer),
                        settings.maintenanceMargin());
        service.services().consumers().queues().onEvents(observer);
        return service;
    }

    private List<Runnable> priming(
            ObjectStore objects, ItemStore items, RuntimeEnvironment environment, FunctionSettings settings) {
        SnapStartWarmup warmup = new SnapStartWarmup(
                environment,
                Instant.ofEpochMilli(ManagementFactory.getRuntimeMXBean().getStartTime()),
                settings.stores() instanceof FunctionSettings.StoreLocation.AwsLocation aws
                        ? Optional.of(aws.settings())
                        : Optional.empty(),
                Optional.ofNullable(Integer.getInteger("tidemark.warmup.rounds")),
                (otherObjects, otherItems, otherEnvironment) -> connect(
                        otherObjects, otherItems, otherEnvironment, settings, SnapStartWarmup.CLUSTER, _ -> {}));
        return warmup.steps(settings.handler(), objects, items);
    }

    private static SubscriberInvocationConfig delivery(FunctionSettings settings) {
        return settings.stores() instanceof FunctionSettings.StoreLocation.AwsLocation
                ? LambdaSubscriberInvoker.access(
                        settings.delivery(), FunctionSettings.DELIVERY_HANDLERS.contains(settings.handler()))
                : SubscriberInvocationConfig.NONE;
    }

    @PreDestroy
    void close() {
        closeStores.run();
    }
}
