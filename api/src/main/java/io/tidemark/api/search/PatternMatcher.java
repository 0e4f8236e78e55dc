package io.tidemark.api.search;

import io.tidemark.api.search.FieldNode.Array;
import io.tidemark.api.search.FieldNode.Member;
import io.tidemark.api.search.FieldNode.Scalar;
import io.tidemark.api.search.FieldNode.Struct;
import io.tidemark.api.search.Fields.Header;
import io.tidemark.api.search.Fields.Part;
import io.tidemark.api.search.FilterCondition.AllOf;
import io.tidemark.api.search.FilterCondition.AnyOf;
import io.tidemark.api.search.FilterCondition.Field;
import io.tidemark.api.search.FilterCondition.Leaf;
import io.tidemark.api.search.FilterCondition.Nested;
import io.tidemark.range.Uncompared.Example;
import io.tidemark.schemas.record.ValueType;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tests the {@link Fields} of one record against patterns, and counts the cost. Used by one thread.
 *
 * <p>As in Lambda's Kafka trigger, a subscription's condition counts as met if the data has another format than the
 * condition expects: JSON instead of text, text instead of JSON, or bytes that are not UTF-8. In a read, only fields
 * meet a condition for fields. A condition for text sees JSON as its text, and of other bytes only that they exist.
 *
 * <p>With a schema, a condition also matches the typed meaning of the JSON, as given by its {@link ValueType}.
 */
final class PatternMatcher {
    /** The unit of cost is about the time that one byte of JSON needs. */
    static final long MAX_COST_PER_RECORD = 100_000_000;

    static final int COST_OF_COMPARISON = 1_000;
    private static final int COST_OF_OPERATOR = 200;
    private static final int COST_OF_CHAR_AND_STATE = 25;
    private static final int COST_OF_NODE = 100;
    private static final int COST_OF_NAME = 4;

