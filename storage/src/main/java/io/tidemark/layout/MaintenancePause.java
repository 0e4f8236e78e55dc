package io.tidemark.layout;

import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * Says until when maintenance only ends transactions, so that the bucket keeps what a restored table needs. The item has the
 * partition key {@code N} and the sort key {@code pause}.
 *
 * @param tableName the pause counts only in this table. A restore copies the item into a table with another name.
 */
public record MaintenancePause(String tableName, Instant until) {
    public static final ItemKey KEY = new ItemKey("N", "pause");

    /** A pause that somebody forgets must not keep deleted records for ever. */
    public static final Duration LENGTH = Duration.ofDays(3);

    private static final String TABLE = "table";
    private static final String UNTIL = "until";

    /** Begins or renews the pause of a table, and returns its end. */
    public static Instant begin(ItemStore items, Clock clock) {
        Instant until = items.now(clock).plus(LENGTH).truncatedTo(ChronoUnit.SECONDS);
        items.put(KEY, new MaintenancePause(items.tableName().orElseThrow(), until).encode(), List.of());
        return until;
    }

    public static void end(ItemStore items) {
        items.delete(KEY, List.of());
    }

    /** Returns the end of the pause, if the table is paused now. A store without a name has no pause, and gets no request. */
    public static Optional<Instant> until(ItemStore items, Clock clock) {
        return items.tableName()
                .flatMap(name ->
                        items.get(KEY).map(MaintenancePause::decode).filter(pause -> pause.tableName.equals(name)))
                .map(MaintenancePause::until)
                .filter(until -> items.now(clock).isBefore(until));
    }

    Item encode() {
        return new ItemBuilder()
                .set(TABLE, ItemValue.of(tableName))
                .set(UNTIL, ItemValue.of(until.toEpochMilli()))
                .build();
    }

    static MaintenancePause decode(Item item) {
        AttributeReader read = ItemFormatVersion.read("maintenance pause", item);
        return new MaintenancePause(read.text(TABLE), Instant.ofEpochMilli(read.number(UNTIL)));
    }
}
