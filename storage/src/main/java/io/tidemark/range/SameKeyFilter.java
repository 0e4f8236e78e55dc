package io.tidemark.range;

import io.tidemark.common.Bytes;
import io.tidemark.range.RecordFilter.Verdict;
import io.tidemark.record.KeyHashes;
import io.tidemark.record.StoredRecord;
import java.util.Base64;
import java.util.Set;

/** See {@link RecordFilter#ofKey}. */
record SameKeyFilter(Bytes key) implements RecordFilter {
    @Override
    public String id() {
        return "EXACT_KEY " + Base64.getEncoder().encodeToString(key.toByteArray());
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

    @Override
    public Set<Long> keyHashes() {
        return KeyHashes.ofKeys(Set.of(key));
    }
}
