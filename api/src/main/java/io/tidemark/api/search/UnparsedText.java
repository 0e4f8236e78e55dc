package io.tidemark.api.search;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.api.search.FilterCondition.AllOf;
import io.tidemark.api.search.FilterCondition.AnyOf;
import io.tidemark.api.search.FilterCondition.Leaf;
import io.tidemark.api.search.FilterCondition.Nested;
import io.tidemark.common.Bytes;
import io.tidemark.common.TwoWaySearch;
import io.tidemark.range.CaselessText;
import io.tidemark.range.Uncompared.Example;
import io.tidemark.record.JsonEscapes;

/**
 * A value, or the end of one, that is not JSON and that no format has divided into fields. It may hide a field if it has
 * the field's name, and the text that a condition needs. An ordinary stack trace or banner lacks one of the two.
 */
record UnparsedText(Bytes text) {
    Example example() {
        return new Example(
                "value", text.part(0, 4 * Example.MAX_CHARS + 4).utf8().strip(), Example.FIELDS);
    }

    /** Returns whether the text could meet a condition if it were parsed. */
    boolean mayMeet(FilterCondition condition, DecimalMark mark) {
        return switch (condition) {
            case AllOf all -> all.parts().stream().allMatch(part -> mayMeet(part, mark));
            case AnyOf any -> any.parts().stream().anyMatch(part -> mayMeet(part, mark));
            case Nested nested -> names(nested.name()) && mayMeet(nested.content(), mark);
            case Leaf leaf ->
                names(leaf.name()) && leaf.allowed().valueStream().anyMatch(this::mayHave) && !isRuledOut(leaf, mark);
        };
    }

    /** Broken JSON still shows which value follows a name. */
    private boolean isRuledOut(Leaf leaf, DecimalMark mark) {
        return LogFormats.looksLikeJsonObject(text)
                && !FilterShortcut.hasOnlyLiterals(leaf)
                && !new FieldProbe(leaf, mark).test(text);
    }

    /** Returns whether each part of a name with dots is a word of the text. */
    boolean names(String field) {
        for (String part : field.split("\\.", -1)) {
            if (!hasWord(Bytes.utf8(part))) {
                return false;
            }
        }
        return true;
    }

    private boolean hasWord(Bytes word) {
        TwoWaySearch search = new TwoWaySearch(word);
        int from = 0;
        for (int found = search.indexIn(text); found >= 0; found = search.indexIn(text.part(from, text.size()))) {
            int start = from + found;
            if (word.isEmpty() || (!endsInWord(start) && !isLetter(start + word.size()))) {
                return true;
            }
            from = start + word.size();
        }
        return false;
    }

    /** The letter of an escape such as {@code \n}, or of a terminal's color such as {@code [36m}, is in no word. */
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
            // The digits of 1200 also stand in 1,200, but not side by side.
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
