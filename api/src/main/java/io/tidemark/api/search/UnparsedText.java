package io.tidemark.api.search;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.api.logformat.ParsedLine;
import io.tidemark.api.search.FilterCondition.AllOf;
import io.tidemark.api.search.FilterCondition.AnyOf;
import io.tidemark.api.search.FilterCondition.Leaf;
import io.tidemark.api.search.FilterCondition.Nested;
import io.tidemark.common.Bytes;
import io.tidemark.common.TwoWaySearch;
import io.tidemark.range.CaselessText;
import io.tidemark.range.Uncompared.Example;
import io.tidemark.record.JsonEscapes;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A value, or the end of one, that is not JSON and that no format could parse. It is reported as a possible match only
 * if it may contain the field, and also contains the text that the condition looks for. An ordinary stack trace or
 * banner fails one of these two tests.
 *
 * @param isMessage whether it is the end of a line whose beginning a format has parsed
 * @param hasDefaultLevel whether that line's level is only that of its prefix. The message may name another one.
 */
record UnparsedText(Bytes text, LogFormats formats, boolean isMessage, boolean hasDefaultLevel) {
    /** Closing quotes, spaces and a terminal's colors can stand between a name and its "=" or ":". */
    private static final Pattern BEFORE_VALUE = Pattern.compile("(?:[\"'\\\\ ]|\\e\\[[\\d;]*m)*[=:]");

    private static final int MAX_BYTES_BEFORE_VALUE = 24;

    static UnparsedText ofLine(Bytes line, LogFormats formats) {
        return new UnparsedText(line, formats, /* isMessage= */ false, /* hasDefaultLevel= */ false);
    }

    Example example() {
        return new Example(
                "value", text.part(0, 4 * Example.MAX_CHARS + 4).utf8().strip(), Example.FIELDS);
    }

    /** Returns whether the text could replace the value that the line has for this field. */
    boolean mayOverride(String field) {
        return hasDefaultLevel && field.equals(ParsedLine.LEVEL);
    }

    /** Returns whether the text could meet a condition if it were parsed. */
    boolean mayMeet(FilterCondition condition, DecimalMark mark) {
        return mayMeet(condition, "", mark);
    }

    /** @param outer the names of the nested patterns around the condition, each with a dot */
    private boolean mayMeet(FilterCondition condition, String outer, DecimalMark mark) {
        return switch (condition) {
            case AllOf all -> all.parts().stream().allMatch(part -> mayMeet(part, outer, mark));
            case AnyOf any -> any.parts().stream().anyMatch(part -> mayMeet(part, outer, mark));
            case Nested nested -> mayMeet(nested.content(), outer + nested.name() + ".", mark);
            case Leaf leaf -> mayHide(outer + leaf.name()) && mayHaveValue(outer, leaf) && !isRuledOut(leaf, mark);
        };
    }

    private boolean mayHaveValue(String outer, Leaf leaf) {
        String field = outer + leaf.name();
        boolean mayBeInUpperCase = formats.convertsToLowerCase(field)
                && !LogFormats.looksLikeJsonObject(text)
                && formats.mayHide(field, text);
        return leaf.allowed()
                .valueStream()
                .anyMatch(entry -> mayHave(entry)
                        || (mayBeInUpperCase
                                && entry.isTextual()
                                && has(entry.asText().toUpperCase(Locale.ROOT))));
    }

    /** Broken JSON still shows which value follows a name. */
    private boolean isRuledOut(Leaf leaf, DecimalMark mark) {
        return LogFormats.looksLikeJsonObject(text)
                && !FilterShortcut.hasOnlyLiterals(leaf)
                && !new FieldProbe(leaf, mark).test(text);
    }

    /** Returns whether the text has the field's name, or resembles a format whose lines have no names. */
    boolean mayHide(String field) {
        return names(field) || formats.mayHide(field, text);
    }

    /**
     * Returns whether each part of a name with dots is a word of the text. A message is usually a sentence, in which a
     * word such as "user" names a field only if a value follows it.
     */
    private boolean names(String field) {
        String[] parts = field.split("\\.", -1);
        for (int i = 0; i < parts.length; i++) {
            if (!hasWord(Bytes.utf8(parts[i]), /* needsValue= */ isMessage && i == parts.length - 1)) {
                return false;
            }
        }
        return true;
    }

    private boolean hasWord(Bytes word, boolean needsValue) {
        if (word.isEmpty()) {
            return true;
        }
        TwoWaySearch search = new TwoWaySearch(word);
        int from = 0;
        for (int found = search.indexIn(text); found >= 0; found = search.indexIn(text.part(from, text.size()))) {
            int start = from + found;
            from = start + word.size();
            if (!endsInWord(start) && !isLetter(from) && (!needsValue || isBeforeValue(from))) {
                return true;
            }
        }
        return false;
    }

    private boolean isBeforeValue(int nameEnd) {
        return BEFORE_VALUE
                .matcher(text.part(nameEnd, MAX_BYTES_BEFORE_VALUE).utf8())
                .lookingAt();
    }

    /**
     * Returns whether a word ends at this index. The letter of an escape such as {@code \n}, or of a terminal color
     * such as {@code [36m}, does not count as part of a word.
     */
    private boolean endsInWord(int end) {
        int before = end < 2 ? 0 : text.at(end - 2);
        return isLetter(end - 1) && before != '\\' && !(text.at(end - 1) == 'm' && Character.isDigit(before));
    }

    private boolean isLetter(int index) {
        return index >= 0 && index < text.size() && Character.isLetter(text.at(index));
    }

    /** @param entry a value or an operator of a pattern */
    private boolean mayHave(JsonNode entry) {
        if (entry.isValueNode()) {
            return hasValue(entry);
        }
        if (entry.has("equals-ignore-case")) {
            return hasInAnyCase(entry.path("equals-ignore-case").asText());
        }
        if (entry.path(Comparison.NAME).path(0).asText().equals("=")) {
            JsonNode operand = entry.path(Comparison.NAME).path(1);
            return Glob.of(operand)
                    .map(glob -> JsonEscapes.testWithAndWithout(text, plain -> glob.occursIn(plain.utf8())))
                    // A time has too many spellings.
                    .orElseGet(() -> Comparison.isTimeOrMonth(operand.asText()) || hasValue(operand));
        }
        return has(entry.path("prefix").asText()) && has(entry.path("suffix").asText());
    }

    private boolean hasValue(JsonNode value) {
        if (value.isNumber()) {
            // Only the last three digits are searched for, because 1200 can also be written as 1,200.
            return has(value.asText().replaceFirst("^-?(\\d*?)(\\d{1,3})([.eE].*)?$", "$2"));
        }
        return value.isBoolean() ? hasInAnyCase(value.asText()) : has(value.asText());
    }

    private boolean has(String part) {
        return JsonEscapes.testWithAndWithout(text, new TwoWaySearch(Bytes.utf8(part)));
    }

    private boolean hasInAnyCase(String part) {
        return part.isEmpty() || JsonEscapes.testWithAndWithout(text, new CaselessText(Bytes.utf8(part))::occursIn);
    }
}
