package io.tidemark.client;

import io.tidemark.client.stats.MergedGroup;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The result of {@link Topic#stats}.
 *
 * @param groups sorted by time and group key. A query without {@code by} and {@code groupBy} always has exactly one
 *     group.
 * @param uncompared how many records have a value that could not be aggregated or compared
 * @param heldBack for each partition, how many offsets are left out because a transaction is open
 */
public record Stats(List<Group> groups, long uncompared, Map<Integer, Long> heldBack) {
    /** Returns the groups with the largest numbers, the largest first. Equal ones keep their order. */
    public List<Group> top(int count, Function<Group, Optional<BigDecimal>> number) {
        return MergedGroup.top(groups, count, number);
    }
}
