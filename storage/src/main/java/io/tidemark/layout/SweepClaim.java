package io.tidemark.layout;

import io.tidemark.store.AttributePath;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Says until when one run is sweeping, so that overlapping runs do not read the same references. It only saves requests.
 * The item has the partition key {@code N} and the sort key {@code sweeping}.
 */
public record SweepClaim(Instant until) {

    /** As long as a run of maintenance can take. */
    public static final Duration TIME = Duration.ofMinutes(15);

    private static final ItemKey KEY = new ItemKey("N", "sweeping");
    private static final AttributePath UNTIL = AttributePath.of("until");

    /** Returns a new claim, unless another run has one. A claim from a wrong clock, or a damaged one, does not count. */
    public static Optional<SweepClaim> take(ItemStore items, Instant now) {
        Optional<ItemValue> other = items.get(KEY).flatMap(item -> item.attribute(UNTIL.attribute()));
        SweepClaim claim = new SweepClaim(now.plus(TIME));
        if (other.orElse(null) instanceof ItemValue.Number end
                && end.value() > now.toEpochMilli()
                && end.value() < claim.until.plus(TIME).toEpochMilli()) {
            return Optional.empty();
        }
        ItemCondition asRead = other.map(end -> ItemCondition.equal(UNTIL, end)).orElse(ItemCondition.absent(UNTIL));
        ConditionalWriteResult<Item> result = items.put(KEY, claim.encode(), List.of(asRead));
        return result instanceof ConditionalWriteResult.Applied ? Optional.of(claim) : Optional.empty();
    }

    public void release(ItemStore items) {
        items.put(
                KEY,
                new SweepClaim(Instant.EPOCH).encode(),
                List.of(ItemCondition.equal(UNTIL, ItemValue.of(until.toEpochMilli()))));
    }

    Item encode() {
        return new ItemBuilder().set(UNTIL, ItemValue.of(until.toEpochMilli())).build();
    }
}
