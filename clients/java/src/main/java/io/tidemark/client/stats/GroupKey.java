package io.tidemark.client.stats;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The time and the names of a group. Keys are ordered by time, and then by each name. */
final class GroupKey implements Comparable<GroupKey> {
    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,100}(\\.\\d{1,100})?");
    private static final Comparator<@Nullable Long> TIMES = Comparator.nullsLast(Long::compare);
    private static final Comparator<@Nullable BigDecimal> NUMBERS = Comparator.nullsLast(BigDecimal::compareTo);
    private static final Comparator<@Nullable String> STRINGS = Comparator.nullsLast(String::compareTo);

    final @Nullable Long timeMs;
    final @Nullable String[] names;

    /** For each name, the number that it spells. */
    private final @Nullable BigDecimal[] numbers;

    GroupKey(@Nullable Long timeMs, @Nullable String[] names) {
        this.timeMs = timeMs;
        this.names = names;
        this.numbers = new BigDecimal[names.length];
        for (int i = 0; i < names.length; i++) {
            numbers[i] = numberIn(names[i]);
        }
    }

    private static @Nullable BigDecimal numberIn(@Nullable String name) {
        boolean mayBeNumber = name != null && !name.isEmpty() && name.charAt(0) <= '9';
        return mayBeNumber && NUMBER.matcher(name).matches() ? new BigDecimal(name) : null;
    }

    /** Sorts numbers by value, followed by other strings, and by the missing value last. */
    @Override
    public int compareTo(GroupKey other) {
        int order = TIMES.compare(timeMs, other.timeMs);
        for (int i = 0; order == 0 && i < names.length; i++) {
            order = NUMBERS.compare(numbers[i], other.numbers[i]);
            if (order == 0) {
                order = STRINGS.compare(names[i], other.names[i]);
            }
        }
        return order;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GroupKey key && Objects.equals(timeMs, key.timeMs) && Arrays.equals(names, key.names);
    }

    @Override
    public int hashCode() {
        return 31 * Objects.hashCode(timeMs) + Arrays.hashCode(names);
    }
}
