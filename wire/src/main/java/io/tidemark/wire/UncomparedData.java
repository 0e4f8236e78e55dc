package io.tidemark.wire;

import java.util.Optional;

/**
 * The records that were left out only because {@code compare} could not read a value as a number or a time, or because
 * a field may be inside data that cannot be decoded or parsed. {@code stats} also counts the records in
 * {@code too_large}, and those with a value that it cannot aggregate or look into. Empty and missing values are not
 * counted.
 *
 * <p>Each record is counted once, so sum the counts over the pages of a read. The response to a histogram request
 * already includes the earlier responses.
 */
@Schema("required: [count, example]")
public record UncomparedData(@Range(min = 1) long count, Optional<Example> example) {
    /**
     * One such value, preferably one that could not be parsed. Strings are truncated to 60 characters.
     *
     * @param field A path such as {@code value.amount}.
     * @param value The value as a string, {@code {…}} for a nested object, {@code (binary data)}, or the reason in
     *     parentheses why it cannot be decoded.
     * @param expected The string "fields" if no format in {@code parse} fits a text that might match, "time" if a time
     *     could not be read, and otherwise "number".
     */
    public record Example(
            String field,
            String value,
            @Schema("enum: [number, time, fields]") String expected) {}
}
