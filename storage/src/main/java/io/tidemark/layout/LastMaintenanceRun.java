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
 * The start time of the last scheduled maintenance run: the item with the partition key {@code N} and the sort key
 * {@code run}. It is only used to report how much time has passed between two runs.
 *
 * <p>A process keeps the time in memory, and stores it only every {@link #STORE_INTERVAL}. So most runs send no request
 * to the store. Thread-safe.
 */
public final class LastMaintenanceRun {
    /**
     * Minimum time between two writes of the start time to the store. A restarted process can overestimate the time
     * since the last maintenance run by up to this duration.
     */
    static final Duration STORE_INTERVAL = Duration.ofMinutes(10);

    private static final ItemKey KEY = new ItemKey("N", "run");
    private static final String BEGUN = "begun";

    private static final Logger LOG = LoggerFactory.getLogger(LastMaintenanceRun.class);

    private final ItemStore items;
    private Optional<Instant> last = Optional.empty();
    private Instant nextStore = Instant.MIN;

    public LastMaintenanceRun(ItemStore items) {
        this.items = items;
    }

    /**
     * Remembers that a maintenance run starts now, and returns the time since the start of the previous run.
     *
     * <p>Returns empty if the start of the previous run is unknown: in the very first run, or if the store fails. A
     * failure of the store does not make the run fail.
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

    static Item encode(Instant start) {
        return new ItemBuilder().set(BEGUN, ItemValue.of(start.toEpochMilli())).build();
    }

    public static Instant decode(Item item) {
        return Instant.ofEpochMilli(ItemFormatVersion.read("last run", item).number(BEGUN));
    }
}
