package io.tidemark.cli.input;

import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.schemas.record.RecordPart;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** What a load does about schemas with each JSON object of one file, in each pass. */
public interface SchemaStep {
    /**
     * The {@code decoded_key} or {@code decoded_value} of an exported record.
     *
     * @param json empty if the export has an error in its place
     */
    record Decoded(Optional<Bytes> json) {}

    /** Returns an option that only a file of JSON objects can have, if the user has given one. */
    Optional<String> optionForJson();

    /**
     * Returns the record that is stored.
     *
     * @param refusal makes the exception for a record that cannot be encoded, from the reason
     */
    NewRecord apply(InputRecord input, Map<RecordPart, Decoded> decoded, Function<String, RuntimeException> refusal);
}
