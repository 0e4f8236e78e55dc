package io.tidemark.client.stats;

import java.util.function.Function;

/** Bounds the memory of a merge. All limits follow from the number of groups that the user allows. */
public final class StatsLimits {
    private static final long ENTRIES_PER_GROUP = 10;
    private static final long CHARS_PER_GROUP = 1_000;

    private final long maxGroups;
    private final boolean hasPercentiles;
    private final Function<Excess, RuntimeException> failure;
    private long groups;
    private long entries;
    private long chars;

    /**
     * @param isOfEntries whether the tallies and distinct values have exceeded their limit
     * @param hasPercentiles whether the query has numbers that rounding would make fewer
     */
    public record Excess(String limit, boolean isOfEntries, boolean hasPercentiles) {
        /** Takes the names that the caller has for these options. */
        public String message(String maxGroups, String digits) {
            if (isOfEntries) {
                String start = hasPercentiles ? "Round percentiles with " + digits + " 3, ask" : "Ask";
                return "There are more than " + limit + ". " + start + " for fewer groups or fewer records, or raise "
                        + maxGroups + ". For many more, query the topic's Iceberg table.";
            }
            return "There are more than " + limit
                    + ". Ask for larger time buckets, fewer fields or fewer records, or raise " + maxGroups + ".";
        }
    }

    StatsLimits(int maxGroups, RowLayout layout, Function<Excess, RuntimeException> failure) {
        this.maxGroups = maxGroups;
        this.hasPercentiles = layout.results().stream().anyMatch(result -> result.kind() == Kind.TALLY);
        this.failure = failure;
    }

    void addGroup() {
        groups++;
    }

    void addEntry(String value) {
        entries++;
        chars += value.length();
    }

    /** @param more negative if a shorter value has replaced a longer one */
    void addChars(long more) {
        chars += more;
    }

    void check() {
        if (groups > maxGroups) {
            throw failure.apply(new Excess(maxGroups + " groups", false, hasPercentiles));
        }
        if (entries > ENTRIES_PER_GROUP * maxGroups) {
            throw failure.apply(new Excess(
                    ENTRIES_PER_GROUP * maxGroups + " different values in the percentiles and distinct counts",
                    true,
                    hasPercentiles));
        }
        if (chars > CHARS_PER_GROUP * maxGroups) {
            throw failure.apply(new Excess(
                    CHARS_PER_GROUP * maxGroups + " characters in the names and values of the groups",
                    false,
                    hasPercentiles));
        }
    }
}
