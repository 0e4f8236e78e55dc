package io.tidemark.queue;

import io.tidemark.store.ItemStore;
import java.time.Clock;
import java.util.Optional;

/** The clock of this process, corrected once a minute by that of the item store. Thread-safe. */
final class StoreClock {
    private static final long MAX_AGE_MS = 60_000;

    /** DynamoDB tells its time in whole seconds. */
    private static final long RESOLUTION_MS = 1_000;

    private final ItemStore items;
    private final Clock clock;
    private volatile Optional<Comparison> last = Optional.empty();

    private record Comparison(long atMs, long correctionMs) {}

    StoreClock(ItemStore items, Clock clock) {
        this.items = items;
        this.clock = clock;
    }

    long millis() {
        long nowMs = clock.millis();
        Comparison recent = last.filter(known -> known.atMs() <= nowMs && nowMs < known.atMs() + MAX_AGE_MS)
                .orElseGet(this::compare);
        return clock.millis() + recent.correctionMs();
    }

    /** Finds the smallest correction that explains the store's answer. So a right clock stays right, however slow that is. */
    private Comparison compare() {
        long beforeMs = clock.millis();
        long storeMs = items.now(clock).toEpochMilli();
        long afterMs = clock.millis();
        long correctionMs = storeMs > afterMs ? storeMs - afterMs : Math.min(0, storeMs + RESOLUTION_MS - beforeMs);
        Comparison comparison = new Comparison(afterMs, correctionMs);
        last = Optional.of(comparison);
        return comparison;
    }
}
