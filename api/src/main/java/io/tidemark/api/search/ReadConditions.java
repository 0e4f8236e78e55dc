package io.tidemark.api.search;

import io.tidemark.api.logformat.LogFormats;
import io.tidemark.common.ResultOrError;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.RecordDecoder;
import io.tidemark.schemas.record.RecordPart;
import io.tidemark.schemas.registry.SchemaLookup;
import java.util.List;

/** The patterns of a read, a histogram, stats or a replay. A record must match one of them. Thread-safe. */
public final class ReadConditions {
    private final CompiledPatterns patterns;
    private final DecimalMark mark;
    private final RecordDecoder decoder;
    private final FieldScanner scanner;
    private final FilterShortcut shortcut;
    private final boolean readsKey;
    private final boolean readsValue;

    private ReadConditions(CompiledPatterns patterns, DecimalMark mark, LogFormats formats, SchemaLookup schemas) {
        this.patterns = patterns;
        this.mark = mark;
        this.decoder = new RecordDecoder(schemas);
        this.scanner = FieldScanner.forRead(patterns.tree(), formats);
        long costPerByte = PatternMatcher.maxCostPerByte(patterns.any().fields().toList());
        this.shortcut =
                new FilterShortcut(patterns.any(), mark, formats, PatternMatcher.MAX_COST_PER_RECORD / costPerByte);
        this.readsKey = patterns.tree().child("key") != null;
        this.readsValue = patterns.tree().child("value") != null;
    }

    public static ResultOrError<ReadConditions> compile(
            List<String> patterns, DecimalMark mark, LogFormats formats, SchemaLookup schemas) {
        return CompiledPatterns.of(patterns).map(compiled -> new ReadConditions(compiled, mark, formats, schemas));
    }

    /** Returns true only for a record that does not match. It parses nothing. */
    public boolean rulesOut(StoredRecord record) {
        boolean hasSchema = (readsKey && RecordDecoder.namesSchema(RecordPart.KEY, record))
                || (readsValue && RecordDecoder.namesSchema(RecordPart.VALUE, record));
        return !hasSchema && shortcut.rulesOut(record);
    }

    /** Scans the record. Ask {@link #rulesOut} first, because that is several times as fast. */
    public FilterResult test(StoredRecord record) {
        try (Fields fields = scanner.scan(record, decoder)) {
            return test(fields);
        } catch (TooCostlyException _) {
            return FilterResult.TOO_COSTLY;
        }
    }

    /** @param fields from a scanner that has at least the {@link #paths} */
    FilterResult test(Fields fields) throws TooCostlyException {
        return new PatternMatcher(/* isForRead= */ true, mark).test(patterns.any(), fields);
    }

    /** Returns the full paths of the fields that the patterns test. */
    public List<String> paths() {
        return patterns.paths();
    }
}
