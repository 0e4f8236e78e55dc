package io.tidemark.server.cost;

import io.tidemark.cluster.cost.CostCause;
import io.tidemark.cluster.cost.ItemsByCause;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts a server's requests to its stores, in all and by cause. Thread-safe. */
public final class CauseMeter {
    private final StoreUsageCounter whole = new StoreUsageCounter();
    private final Map<CostCause, StoreUsageCounter> parts = new ConcurrentHashMap<>();

    public ItemStore metered(ItemStore items) {
        MeteredItemStore metered = new MeteredItemStore(items, whole);
        return new ItemsByCause(cause -> metered.countingIn(part(cause)));
    }

    /** Returns a store that Tidemark uses exactly as it would use {@code objects}. */
    public ObjectStore metered(ObjectStore objects) {
        return whole.meteredKeepingLocality(objects);
    }

    public StoreUsage reading() {
        return whole.reading();
    }

    /** Returns the totals so far. For the bucket, the kind of a request is its cause. */
    RequestsByCause byCause() {
        StoreUsage all = whole.reading();
        StoreUsage.ObjectReads reads = all.objectReads();
        return RequestsByCause.from(cause -> switch (cause) {
            case UPLOADS -> new Requests(0, 0, (double) all.objectWrites().puts(), 0);
            case BUCKET_READS -> new Requests(0, 0, (double) reads.lists(), (double) reads.gets());
            default -> Requests.of(part(cause).reading());
        });
    }

    private StoreUsageCounter part(CostCause cause) {
        return parts.computeIfAbsent(cause, _ -> whole.newPart());
    }
}
