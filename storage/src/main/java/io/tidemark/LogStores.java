package io.tidemark;

import io.tidemark.ops.migration.LayoutRaisingItemStore;
import io.tidemark.partition.InMemoryTimeIndex;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.registry.RegistryStore;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.retry.RetryingItemStore;
import io.tidemark.store.retry.RetryingObjectReads;
import java.util.Optional;

/**
 * The two stores of a process, with the decorators that the services need.
 *
 * <p>Appends, maintenance and heartbeats adapt to throttling, so they use {@code items} and {@code objects}. All other
 * work uses the retrying views.
 */
public final class LogStores {
    final ItemStore items;
    final ItemStore retryingItems;
    final ObjectStore objects;
    final ObjectStore retryingObjects;
    final Optional<InMemoryTimeIndex> timeIndex;
    private final RuntimeEnvironment environment;
    private final RegistryStore registry;

    private LogStores(
            ObjectStore bucket,
            ItemStore table,
            Optional<InMemoryTimeIndex> timeIndex,
            RuntimeEnvironment environment) {
        this.items = LayoutRaisingItemStore.of(table);
        this.retryingItems = new RetryingItemStore(items, environment);
        this.objects = SizeRoutingObjectStore.of(bucket, items, environment.executor());
        this.retryingObjects = new RetryingObjectReads(objects, environment);
        this.timeIndex = timeIndex;
        this.environment = environment;
        this.registry = new RegistryStore(retryingItems, environment);
    }

    /** Returns stores that other processes may use at the same time. */
    public static LogStores of(ObjectStore bucket, ItemStore table, RuntimeEnvironment environment) {
        return new LogStores(bucket, table, Optional.empty(), environment);
    }

    /** Returns stores that only this process uses. All items pass through the in-memory time index. */
    public static LogStores withTimeIndex(ObjectStore bucket, InMemoryTimeIndex index, RuntimeEnvironment environment) {
        return new LogStores(bucket, index, Optional.of(index), environment);
    }

    public RuntimeEnvironment environment() {
        return environment;
    }

    /** Returns the items of the schema registry, on which a host builds its {@link RecordPlugins}. */
    public RegistryStore registry() {
        return registry;
    }
}
