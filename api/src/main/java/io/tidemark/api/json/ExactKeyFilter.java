package io.tidemark.api.json;

import io.tidemark.api.http.QueryParameters;
import io.tidemark.common.Bytes;
import io.tidemark.range.RecordFilter;
import java.util.Base64;
import java.util.Optional;

/** Selects records by the parameter {@code exact_key}. It compares stored bytes, as the condition of a write does. */
public final class ExactKeyFilter {
    private ExactKeyFilter() {}

    /** Returns empty without the parameter. */
    public static Optional<RecordFilter> of(QueryParameters parameters) {
        return parameters.text("exact_key").map(base64 -> {
            byte[] key;
            try {
                key = Base64.getDecoder().decode(base64);
            } catch (IllegalArgumentException _) {
                throw parameters.invalid(
                        "exact_key", "is not valid base64. For example, the key tea is encoded as dGVh");
            }
            if (key.length > KeyFilter.MAX_KEY_BYTES) {
                throw parameters.invalid("exact_key", "can have at most " + KeyFilter.MAX_KEY_BYTES + " bytes");
            }
            return RecordFilter.ofKey(Bytes.wrap(key));
        });
    }
}
