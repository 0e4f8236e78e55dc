package io.tidemark.api.search;

import io.tidemark.api.logformat.LogFormats;
import io.tidemark.range.Aggregation.Match;
import io.tidemark.range.Uncompared.Example;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.RecordDecoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the fields that an aggregation needs, from one record after the other. Used by one thread. */
public final class StatsFields {
    private final FieldScanner scanner;
    private final boolean needsContent;
    private Optional<Example> unread = Optional.empty();

    /** Collects the fields. A field that several results use in the same way is read once. */
    public static final class Builder {
        private final DecimalMark mark;
        private final Map<Key, FieldValue> fields = new LinkedHashMap<>();

        private record Key(String path, StatsField.Use use) {}

        public Builder(DecimalMark mark) {
            this.mark = mark;
        }

        /** @param name as a condition names it */
        public StatsField add(String name, StatsField.Use use) {
            return fields.computeIfAbsent(new Key(Condition.fullPath(name), use), _ -> new FieldValue(name, use, mark));
        }

        public StatsFields build(LogFormats formats, RecordDecoder decoder) {
            return new StatsFields(List.copyOf(fields.values()), formats, decoder);
        }
    }

    private StatsFields(List<FieldValue> fields, LogFormats formats, RecordDecoder decoder) {
        this.scanner = new FieldScanner(fields, formats, decoder);
        this.needsContent = !fields.isEmpty();
    }

    /** Gives each field the values of this record. Returns false if the record is too large, or cannot be decoded. */
    public boolean read(StoredRecord record, Match match) {
        if (match == Match.UNDECIDED || (match == Match.WITHOUT_CONTENT && needsContent)) {
            unread = Optional.empty();
            return false;
        }
        boolean isRead = scanner.read(record);
        unread = scanner.unread;
        return isRead;
    }

    /** Returns a key or value of the last record that has no fields to look into. */
    public Optional<Example> unread() {
        return unread;
    }
}
