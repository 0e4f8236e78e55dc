package io.tidemark.api.search;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.DeliveryFilter;
import io.tidemark.delivery.DeliveryFilter.Verdict;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.record.TimestampType;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.SeededTestRunner;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.event.ruler.Machine;

final class EventFilterTest {
    private static final SchemaLookup SCHEMAS =
            new SchemaRegistry(TopicEnvironment.inMemory(1).process().registryStore()).lookup();
    private static final String PAID = "{'value':{'type':['paid']}}";
    private static final String ABSENT = "{'exists':false}";
    private static final List<String> SCALARS = List.of("1", "2", "2.0", "'x'", "'Xy'", "''", "null", "true");
    private static final List<String> OPERATORS = List.of(
            "1",
            "2,'x'",
            "null",
            "true",
            "''",
            "{'prefix':'X'}",
            "{'suffix':'y'}",
            "{'anything-but':['x']}",
            "{'numeric':['>',1]}",
            "{'exists':true}",
            ABSENT,
            "{'equals-ignore-case':'xy'}",
            "{'wildcard':'*y'}");

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'value':{'type':['paid']}}                  | {'type':'paid'}              | true
        {'value':{'type':['paid']}}                  | {'type':'open'}              | false
        {'value':{'type':['paid']}}                  | {'order':{'type':'paid'}}    | false
        {'value':{'type':['paid']}}                  | [{'type':'paid'}]            | true
        {'value':{'type':['paid']}}                  |                              | false
        {'value':{'type':['paid']}}                  | plain text                   | true
        {'value':{'type':['paid']}}                  | {'type':'open'               | true
        {'value':{'type':['paid']}}                  | {'type':'open'} and more     | true
        {'value':{'type':['paid']},'key':['other']}  | plain text                   | false
        {'value':{'type':[{'exists':false}]}}        | {'other':1}                  | true
        {'value':{'type':[{'exists':false}]}}        | {'type':null}                | false
        {'value':{'a':{'b':[{'exists':false}]}}}     | {'a':1}                      | true
        {'value':{'a':{'b':[{'exists':false}]}}}     | {'a':[{'b':1},{'c':1}]}      | true
        {'value':{'a':{'b':[{'exists':false}]}}}     | {'a':[{'b':1},{'b':2}]}      | false
        {'value':{'a':[{'exists':false},1]}}         | {'a':1}                      | true
        {'value':{'a':[{'exists':false},1]}}         | {'a':2}                      | false
        {'value':{'a':[{'exists':false},1]}}         | {'b':2}                      | true
        {'value':{'a.b':[1]}}                        | {'a':{'b':1}}                | true
        {'value':{'a.b':[1]}}                        | {'a.b':1}                    | true
        {'value':{'a.b':[{'exists':false}]}}         | {'a':{'b':1}}                | false
        {'value':{'n':[{'numeric':['>',0,'<=',5]}]}} | {'n':5.0}                    | true
        {'value':{'n':[{'numeric':['>',1e18]}]}}     | {'n':1766000000123456789}    | true
        {'value':{'n':[{'numeric':['>',2e18]}]}}     | {'n':1766000000123456789}    | false
        {'value':{'n':[{'numeric':['<',0]}]}}        | {'n':-0.10000000000000001}   | true
        {'value':{'n':[{'numeric':['>',0]}]}}        | {'n':'1766000000123456789'}  | false
        {'value':{'n':[9007199254740992]}}           | {'n':9007199254740993}       | false
        {'value':{'n':[{'numeric':['>',1,'<',2]}]}}  | {'n':1.99999999999999999999} | true
        {'value':{'n':[{'numeric':['>',1,'<=',2]}]}} | {'n':2.00000000000000000001} | false
        {'value':{'n':[{'numeric':['=',2]}]}}        | {'n':2.00000000000000000001} | false
        {'value':{'n':[{'numeric':['>=',2]}]}}       | {'n':1e400}                  | true
        {'value':{'n':[{'numeric':['<',2]}]}}        | {'n':1e99999999999}          | false
        {'value':[{'numeric':['>',40]}]}             | 42.123456789012345678        | true
        {'value':{'ip':[{'cidr':'10.0.0.0/24'}]}}    | {'ip':'10.0.1.1'}            | false
        {'value':{'i':{'a':[1],'b':[2]}}}            | {'i':[{'a':1},{'b':2}]}      | false
        {'value':[{'prefix':'ERROR'}]}               | ERROR: disk                  | true
        {'value':[{'prefix':'ERROR'}]}               | 'ERROR: disk'                | true
        {'value':[{'prefix':'ERROR'}]}               | [INFO] disk                  | false
        {'value':[{'prefix':'ERROR'}]}               | {'type':'open'}              | true
        {'value':['42']}                             | 42                           | true
        {'value':[{'numeric':['>',40]}]}             | 42                           | true
        {'value':[{'exists':false}]}                 |                              | true
        {'value':[{'exists':false}]}                 | {'type':'open'}              | false
        {'key':['k']}                                | anything                     | true
        {'headers':{'from':['shop']}}                | anything                     | true
        {'headers':{'from':['bank']}}                | anything                     | false
        {'headers':{'trace.id':[null]}}              | anything                     | true
        {'headers':{'to':[{'exists':false}]}}        | anything                     | true
        {'$or':[{'key':['x']},{'value':['b']}]}      | b                            | true
        {'$or':[{'key':['x']},{'value':['b']}]}      | c                            | false
        """)
    void patternDecidesAboutAValue(String pattern, @Nullable String value, boolean matches) {
        assertThat(filter(pattern).test(record(Optional.ofNullable(value).map(text -> Bytes.utf8(json(text))))))
                .isEqualTo(matches ? Verdict.MATCHES : Verdict.PASSED_OVER);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'equals-ignore-case':'😀 OK'}                    | [😀 ok]
        {'equals-ignore-case':'😀 OK'},'😁 ok'             | [😀 ok, 😁 ok]
        {'prefix':{'equals-ignore-case':'😀'}}            | [😀 ok]
        {'suffix':{'equals-ignore-case':'😀 OK'}}         | [😀 ok]
        {'anything-but':{'equals-ignore-case':['😀 OK']}} | [😁 ok, ?? ok]
        """)
    void emojiCountsWhereTheCaseIsIgnored(String allowed, String found) {
        assertThat(Stream.of("😀 ok", "😁 ok", "?? ok")
                        .filter(text ->
                                filter("{'value':{'w':[" + allowed + "]}}").test(record("{'w':'" + text + "'}"))
                                        == Verdict.MATCHES)
                        .toList())
                .hasToString(found);
    }

    @Test
    void oneMatchingPatternIsEnough() {
        assertThat(filter("{'key':['x']}", PAID).test(record("{'type':'paid'}")))
                .isEqualTo(Verdict.MATCHES);
    }

    /** Event Ruler loses the last alternative here. */
    @Test
    void valueBesideExistsFalseMatchesInEachAlternative() {
        String others = "{'$or':[{'a':[{'exists':false}],'b':[1]},{'b':[{'exists':false}]}]}";

        assertThat(filter("{'value':{'$or':[" + others + ",{'b':[{'exists':false},1]}]}}")
                        .test(record("{'a':2,'b':1}")))
                .isEqualTo(Verdict.MATCHES);
    }

    @Test
    void bytesThatAreNotUtf8MeetTheConditionsForThem() {
        assertThat(filter(PAID).test(record(Optional.of(Bytes.wrap(new byte[] {-1})))))
                .isEqualTo(Verdict.MATCHES);
    }

    @Test
    void decodedJsonIsTestedInPlaceOfTheBytes() {
        DeliveredRecord.Json open = new DeliveredRecord.Json("AVRO", 1, Bytes.utf8(json("{'type':'open'}")));

        assertThat(filter(PAID).test(record("bytes").withJson(Optional.empty(), Optional.of(open))))
                .isEqualTo(Verdict.PASSED_OVER);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {}                                      | it must be an object with a field
        'text'                                  | it must be an object with a field
        {'type':['paid']}                       | it has the field "type", but a record has only key, value, headers
        {'$or':[{'key':['a']},{'topic':['b']}]} | it has the field "topic"
        {'value':{'type':'paid'}}               | value: type: it must be an object, or a list of values
        {'value':{'type':[]}}                   | value: type: Empty arrays are not allowed
        {'value':{'type':[{'begins':'p'}]}}     | value: type: Unrecognized match type begins
        {'value':{'n':[{'numeric':['>','a']}]}} | value: n: Value of > must be numeric
        {'key':[{'cidr':'10.0.0.0/99'}]}        | key:
        {'value':{'$or':[]}}                    | value: $or: it must be a list of objects
        {'Pattern':'{}'}                        | write the pattern itself, as an object, without "Pattern" around it
        {'pattern':{'key':['a']}}               | write the pattern itself, as an object, without "pattern" around it
        {'key':[{'anything-but':9007199254740993}]} | key: Cannot compare number : 9007199254740993. Round it to 15 digits
        {'key':[{'numeric':['>',9007199254740993]}]} | key: Cannot compare number : 9007199254740993. Round it to 15 digits
        {'headers':['shop']}                    | headers must be an object
        """)
    void wrongPatternIsRefusedWithItsPosition(String pattern, String reason) {
        assertThat(refusal(PAID, pattern)).startsWith("Filter 2 is not valid: " + reason);
    }

    @Test
    void patternsAboveALimitAreRefused() {
        assertThat(refusal(Collections.nCopies(11, PAID).toArray(String[]::new)))
                .contains("the limit is 10");
        assertThat(refusal("{'key':['" + "k".repeat(4_096) + "']}")).contains("the limit is 4096");
        assertThat(refusal("{'key':[{'anything-but':{'wildcard':['" + "*a".repeat(11) + "']}}]}"))
                .contains("more than 10 asterisks");
        assertThat(refusal("{'key':[{'wildcard':'*" + "a".repeat(4_000) + "b'}]}"))
                .contains("too complex");
        assertThat(refusal("{'$or':[{'key':[1]},{'key':[" + "{'prefix':'a'},".repeat(33) + "1]}]}"))
                .contains("more than 32 operators");
    }

    @Test
    void alternativesAreNotMultiplied() {
        String choices = Stream.iterate(0, i -> i + 1)
                .limit(100)
                .map(i -> "'f" + i + "':{'$or':[{'a':[1]},{'b':[1]}]}")
                .collect(Collectors.joining(","));

        assertThat(filter("{'value':{" + choices + "}}").test(record("{'f0':{'a':1}}")))
                .isEqualTo(Verdict.PASSED_OVER);
    }

    @Test
    void elementsOfArraysAreNotCombined() {
        String ones = "[" + "1,".repeat(10_000) + "1]";
        DeliveredRecord record = record("{'a':%s,'b':%1$s,'c':%1$s}".formatted(ones));

        assertThat(filter("{'value':{'a':[1],'b':[1],'c':[1],'d':[1]}}").test(record))
                .isEqualTo(Verdict.PASSED_OVER);
    }

    @Test
    void recordThatNeedsTooManyStepsIsTooCostly() {
        DeliveryFilter filter = filter("{'value':{'a':[{'wildcard':'*a*a*a*b'}]}}");

        assertThat(filter.test(record("{'a':[" + "1,".repeat(100_000) + "1]}"))).isEqualTo(Verdict.TOO_COSTLY);
        assertThat(filter.test(record("{'a':'" + "a".repeat(1_000_000) + "'}"))).isEqualTo(Verdict.TOO_COSTLY);
        assertThat(filter.test(record("{'a':" + "[".repeat(2_000) + "]".repeat(2_000) + "}")))
                .isEqualTo(Verdict.TOO_COSTLY);
        assertThat(filter.isExhausted()).isTrue();
        assertThat(filter.test(record("{'a':'aaab'}"))).isEqualTo(Verdict.MATCHES);
    }

    @Test
    @Exhaustive
    void randomPatternsDecideAsEventRulerDoes() throws InterruptedException {
        SeededTestRunner.forEach(1, 10, seed -> {
            Random random = new Random(seed);
            List<Boolean> withAbsence = new ArrayList<>();
            List<Boolean> others = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                String pattern = "{'value':" + pattern(random, List.of("a", "b"), 2) + "}";
                (pattern.contains(ABSENT) ? withAbsence : others).addAll(compareWithEventRuler(pattern, random));
            }
            for (List<Boolean> matches : List.of(withAbsence, others)) {
                assertThat(Collections.frequency(matches, true))
                        .isBetween(matches.size() / 100, matches.size() * 9 / 10);
            }
        });
    }

    /** Returns for some random values whether they match. */
    private static List<Boolean> compareWithEventRuler(String pattern, Random random) {
        // In an array of objects, "exists: false" differs on purpose.
        boolean objectsInArrays = !pattern.contains(ABSENT);
        DeliveryFilter filter = filter(pattern);
        Machine ruler = Machine.builder().build();
        assertDoesNotThrow(() -> ruler.addRule("rule", json(pattern)));
        List<Boolean> matches = new ArrayList<>();
        for (String value : Stream.generate(() -> object(random, 2, objectsInArrays))
                .limit(20)
                .toList()) {
            boolean expected = !assertDoesNotThrow(() -> ruler.rulesForJSONEvent(json("{'value':" + value + "}")))
                    .isEmpty();
            assertThat(filter.test(record(value)))
                    .as("%s on %s", pattern, value)
                    .isEqualTo(expected ? Verdict.MATCHES : Verdict.PASSED_OVER);
            matches.add(expected);
        }
        return matches;
    }

    private static String pattern(Random random, List<String> names, int depth) {
        if (names.size() > 1 && random.nextInt(4) == 0) {
            return "{'$or':[" + pattern(random, names, depth) + "," + pattern(random, List.of("b"), depth) + "]}";
        }
        List<String> fields = new ArrayList<>();
        for (String name : names.subList(0, 1 + random.nextInt(names.size()))) {
            String condition = depth > 0 && random.nextInt(3) == 0
                    ? pattern(random, List.of("a", "b"), depth - 1)
                    : "[" + OPERATORS.get(random.nextInt(OPERATORS.size())) + "]";
            fields.add("'" + name + "':" + condition);
        }
        return "{" + String.join(",", fields) + "}";
    }

    private static String object(Random random, int depth, boolean objectsInArrays) {
        return "{'" + (random.nextInt(8) == 0 ? "c" : "a") + "':" + element(random, depth, objectsInArrays) + ",'b':"
                + element(random, depth, objectsInArrays) + "}";
    }

    private static String element(Random random, int depth, boolean objectsInArrays) {
        int inArray = objectsInArrays ? depth : 0;
        return switch (depth > 0 ? random.nextInt(4) : 2) {
            case 0 -> object(random, depth - 1, objectsInArrays);
            case 1 -> "[" + element(random, inArray, true) + "," + element(random, inArray - 1, true) + "]";
            default -> SCALARS.get(random.nextInt(SCALARS.size()));
        };
    }

    private static DeliveryFilter filter(String... patterns) {
        return value(compile(patterns));
    }

    private static String refusal(String... patterns) {
        return ((ResultOrError.Failure<DeliveryFilter>) compile(patterns))
                .details()
                .message();
    }

    private static ResultOrError<DeliveryFilter> compile(String... patterns) {
        return EventFilter.compiler(SCHEMAS)
                .compile(Stream.of(patterns).map(EventFilterTest::json).toList());
    }

    private static DeliveredRecord record(String value) {
        return record(Optional.of(Bytes.utf8(json(value))));
    }

    private static DeliveredRecord record(Optional<Bytes> value) {
        List<RecordHeader> headers = List.of(
                new RecordHeader("from", Optional.of(Bytes.utf8("web"))),
                new RecordHeader("from", Optional.of(Bytes.utf8("shop"))),
                new RecordHeader("trace.id", Optional.empty()));
        StoredRecord record = new StoredRecord(0, 0, Optional.of(Bytes.utf8("k")), value, headers);
        return new DeliveredRecord(TopicEnvironment.partition(0), 0, TimestampType.CREATE_TIME, record);
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
