package io.tidemark.api.search;

import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.api.search.FilterCondition.AllOf;
import io.tidemark.api.search.FilterCondition.AnyOf;
import io.tidemark.api.search.FilterCondition.Field;
import io.tidemark.api.search.FilterCondition.Leaf;
import io.tidemark.api.search.FilterCondition.Nested;
import io.tidemark.common.Bytes;
import io.tidemark.common.TwoWaySearch;
import io.tidemark.record.JsonEscapes;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.RecordPart;
import java.util.BitSet;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Rules out the records of a search that lack a text which the patterns need, or whose fields plainly have other values.
 * This is the only place where a filter judges a record without parsing it. It rules out only what {@link PatternMatcher} would
 * skip. So each record that fails only by a value that {@code compare} cannot read is parsed and counted. Thread-safe.
 */
final class FilterShortcut {
    /** To look for more texts of one field would take longer than to parse. */
    private static final int MAX_TEXTS = 8;

    /** Event Ruler also finds other spellings of an IP address. Its texts are in quotes, and in UTF-8. */
    private static final Pattern NOT_LITERAL =
            Pattern.compile("^[\\d.]*\\.\\d*$|^\\p{XDigit}*:[\\p{XDigit}:]*$|[\"\\p{Cs}\\uFFFD]");

    /** Deeper JSON and longer numbers are too costly for the parser, and a search shows such records. */
    private static final int PARSER_LIMIT =
            Math.min(StreamReadConstraints.DEFAULT_MAX_DEPTH, StreamReadConstraints.DEFAULT_MAX_NUM_LEN);

    @SuppressWarnings("UnnecessaryLambda") // it is combined with other predicates
    private static final Predicate<StoredRecord> ANY = _ -> true;

    private final DecimalMark mark;
    private final LogFormats formats;

    /** The characters of all texts and names that are looked for. An escape for any other one hides nothing. */
    private final BitSet sought = new BitSet();

    private final Predicate<StoredRecord> mayMatch;
    private final long maxBytes;

    /** @param affordableBytes no key and value of this size together need too many steps */
    FilterShortcut(FilterCondition patterns, DecimalMark mark, LogFormats formats, long affordableBytes) {
        this.formats = formats;
        this.mark = mark;
        boolean readsHeaders = patterns.fields().map(Field::name).anyMatch(EventFilter.HEADERS::equals);
        this.mayMatch = readsHeaders ? ANY : needOf(patterns, Optional.empty());
        this.maxBytes = Math.min(affordableBytes, StreamReadConstraints.DEFAULT_MAX_NAME_LEN);
    }

    /** @param record has no schema in the parts that the patterns name */
    boolean rulesOut(StoredRecord record) {
        Bytes key = record.key().orElse(Bytes.EMPTY);
        Bytes value = record.value().orElse(Bytes.EMPTY);
        return (long) key.size() + value.size() <= maxBytes && !mayMatch.test(record) && isPlain(key) && isPlain(value);
    }

    /** @param part is empty at the top of a pattern */
    private Predicate<StoredRecord> needOf(FilterCondition condition, Optional<RecordPart> part) {
        if (condition instanceof AllOf all) {
            return all.parts().stream()
                    .map(each -> needOf(each, part))
                    .reduce(Predicate::and)
                    .orElse(ANY);
        }
        if (condition instanceof AnyOf any) {
            return any.parts().stream()
                    .map(each -> needOf(each, part))
                    .reduce(Predicate::or)
                    .orElse(ANY);
        }
        RecordPart named = part.orElse(((Field) condition).name().equals("key") ? RecordPart.KEY : RecordPart.VALUE);
        if (condition instanceof Nested nested) {
            return needOf(nested.content(), Optional.of(named));
        }
        Leaf leaf = (Leaf) condition;
        if (hasOnlyLiterals(leaf)) {
            return leaf.allowed()
                    .valueStream()
                    .map(entry -> textOf(entry).asText())
                    .map(text -> needOfLiteral(leaf.name(), text, named))
                    .reduce(Predicate::or)
                    .orElse(ANY);
        }
        if (part.isEmpty() || leaf.allowsAbsence() || formats.mayFitBrokenJson()) {
            return ANY;
        }
        // A log line can have a field without its name, and without the syntax of JSON.
        FieldProbe probe = new FieldProbe(leaf, mark);
        return needOf(leaf.name() + ".", data -> !LogFormats.looksLikeJsonObject(data) || probe.test(data), named);
    }

    /** Returns whether each record that meets the condition has one of its texts, spelled in the same way. */
    static boolean hasOnlyLiterals(Leaf leaf) {
        return leaf.allowed().size() <= MAX_TEXTS
                && leaf.allowed().valueStream().allMatch(FilterShortcut::isLiteral);
    }

    private Predicate<StoredRecord> needOfLiteral(String field, String text, RecordPart part) {
        TwoWaySearch asWritten = new TwoWaySearch(Bytes.utf8(text));
        if (!formats.convertsToLowerCase(field)) {
            return needOf(text, asWritten, part);
        }
        String upper = text.toUpperCase(Locale.ROOT);
        TwoWaySearch inUpperCase = new TwoWaySearch(Bytes.utf8(upper));
        // JSON is the most common case, and must not pay for a second search.
        return needOf(
                text + upper,
                data -> asWritten.test(data) || (!LogFormats.looksLikeJsonObject(data) && inUpperCase.test(data)),
                part);
    }

    private Predicate<StoredRecord> needOf(String text, Predicate<Bytes> test, RecordPart part) {
        // UTF-8 has a question mark in place of half a surrogate pair.
        if (text.contains("?")) {
            sought.set(Character.MIN_SURROGATE, Character.MAX_SURROGATE + 1);
        }
        text.chars().forEach(sought::set);
        return record -> test.test(part.of(record).orElse(Bytes.EMPTY));
    }

    /** A number has many spellings, so only texts and prefixes count. */
    static boolean isLiteral(JsonNode entry) {
        return textOf(entry).isTextual()
                && !NOT_LITERAL.matcher(textOf(entry).asText()).find();
    }

    private static JsonNode textOf(JsonNode entry) {
        return entry.size() == 1 ? entry.path("prefix") : entry;
    }

    private boolean isPlain(Bytes data) {
        return !JsonEscapes.mayHideAnyOf(sought, data)
                && (data.size() < PARSER_LIMIT || isWithinParserLimit(data.toByteArray()));
    }

    /** A number has up to three runs of digits. */
    private static boolean isWithinParserLimit(byte[] json) {
        int brackets = 0;
        int digits = 0;
        for (byte each : json) {
            if (each == '{' || each == '[') {
                brackets++;
            }
            digits = each >= '0' && each <= '9' ? digits + 1 : 0;
            if (digits > PARSER_LIMIT / 4) {
                return false;
            }
        }
        return brackets < PARSER_LIMIT;
    }
}
