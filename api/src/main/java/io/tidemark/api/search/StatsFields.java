package io.tidemark.api.search;

import io.tidemark.api.logformat.LogFormats;
import io.tidemark.api.search.Fields.Part;
import io.tidemark.range.Aggregation.Match;
import io.tidemark.range.Uncompared.Example;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.RecordDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Tests the conditions of an aggregation and reads its fields, in one scan of each record. */
public final class StatsFields {
    public static final Example TOO_LARGE = new Example("value", "(too large)", "number");

    private static final Reading NOT_SELECTED = new Reading.LeftOut(Optional.empty());
    private static final Reading UNREAD = new Reading.Unreadable(TOO_LARGE);

    private final List<StatsField> wanted;
    private final Optional<ReadConditions> conditions;
    private final DecimalMark mark;
    private final RecordDecoder decoder;
    private final FieldScanner scanner;

    /** What a record has for the aggregation. */
    public sealed interface Reading {
        /** The record does not meet the conditions, or they could not compare the value in {@code uncompared}. */
        record LeftOut(Optional<Example> uncompared) implements Reading {}

        /** The record is too large, or its schema cannot decode it. */
        record Unreadable(Example cause) implements Reading {}

        /**
         * @param unread an example of a key or value that could not be parsed, and that may contain a field that seems
         *     missing
         */
        record Values(List<FieldValue> all, Optional<Example> unread) implements Reading {
            public FieldValue of(StatsField field) {
                return all.get(field.index());
            }
        }
    }

    /** Collects the fields. A field that several results use in the same way is read once. */
    public static final class Builder {
        private final List<StatsField> fields = new ArrayList<>();

        /** @param name a field name in the syntax of conditions */
        public StatsField add(String name, StatsField.Use use) {
            String path = Condition.fullPath(name);
            for (StatsField known : fields) {
                if (known.path().equals(path) && known.use() == use) {
                    return known;
                }
            }
            fields.add(new StatsField(fields.size(), path, use));
            return fields.getLast();
        }

        public StatsFields build(
                Optional<ReadConditions> conditions, DecimalMark mark, LogFormats formats, RecordDecoder decoder) {
            return new StatsFields(List.copyOf(fields), conditions, mark, formats, decoder);
        }
    }

    private StatsFields(
            List<StatsField> wanted,
            Optional<ReadConditions> conditions,
            DecimalMark mark,
            LogFormats formats,
            RecordDecoder decoder) {
        this.wanted = wanted;
        this.conditions = conditions;
        this.mark = mark;
        this.decoder = decoder;
        Stream<String> ofConditions = conditions.stream().flatMap(each -> each.paths().stream());
        List<String> paths = Stream.concat(wanted.stream().map(StatsField::path), ofConditions)
                .toList();
        this.scanner = FieldScanner.forRead(PathNode.of(paths), formats);
    }

    public Reading read(StoredRecord record, Match match) {
        if (match == Match.UNDECIDED || (match == Match.WITHOUT_CONTENT && !wanted.isEmpty())) {
            return UNREAD;
        }
        try (Fields fields = scanner.scan(record, decoder)) {
            FilterResult result = conditions.isPresent() ? conditions.get().test(fields) : FilterResult.YES;
            if (result.isYes()) {
                return valuesOf(fields);
            }
            return result.isNo() ? NOT_SELECTED : new Reading.LeftOut(result.uncompared());
        } catch (TooCostlyException _) {
            return UNREAD;
        }
    }

    private Reading valuesOf(Fields fields) throws TooCostlyException {
        List<FieldValue> values = new ArrayList<>(wanted.size());
        Optional<Example> unread = Optional.empty();
        for (int i = 0; i < wanted.size(); i++) {
            String path = wanted.get(i).path();
            values.add(FieldValue.read(fields, wanted.get(i), mark));
            Optional<Part> part = fields.partOf(path);
            if (part.isEmpty() || !path.contains(".") || isKnown(values.get(i), path, part.get())) {
                continue;
            }
            Optional<Example> cause = whyMissing(path, part.get());
            if (part.get().undecoded().filter(Fields.Undecoded::hasSchema).isPresent()) {
                return new Reading.Unreadable(cause.orElseThrow());
            }
            if (cause.isPresent()) {
                unread = cause;
            }
        }
        return new Reading.Values(values, unread);
    }

    private static boolean isKnown(FieldValue value, String path, Part part) {
        boolean mayBeOverridden =
                part.unparsed().isPresent() && part.unparsed().get().mayOverride(path.substring(path.indexOf('.') + 1));
        return value.isPresent() && !mayBeOverridden;
    }

    /** Returns empty if the part plainly does not have the field. */
    private static Optional<Example> whyMissing(String path, Part part) {
        int dot = path.indexOf('.');
        String name = path.substring(0, dot);
        if (part.undecoded().isPresent()) {
            return Optional.of(new Example(name, part.undecoded().get().cause(), "number"));
        }
        if (name.equals("value") || part.isContainer()) {
            return part.unparsed()
                    .filter(text -> text.mayHide(path.substring(dot + 1)))
                    .map(UnparsedText::example);
        }
        String key = part.textOrBase64().strip();
        return key.isEmpty() || key.equals("null") ? Optional.empty() : Optional.of(new Example(name, key, "number"));
    }
}
