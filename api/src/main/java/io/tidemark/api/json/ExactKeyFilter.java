package io.tidemark.api.json;

import io.tidemark.api.http.QueryParameters;
import io.tidemark.range.RecordFilter;
import io.tidemark.record.Bytes;
import io.tidemark.record.StoredRecord;
import java.util.Base64;
import java.util.Optional;

/** Selects records by the parameter {@code exact_key}. It compares stored bytes, as the condition of a write does. */
public record ExactKeyFilter(String id, Bytes key) implements RecordFilter {
    /** Returns empty without the parameter. */
    public static Optional<RecordFilter> of(QueryParameters parameters) {
        return parameters.text("exact_key").map(base64 -> {
            byte[] key;
            try {
                key = Base64.getDecoder().decode(base64);
            } catch (IllegalArgumentException e) {
                throw parameters.invalid("exact_key", "is not base64: the key tea is dGVh");
            }
            if (key.length > KeyFilter.MAX_KEY_BYTES) {
                throw parameters.invalid("exact_key", "can have " + KeyFilter.MAX_KEY_BYTES + " bytes");
            }
            return new ExactKeyFilter("EXACT_KEY " + base64, Bytes.wrap(key));
        });
    }

    @Override
    public boolean matches(StoredRecord record) {
        return record.key().filter(key::equals).isPresent();
    }

    @Override
    public Verdict test(StoredRecord record, boolean isTooLarge) {
        return matches(record) ? Verdict.YES : Verdict.NO;
    }

    @Override
    public boolean isSpent() {
        return false;
    }
}
