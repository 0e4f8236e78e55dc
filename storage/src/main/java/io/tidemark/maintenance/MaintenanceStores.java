package io.tidemark.maintenance;

import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import java.util.function.BooleanSupplier;

/** The stores for one part of a maintenance run. */
record MaintenanceStores(ObjectStore objects, ItemStore items) {

    /** Returns stores whose items, also the small objects, are {@linkplain PacedItemStore paced} unless they are local. */
    static MaintenanceStores paced(
            ObjectStore objects,
            ItemStore items,
            RuntimeEnvironment environment,
            PacedItemStore.Budget budget,
            BooleanSupplier isOver) {
        ItemStore paced = objects.isLocal() ? items : new PacedItemStore(items, environment, budget, isOver);
        return new MaintenanceStores(SizeRoutingObjectStore.through(objects, paced, environment.executor()), paced);
    }
}
