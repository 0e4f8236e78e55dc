package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.client.stats.MergedGroup;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The records with the same time bucket and group key. Each method takes a field that the query has requested for it.
 */
public interface Group {
    /** The exact count, sum and extremes of the numbers in one field. */
    record Numbers(long count, BigDecimal sum, BigDecimal min, BigDecimal max) {
        /** Returns the average with up to 17 digits, as many as a double has. */
        public BigDecimal average() {
            return MergedGroup.average(sum, count);
        }
    }

    /**
     * Returns the start of the time bucket. It is empty without {@link Query#by}, and for records without a timestamp.
     */
    Optional<Instant> time();

    /** Returns empty for the records that lack the field, or have null in it. */
    Optional<String> name(String field);

    long count();

    /** Returns empty if no record has a number in the field. */
    Optional<Numbers> numbers(String field);

    /** Returns the field of the record with the greatest timestamp. It is the JSON null if that record lacks it. */
    JsonNode last(String field);

    /**
     * Returns the smallest number that this share of the field's numbers does not exceed, as SQL's
     * {@code percentile_disc} does. It is empty if no record has a number in the field.
     *
     * @param percent from 0 to 100, such as 99.9
     */
    Optional<BigDecimal> percentile(String field, double percent);

    /** Returns the significant digits to which percentiles are rounded. It is empty if they are exact. */
    OptionalInt digits();

    /** Returns how many different values the field has. Null and a missing field do not count. */
    long distinct(String field);
}
