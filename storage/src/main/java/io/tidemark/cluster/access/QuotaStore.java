package io.tidemark.cluster.access;

import io.tidemark.layout.QuotaItem;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemSize;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.retry.ConflictRetry;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.PolicyViolationException;

/** The quotas of clients in an item store. They are one item, so one read finds all. Thread-safe. */
public final class QuotaStore {
    static final int MAX_BYTES = 256 << 10;

    private static final int MAX_TRIES = 20;

    private final ItemStore items;
    private final RuntimeEnvironment environment;

    /**
     * A change of one entity's quotas.
     *
     * @param entity a name for each type, such as {@code user}. The empty name stands for the default.
     * @param rates the new rates by the name of the quota. An empty one removes that quota.
     */
    public record Alteration(Map<String, String> entity, Map<String, Optional<Long>> rates) {}

    public QuotaStore(ItemStore items, RuntimeEnvironment environment) {
        this.items = items;
        this.environment = environment;
    }

    /** Returns the rates of each entity. */
    public Map<Map<String, String>, Map<String, Long>> load() {
        return read().rates();
    }

    private QuotaItem read() {
        return items.get(QuotaItem.key()).map(QuotaItem::decode).orElse(QuotaItem.NONE);
    }

    /**
     * Stores all alterations or none, and returns the rates of each entity. It can be repeated after a failure.
     *
     * @throws PolicyViolationException if the quotas would be too large
     */
    public Map<Map<String, String>, Map<String, Long>> alter(List<Alteration> alterations) {
        return ConflictRetry.run(environment, MAX_TRIES, () -> tryAlter(alterations))
                .orElseThrow(
                        () -> new ConcurrentModificationException("the quotas are being changed too often; try again"));
    }

    private Optional<Map<Map<String, String>, Map<String, Long>>> tryAlter(List<Alteration> alterations) {
        QuotaItem stored = read();
        Map<Map<String, String>, Map<String, Long>> rates = new LinkedHashMap<>(stored.rates());
        for (Alteration alteration : alterations) {
            Map<String, Long> own = new HashMap<>(rates.getOrDefault(alteration.entity(), Map.of()));
            alteration.rates().forEach((quota, rate) -> own.compute(quota, (_, _) -> rate.orElse(null)));
            rates.compute(alteration.entity(), (_, _) -> own.isEmpty() ? null : own);
        }
        boolean isDone =
                rates.equals(stored.rates()) || put(new QuotaItem(stored.revision() + 1, rates).encode(), stored);
        return isDone ? Optional.of(rates) : Optional.empty();
    }

    private boolean put(Item next, QuotaItem stored) {
        if (ItemSize.bytes(QuotaItem.key(), next) > MAX_BYTES) {
            throw new PolicyViolationException("the quotas would take more than " + (MAX_BYTES >> 10)
                    + " KiB in total. Remove some, or replace individual quotas with a default quota");
        }
        return items.put(QuotaItem.key(), next, List.of(stored.unchangedCondition()))
                instanceof ConditionalWriteResult.Applied;
    }
}