    /** A special index into a dotted name, which means that the whole name has been matched. */
    private static final int ARRIVED = Integer.MAX_VALUE;

    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,100}(\\.\\d{1,100})?([eE][-+]?\\d{1,3})?");

    private final boolean isForRead;
    private final DecimalMark mark;
    private long cost;

    /** Tests the values of a field. */
    @FunctionalInterface
    private interface FieldTest {
        void test(Finding finding) throws TooCostlyException;
    }

    /** The result so far for the values of one field. It is a match if any of them meets the condition. */
    private static final class Finding {
        final Field condition;

        /** Null while the field counts as missing. */
        @Nullable
        FilterResult result;

        Finding(Field condition) {
            this.condition = condition;
        }

        void add(FilterResult more) {
            result = result == null ? more : result.or(more);
        }
    }

    PatternMatcher(boolean isForRead, DecimalMark mark) {
        this.isForRead = isForRead;
        this.mark = mark;
    }

    /**
     * Returns an upper bound, by assuming that each byte is compared with each condition. JSON without a schema has at
     * most one value for every two bytes.
     */
    static long maxCostPerByte(List<Field> conditions) {
        long sum = 1;
        for (Field field : conditions) {
            sum += switch (field) {
                case Leaf leaf -> costToCompare(leaf, 1);
                case Nested nested -> COST_OF_COMPARISON + maxCostPerByte(nested.inner());
            };
        }
        return sum;
    }

    long cost() {
        return cost;
    }

    FilterResult test(FilterCondition patterns, Fields fields) throws TooCostlyException {
        spend(costToRead(fields.key()) + costToRead(fields.value()));
        return meet(patterns, finding -> {
            switch (finding.condition.name()) {
                case "key" -> testKeyOrValue(finding, fields.key());
                case "value" -> testKeyOrValue(finding, fields.value());
                default -> testHeaders(finding, fields.headers());
            }
        });
    }

    private static long costToRead(Optional<Part> part) {
        return part.isPresent() ? COST_OF_COMPARISON + part.get().bytes().size() : 0;
    }

    private FilterResult meet(FilterCondition condition, FieldTest fields) throws TooCostlyException {
        if (condition instanceof AllOf all) {
            FilterResult result = FilterResult.YES;
            for (int i = 0; i < all.parts().size() && !result.isNo(); i++) {
                result = result.and(meet(all.parts().get(i), fields));
            }
            return result;
        }
        if (condition instanceof AnyOf any) {
            FilterResult result = FilterResult.NO;
            for (int i = 0; i < any.parts().size() && !result.isYes(); i++) {
                result = result.or(meet(any.parts().get(i), fields));
            }
            return result;
        }
        Finding finding = new Finding((Field) condition);
        spend(COST_OF_NODE);
        fields.test(finding);
        return resultOf(finding);
    }

    private FilterResult resultOf(Finding finding) throws TooCostlyException {
        if (finding.result != null) {
            return finding.result;
        }
        return switch (finding.condition) {
            case Leaf leaf -> FilterResult.of(leaf.allowsAbsence());
            case Nested nested -> meet(nested.content(), _ -> {});
        };
    }

    /**
     * Records that a value could not be compared. Such a value counts as missing, so nothing is recorded if a missing
     * value meets the condition.
     */
    private void addIfUncompared(Finding finding, FilterResult result) throws TooCostlyException {
        if (result.uncompared().isPresent() && !resultOf(finding).isYes()) {
            finding.add(result);
        }
    }

    private void testKeyOrValue(Finding finding, Optional<Part> part) throws TooCostlyException {
        if (part.isEmpty()) {
            if (isForRead && finding.condition instanceof Nested) {
                finding.add(FilterResult.NO);
            }
        } else if (meansFieldNamedValue(finding.condition, part.get())) {
            Finding inField = new Finding(finding.condition);
            visit(inField, part.get().tree().orElseThrow(), 0, /* isShown= */ true);
            finding.add(resultOf(inField).inside("value"));
        } else {
            testPart(finding, part.get());
        }
    }

    private boolean meansFieldNamedValue(Field condition, Part part) {
        return isForRead
                && condition instanceof Leaf leaf
                && leaf.name().equals("value")
                && part.hasFieldNamedValue()
                && leaf.mayBeTyped();
    }

    private void testHeaders(Finding finding, List<Header> headers) throws TooCostlyException {
        FilterResult result = meet(((Nested) finding.condition).content(), inHeader -> {
            spend((long) COST_OF_NAME * headers.size());
            for (int i = 0; i < headers.size(); i++) {
                if (headers.get(i).name().equals(inHeader.condition.name())) {
                    testHeader(inHeader, headers.get(i).value());
                }
            }
        });
        finding.add(result.inside(EventFilter.HEADERS));
    }

    private void testHeader(Finding finding, Optional<Part> value) throws TooCostlyException {
        if (value.isPresent()) {
            spend(costToRead(value));
            testPart(finding, value.get());
        } else if (finding.condition instanceof Leaf leaf) {
            finding.add(compare(leaf, "null", "null", ValueType.ANY, /* isShown= */ true));
        }
    }

    private void testPart(Finding finding, Part part) throws TooCostlyException {
        if (finding.condition instanceof Leaf leaf) {
            testWhole(finding, leaf, part);
        } else if (part.isContainer()) {
            visit(finding, part.json().orElseThrow(), ARRIVED, /* isShown= */ true);
        } else if (isForRead) {
            finding.add(testText((Nested) finding.condition, part));
        } else {
            finding.add(FilterResult.YES);
        }
    }

    /** Tests a condition for fields against a part that is not a JSON object or array. */
    private FilterResult testText(Nested condition, Part part) throws TooCostlyException {
        if (part.undecoded().isPresent()) {
            return FilterResult.of(
                    new Example(condition.name(), part.undecoded().get().cause(), "number"));
        }
        if (part.line().isEmpty()) {
            return testUnparsed(condition.content(), part);
        }
        FilterResult result = meet(condition.content(), inLine -> {
            visit(inLine, part.line().get(), 0, /* isShown= */ true);
            boolean mayBeOverridden =
                    part.unparsed().isPresent() && part.unparsed().get().mayOverride(inLine.condition.name());
            if (inLine.result == null || mayBeOverridden) {
                addIfUncompared(inLine, testUnparsed(inLine.condition, part));
            }
        });
        return result.inside(condition.name());
    }

    private FilterResult testUnparsed(FilterCondition condition, Part part) throws TooCostlyException {
        if (part.unparsed().isEmpty()) {
            return FilterResult.NO;
        }
        UnparsedText unparsed = part.unparsed().get();
        spend(unparsed.text().size());
        return unparsed.mayMeet(condition, mark) ? FilterResult.of(unparsed.example()) : FilterResult.NO;
    }

    /** Tests a key, a value or a header as one text. A JSON string counts without its quotes. */
    private void testWhole(Finding finding, Leaf leaf, Part part) throws TooCostlyException {
        Optional<String> text = leaf.hasGlob() ? Optional.of(part.bytes().utf8()) : part.text();
        if (text.isEmpty() || (part.isContainer() && !isForRead)) {
            finding.add(FilterResult.of(isForRead ? leaf.asksForPresence() : !leaf.allowsOnlyAbsence()));
            addIfUncompared(finding, leaf.compare(quoted("(binary data)"), ValueType.ANY, mark));
            return;
        }
        boolean isString = part.json().orElse(null) instanceof Scalar scalar && scalar.kind() == Scalar.Kind.STRING;
        String string = quoted(isString ? ((Scalar) part.json().get()).text() : text.get());
        String value = isNumberFor(leaf, text.get()) ? text.get() : string;
        // With a decimal comma, an untyped value such as 1.200 is compared as a string, although it is a valid JSON
        // number.
        boolean hasMark = mark == DecimalMark.COMMA && part.type().equals(ValueType.ANY);
        finding.add(compare(leaf, value, hasMark ? string : value, part.type(), /* isShown= */ true));
    }

    /** A text without a type counts as a number if the condition has one. */
    private static boolean isNumberFor(Leaf leaf, String text) {
        return leaf.hasNumber() && NUMBER.matcher(text).matches();
    }

    /**
     * Tests a node against the finding's condition, and adds the result.
     *
     * @param from the index from which the condition's name is still to be found in the node
     * @param isShown false if the node is not in the record's JSON, but is implied by its schema
     */
    private void visit(Finding finding, FieldNode node, int from, boolean isShown) throws TooCostlyException {
        spend(COST_OF_NODE);
        switch (node) {
            case Struct struct -> visitStruct(finding, struct, from, isShown);
            case Array array -> visitArray(finding, array, from, isShown);
            case Scalar scalar -> {
                if (from == ARRIVED && finding.condition instanceof Leaf leaf) {
                    finding.add(testScalar(leaf, scalar, isShown));
                }
            }
        }
    }

    private FilterResult testScalar(Leaf leaf, Scalar scalar, boolean isShown) throws TooCostlyException {
        String text = scalar.text();
        String value = scalar.kind() == Scalar.Kind.LITERAL ? text : quoted(text);
        return switch (scalar.kind()) {
            case LITERAL, STRING -> compare(leaf, value, value, scalar.type(), isShown);
            case NOT_FINITE -> compare(leaf, value, value, ValueType.DOUBLE, isShown);
            case UNTYPED -> compare(leaf, isNumberFor(leaf, text) ? text : value, value, scalar.type(), isShown);
        };
    }

    /** Any element can meet a condition. But the array itself is not null, even if it is empty or has a null. */
    private void visitArray(Finding finding, Array array, int from, boolean isShown) throws TooCostlyException {
        boolean skipsNull = false;
        if (from == ARRIVED
                && finding.condition instanceof Leaf leaf
                && !leaf.comparisons().isEmpty()) {
            spend(costToCompare(leaf, 0));
            if (leaf.comparesWithNull("!=")) {
                finding.add(FilterResult.YES);
            }
            skipsNull = leaf.comparesWithNull("=");
        }
        for (int i = 0; i < array.elements().size(); i++) {
            FieldNode element = array.elements().get(i);
            if (!(skipsNull && element instanceof Scalar scalar && scalar.isNull())) {
                visit(finding, element, from, isShown);
            }
        }
    }

    private void visitStruct(Finding finding, Struct struct, int from, boolean isShown) throws TooCostlyException {
        if (from != ARRIVED) {
            visitMembers(finding, struct, from, isShown);
        } else if (finding.condition instanceof Nested nested) {
            FilterResult result = meet(nested.content(), inner -> visitMembers(inner, struct, 0, isShown));
            finding.add(result.inside(nested.name()));
        }
        if (struct.meaning().isPresent()) {
            visitMeant(finding, struct.meaning().get(), from);
        } else if (from == ARRIVED
                && finding.condition instanceof Leaf leaf
                && !struct.type().isEncoded()) {
            compareObject(finding, leaf, struct);
        }
    }

    private void visitMembers(Finding finding, Struct struct, int from, boolean isShown) throws TooCostlyException {
        String name = finding.condition.name();
        Finding inStruct = new Finding(finding.condition);
        spend((long) COST_OF_NAME * struct.members().size());
        for (int i = 0; i < struct.members().size(); i++) {
            Member member = struct.members().get(i);
            int next = member.after(name, from);
            if (next > name.length() && !member.isShown()) {
                visitMeant(inStruct, member.value(), ARRIVED);
            } else if (next >= 0 && member.isShown()) {
                visit(inStruct, member.value(), next > name.length() ? ARRIVED : next, isShown);
            }
        }
        if (finding.condition instanceof Nested) {
            Optional<Struct> inner = struct.lineFieldsIn(name.substring(from));
            if (inner.isPresent()) {
                visit(inStruct, inner.get(), ARRIVED, isShown);
            }
        }
        if (inStruct.result != null) {
            finding.add(inStruct.result);
        }
    }

    /**
     * Tests a value that only the schema implies. A mismatch is not recorded, so {@code exists: false} still matches a
     * field that is absent from the JSON.
     */
    private void visitMeant(Finding finding, FieldNode meant, int from) throws TooCostlyException {
        Finding inMeant = new Finding(finding.condition);
        visit(inMeant, meant, from, /* isShown= */ false);
        FilterResult result = inMeant.result;
        if (result != null && result.isYes()) {
            finding.add(result);
        } else if (result != null) {
            addIfUncompared(finding, result);
        }
    }

    /** An object is neither a number nor a time, and differs from each value, also from null. */
    private void compareObject(Finding finding, Leaf leaf, Struct object) throws TooCostlyException {
        FilterResult result = leaf.compare(quoted("{…}"), ValueType.ANY, mark);
        if (result.isYes()) {
            finding.add(result);
        } else if (object.source().size() > "{}".length()) {
            addIfUncompared(finding, result);
        }
    }

    /** @param compared the value as a {@link Comparison} sees it */
    private FilterResult compare(Leaf leaf, String value, String compared, ValueType type, boolean isShown)
            throws TooCostlyException {
        spend(costToCompare(leaf, value.length()));
        boolean isMet = leaf.matches(value, type, isShown);
        boolean isDecided = isMet || leaf.comparisons().isEmpty() || (!isShown && value.equals("null"));
        return isDecided ? FilterResult.of(isMet) : leaf.compare(compared, type, mark);
    }

    private static long costToCompare(Leaf leaf, int chars) {
        long perChar = 1 + (long) COST_OF_CHAR_AND_STATE * leaf.wildcardStates();
        return COST_OF_COMPARISON + (long) COST_OF_OPERATOR * leaf.operators() + perChar * chars;
    }

    private static String quoted(String text) {
        return '"' + text + '"';
    }

    private void spend(long more) throws TooCostlyException {
        cost += more;
        if (cost > MAX_COST_PER_RECORD) {
            throw new TooCostlyException();
        }
    }
}
