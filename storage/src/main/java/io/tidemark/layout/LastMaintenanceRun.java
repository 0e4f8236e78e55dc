package io.tidemark.layout;

import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Start time of the last scheduled maintenance run. The report of maintenance shows the time between runs. Thread-safe.
 *
 * <p>The time is kept in memory and stored at most once per {@link #STORE_INTERVAL}. The item has the partition key
 * {@code N} and the sort key {@code run}.
 */
public final class LastMaintenanceRun {
    /** Minimum interval between writes to the store. The stored start time can be stale by this much. */
    static final Duration STORE_INTERVAL = Duration.ofMinutes(10);

    private static final ItemKey KEY = new ItemKey("N", "run");
    private static final String BEGUN = "begun";

    /** Tells the {@code restore} of release 0.11.0 that this run obeys a {@link MaintenancePause}. */
    private static final String OBEYS_PAUSE = "pauses";

    private static final Logger LOG = LoggerFactory.getLogger(LastMaintenanceRun.class);

    private final ItemStore items;
    private Optional<Instant> last = Optional.empty();
    private Instant nextStore = Instant.MIN;

    public LastMaintenanceRun(ItemStore items) {
        this.items = items;
    }

    /**
     * Records that maintenance starts now, and returns the time since its previous start, if known. Store failures are
     * only logged.
     */
    public synchronized Optional<Duration> replace(Instant now) {
        Optional<Instant> previous = last;
        last = Optional.of(now);
        if (!now.isBefore(nextStore)) {
            try {
                if (previous.isEmpty()) {
                    previous = items.get(KEY).map(LastMaintenanceRun::decode);
                }
                items.put(KEY, encode(now), List.of());
                nextStore = now.plus(STORE_INTERVAL);
            } catch (RuntimeException e) {
                LOG.warn("cannot read or store the time of the last maintenance run", e);
            }
        }
        return previous.map(time -> Duration.between(time, now));
    }

    public static ItemKey key() {
        return KEY;
    }

    public static Item encode(Instant start) {
        return new ItemBuilder()
                .set(BEGUN, ItemValue.of(start.toEpochMilli()))
                .set(OBEYS_PAUSE, ItemValue.of(1))
                .build();
    }

    public static Instant decode(Item item) {
        return Instant.ofEpochMilli(ItemFormatVersion.read("last run", item).number(BEGUN));
    }
}
