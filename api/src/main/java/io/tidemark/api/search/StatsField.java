package io.tidemark.api.search;

/**
 * A field that an aggregation needs. {@link StatsFields} reads its {@link FieldValue} from each record.
 *
 * @param index its position among the fields of the aggregation
 */
public record StatsField(int index, String path, Use use) {
    /** What an aggregation needs of a field. */
    public enum Use {
        /** Its {@link FieldValue#name} or its {@link FieldValue#json}. An array is one value. */
        VALUE,
        /** The {@link FieldValue#total} of its numbers. Each element of an array counts. */
        TOTAL,
        /** Each of those {@link FieldValue#numbers}, besides their total. */
        NUMBERS
    }
}
