package io.tidemark.api;

import io.tidemark.api.json.RecordJson;
import io.tidemark.common.Bytes;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.RecordDecoder;
import java.util.IdentityHashMap;
import java.util.Optional;

/**
 * Extracts the {@code fields} of the records of one binary page. The page needs them twice: to compute a record's size,
 * and to write it. They are cached, so that each record is scanned only once. Thread-safe.
 */
final class PageFields {
    private static final int MAX_KEPT_BYTES = 8 << 20;
    private static final int ENTRY_BYTES = 100;

    private final RecordJson form;
    private final RecordDecoder decoder;

    // guarded by this
    private final IdentityHashMap<StoredRecord, Bytes> kept = new IdentityHashMap<>();
    private long keptBytes;

    PageFields(RecordJson form, RecordDecoder decoder) {
        this.form = form;
        this.decoder = decoder;
    }

    /** Returns empty if the read asks for no fields. */
    Optional<Bytes> of(StoredRecord record) {
        if (form.fields().isEmpty()) {
            return Optional.empty();
        }
        return find(record).or(() -> {
            Bytes json = form.fields().get().of(record, decoder);
            keep(record, json);
            return Optional.of(json);
        });
    }

    private synchronized Optional<Bytes> find(StoredRecord record) {
        return Optional.ofNullable(kept.get(record));
    }

    private synchronized void keep(StoredRecord record, Bytes json) {
        keptBytes +=
                ENTRY_BYTES + json.size() + record.value().orElse(Bytes.EMPTY).size();
        if (keptBytes <= MAX_KEPT_BYTES) {
            kept.put(record, json);
        }
    }
}
