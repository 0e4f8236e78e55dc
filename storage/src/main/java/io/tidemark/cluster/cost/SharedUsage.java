package io.tidemark.cluster.cost;

import io.tidemark.layout.ServerUsageItem;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemStore;
import java.time.Clock;
import java.time.Duration;
import java.util.List;

/** The place in the table where one server publishes its usage, and finds that of the others. Thread-safe. */
public final class SharedUsage {
    /** A server publishes once a minute. One that has not done so for this time is taken as dead. */
    private static final Duration MAX_AGE = Duration.ofMinutes(3);

    private static final int PAGE_SIZE = 100;

    private final ItemStore items;
    private final Clock clock;
    private final String incarnationId;

    /** @param incarnationId identifies this server process */
    public SharedUsage(ItemStore items, Clock clock, String incarnationId) {
        this.items = items;
        this.clock = clock;
        this.incarnationId = incarnationId;
    }

    public void publish(String usage) {
        items.put(
                ServerUsageItem.key(incarnationId),
                new ServerUsageItem(incarnationId, clock.instant(), usage).encode(),
                List.of());
    }

    /** Deletes what this server has published. */
    public void withdraw() {
        items.delete(ServerUsageItem.key(incarnationId), List.of());
    }

    /** Returns what the other live servers have published. */
    public List<String> ofOthers() {
        return others().stream()
                .filter(this::isRecent)
                .map(ServerUsageItem::usage)
                .toList();
    }

    /** Deletes the items of dead servers. A server that was only slow publishes again. */
    public void deleteOutdated() {
        others().stream()
                .filter(server -> !isRecent(server))
                .forEach(server -> items.delete(ServerUsageItem.key(server.incarnationId()), List.of()));
    }

    private boolean isRecent(ServerUsageItem server) {
        return Duration.between(server.time(), clock.instant()).abs().compareTo(MAX_AGE) <= 0;
    }

    private List<ServerUsageItem> others() {
        return ItemIterator.stream(items, ServerUsageItem.range(PAGE_SIZE), ServerUsageItem::decode)
                .filter(server -> !server.incarnationId().equals(incarnationId))
                .toList();
    }
}
