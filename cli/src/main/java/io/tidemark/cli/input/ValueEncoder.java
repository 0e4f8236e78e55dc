package io.tidemark.cli.input;

import io.tidemark.record.Bytes;
import java.util.function.Function;

/** Turns the JSON of a record into the value that is stored. */
public interface ValueEncoder {
    /** @param refusal makes the exception for JSON that cannot be encoded, from the reason */
    Bytes encode(Bytes json, Function<String, RuntimeException> refusal);
}
