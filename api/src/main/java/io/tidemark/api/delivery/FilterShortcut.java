package io.tidemark.api.delivery;

import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.delivery.FilterCondition.AllOf;
import io.tidemark.api.delivery.FilterCondition.AnyOf;
import io.tidemark.api.delivery.FilterCondition.Field;
import io.tidemark.api.delivery.FilterCondition.Leaf;
import io.tidemark.api.delivery.FilterCondition.Nested;
import io.tidemark.record.Bytes;
import io.tidemark.record.JsonEscapes;
import io.tidemark.record.StoredRecord;
import io.tidemark.record.TwoWaySearch;
import io.tidemark.schemas.record.RecordPart;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Rules out the records of a search that lack a text which the patterns need. This is the only place where a filter
 * judges a record without parsing it. It rules out only what {@link EventFilter} would pass over.
 * A {@code compare} needs no text, so each record that fails only by one is parsed and counted. Thread-safe.
 */
final class FilterShortcut {
    /** To look for more texts of one field would take longer than to parse. */
    private static final int MAX_TEXTS = 8;

    /** Event Ruler also finds other spellings of an IP address. Its texts are in quotes, and in UTF-8. */
    private static final Pattern NOT_LITERAL =
            Pattern.compile("^[\\d.]*\\.\\d*$|^\\p{XDigit}*:[\\p{XDigit}:]*$|[\"\\p{Cs}]");

    /** Deeper JSON and longer numbers are too costly for the parser, and a search shows such records. */
    private static final int PARSER_LIMIT =
            Math.min(StreamReadConstraints.DEFAULT_MAX_DEPTH, StreamReadConstraints.DEFAULT_MAX_NUM_LEN);

    @SuppressWarnings("UnnecessaryLambda") // it is combined with other predicates
    private static final Predicate<StoredRecord> ANY = record -> true;

    private final Predicate<StoredRecord> mayMatch;
    private final long maxBytes;

    /** @param affordableBytes no key and value of this size together need too many steps */
    FilterShortcut(FilterCondition patterns, long affordableBytes) {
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
    private static Predicate<StoredRecord> needOf(FilterCondition condition, Optional<RecordPart> part) {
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
        JsonNode allowed = ((Leaf) condition).allowed();
        return allowed.size() > MAX_TEXTS
                ? ANY
                : allowed.valueStream()
                        .map(entry -> needOf(entry, named))
                        .reduce(Predicate::or)
                        .orElse(ANY);
    }

    /** A number has many spellings, so only texts and prefixes count. */
    private static Predicate<StoredRecord> needOf(JsonNode entry, RecordPart part) {
        JsonNode text = entry.size() == 1 ? entry.path("prefix") : entry;
        if (!text.isTextual() || NOT_LITERAL.matcher(text.asText()).find()) {
            return ANY;
        }
        TwoWaySearch search = new TwoWaySearch(Bytes.utf8(text.asText()));
        return record -> search.test(part.of(record).orElse(Bytes.EMPTY));
    }

    private static boolean isPlain(Bytes data) {
        return !JsonEscapes.mayBeIn(data) && (data.size() < PARSER_LIMIT || isWithinParserLimit(data.toByteArray()));
    }

    /** A number has up to three runs of digits. */
    private static boolean isWithinParserLimit(byte[] json) {
        int brackets = 0;
        int digits = 0;
        for (byte each : json) {
            brackets += each == '{' || each == '[' ? 1 : 0;
            digits = each >= '0' && each <= '9' ? digits + 1 : 0;
            if (digits > PARSER_LIMIT / 4) {
                return false;
            }
        }
        return brackets < PARSER_LIMIT;
    }
}
