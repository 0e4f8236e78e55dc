package io.tidemark.api.search;

import io.tidemark.range.Uncompared.Example;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What one field has in the record that {@link StatsFields} has read last. */
public interface StatsField {
    /** A field keeps no more of a record. If {@link #chars} is higher, its values or numbers are incomplete. */
    int MAX_CHARS = 100_000;

    /** A {@link #name} with more characters may be incomplete. */
    int MAX_NAME_CHARS = 1_000;

    /** What an aggregation needs of a field. */
    enum Use {
        /** Its {@link #name} or its {@link #json}. An array is one value. */
        VALUE,
        /** The {@link #total} of its numbers. Each element of an array counts. */
        TOTAL,
        /** Each of those {@link #numbers}, besides their total. */
        NUMBERS
    }

    /** Returns the name of the record's group; null without a value. All spellings of a value have the same name. */
    @Nullable
    String name();

    /** Returns the value. Several values, as of a repeated name or of {@code items.sku}, become an array. */
    String json();

    Total total();

    List<BigDecimal> numbers();

    /** Returns a value that is left out of the total, although it is neither null nor empty. */
    Optional<Example> notANumber();

    /** Returns the full path of the outermost array with several elements that is the field, or contains it. */
    Optional<String> array();

    /** Returns about how many characters the values or the single numbers have. */
    long chars();
}
