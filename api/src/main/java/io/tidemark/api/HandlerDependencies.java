package io.tidemark.api;

import io.tidemark.LogStores;
import io.tidemark.RecordPlugins;
import io.tidemark.TidemarkServices;
import io.tidemark.TidemarkSettings;
import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.api.invocation.InvocationObserver;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.schemas.record.RecordSchemas;
import io.tidemark.schemas.registry.SchemaRegistry;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The objects and settings from which a host builds its handlers. {@link ApiFactory} gives each route class the ones
 * that it uses.
 *
 * @param clusterId the id of the cluster in URLs: 1 to 64 letters, digits, '-' or '_'
 * @param clock gives the current time, which becomes the timestamp of records without a timestamp
 * @param maintenanceMargin maintenance starts no new work if less than this time is left until Lambda's timeout.
 *     If this margin is more than half of the invocation's time, that half is used as the margin.
 * @param delivery which subscriber functions are allowed, and how to invoke them
 * @param readWidth how many splits of one read a caller should send to the functions at once
 */
public record HandlerDependencies(
        TidemarkServices services,
        SchemaRegistry schemas,
        String clusterId,
        Clock clock,
        InvocationRunner invocations,
        Duration maintenanceMargin,
        SubscriberInvocationConfig delivery,
        ReadWidth readWidth) {
    public static final Pattern CLUSTER_ID_PATTERN = Pattern.compile("[A-Za-z0-9_-]{1,64}");
    public static final String CLUSTER_ID_RULE = "1 to 64 letters, digits, '-' or '_'";

    /** What records grow by when they are encoded with a schema. Defaults can make one far larger than its JSON. */
    static final MemoryBudget ENCODED_RECORDS = new MemoryBudget("encoded_records", HeapShare.ENCODED_RECORDS.bytes());

    private static final Duration DEFAULT_COMMIT_MARGIN = Duration.ofSeconds(6);
    private static final Duration DEFAULT_MAINTENANCE_MARGIN = Duration.ofSeconds(15);

    public HandlerDependencies {
        if (!CLUSTER_ID_PATTERN.matcher(clusterId).matches()) {
            throw new IllegalArgumentException(
                    "The cluster id is \"" + clusterId + "\", but must consist of " + CLUSTER_ID_RULE + ".");
        }
    }

    /** Creates dependencies with default time limits, and without metrics or subscription delivery. */
    public HandlerDependencies(TidemarkServices services, SchemaRegistry schemas, String clusterId, Clock clock) {
        this(
                services,
                schemas,
                clusterId,
                clock,
                new InvocationRunner(clock, DEFAULT_COMMIT_MARGIN, InvocationObserver.NONE),
                DEFAULT_MAINTENANCE_MARGIN,
                SubscriberInvocationConfig.NONE,
                () -> ReadWidth.OF_A_NEW_ACCOUNT);
    }

    /** Builds the schema registry and the services of a process on its stores. */
    public static HandlerDependencies connect(LogStores stores, TidemarkSettings settings, String clusterId) {
        Clock clock = stores.environment().clock();
        SchemaRegistry schemas = new SchemaRegistry(stores.registry());
        RecordPlugins plugins = RecordSchemas.plugins(schemas, new DeliveryFilters(schemas.lookup()), clock);
        return new HandlerDependencies(new TidemarkServices(stores, settings, plugins), schemas, clusterId, clock);
    }

    public HandlerDependencies withInvocations(InvocationRunner runner, Duration newMaintenanceMargin) {
        return new HandlerDependencies(
                services, schemas, clusterId, clock, runner, newMaintenanceMargin, delivery, readWidth);
    }

    /** Returns a copy of these dependencies that uses {@code access} to invoke subscribed functions. */
    public HandlerDependencies with(SubscriberInvocationConfig access) {
        return new HandlerDependencies(
                services, schemas, clusterId, clock, invocations, maintenanceMargin, access, readWidth);
    }

    public HandlerDependencies withReadWidth(ReadWidth width) {
        return new HandlerDependencies(
                services, schemas, clusterId, clock, invocations, maintenanceMargin, delivery, width);
    }

    /** Returns the pools that limit the memory of the log and of the routes. */
    public List<MemoryBudget> memoryPools() {
        return Stream.concat(services.memoryPools().stream(), Stream.of(ENCODED_RECORDS))
                .toList();
    }
}
