package io.tidemark.client.stats;

import java.util.function.Function;

/** Bounds the memory of a merge. All limits follow from the number of groups that the user allows. */
public final class MergeLimits {
    private static final long ENTRIES_PER_GROUP = 10;
    private static final long CHARS_PER_GROUP = 1_000;

    private final long maxGroups;
    private final Function<Excess, RuntimeException> failure;
    private long groups;
    private long entries;
    private long chars;

    /** @param isOfEntries whether the tallies and distinct values have exceeded their limit */
    public record Excess(String limit, boolean isOfEntries) {
        /** Takes the names that the caller has for these options. */
        public String message(String maxGroups, String digits) {
            if (isOfEntries) {
                return "There are more than " + limit + ". Round percentiles with " + digits
                        + " 3, ask for fewer groups or" + " fewer records, or raise " + maxGroups
                        + ". For many more, query the topic's Iceberg table.";
            }
            return "There are more than " + limit
                    + ". Ask for a larger unit of time, fewer fields or fewer records, or raise " + maxGroups + ".";
        }
    }

    MergeLimits(int maxGroups, Function<Excess, RuntimeException> failure) {
        this.maxGroups = maxGroups;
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
            throw failure.apply(new Excess(maxGroups + " groups", false));
        }
        if (entries > ENTRIES_PER_GROUP * maxGroups) {
            throw failure.apply(new Excess(
                    ENTRIES_PER_GROUP * maxGroups + " different values in the percentiles and distinct counts", true));
        }
        if (chars > CHARS_PER_GROUP * maxGroups) {
            throw failure.apply(new Excess(
                    CHARS_PER_GROUP * maxGroups + " characters in the names and values of the groups", false));
        }
    }
}
