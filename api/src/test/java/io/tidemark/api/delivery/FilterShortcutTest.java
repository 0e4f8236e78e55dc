package io.tidemark.api.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.record.Bytes;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.simulation.TopicEnvironment;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FilterShortcutTest {
    private static final SchemaLookup SCHEMAS =
            new SchemaRegistry(TopicEnvironment.inMemory(1).process().registryStore()).lookup();

    /** In this class, an apostrophe stands for a quote. */
    private static final List<String> VALUES = List.of(
            "'Oslo'",
            "'Osl\\u006f'",
            "'oslo'",
            "'Bern'",
            "''",
            "'ü'",
            "'?'",
            "'\\ud800'",
            "'a\\''",
            "'a'",
            "'10'",
            "10",
            "1e1",
            "null",
            "true",
            "'NaN'",
            "'Infinity'",
            "'1e999'",
            "'::1'",
            "'0:0:0:0:0:0:0:1'",
            "'10.0.0.1'",
            "'010.0.0.1'");

    private static final List<String> OPERATORS = List.of(
            "{'prefix':'Os'}",
            "{'prefix':'a\\''}",
            "{'prefix':{'equals-ignore-case':'OS'}}",
            "{'exists':false}",
            "{'anything-but':'Oslo'}",
            "{'compare':['>',5]}",
            "'Oslo',{'compare':['=',5]}",
            "'Oslo',10");

    @Test
    void recordWithoutTheWantedTextIsRuledOut() {
        FilterShortcut shortcut = new FilterShortcut(
                FilterCondition.of(StrictJsonMapper.read(json("{'value':{'a':['Oslo'],'b':[1]}}"))), 10_000);

        assertThat(shortcut.rulesOut(record("Oslo", "{'a':'" + "Bern".repeat(1_000) + "'}")))
                .isTrue();
        assertThat(shortcut.rulesOut(record("k", "{'c':'Oslo'}"))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'value':[#]}",
                "{'key':[#]}",
                "{'value':{'a':[#]}}",
                "{'value':{'a.key':[#]}}",
                "{'value':{'a':{'key':[#]}}}",
                "{'value':{'$or':[{'a':[#]},{'b':['Bern']}]}}",
                "{'$or':[{'key':['Bern']},{'value':{'a':[#]}}]}",
                "{'value':{'a.key':[{'compare':['>',5]}],'b':[#]}}",
                "{'$or':[{'key':[{'compare':['>',5]}]},{'value':{'a':[#]}}]}",
                "{'headers':{'h':[#]}}"
            })
    void eachVerdictIsThatOfTheParser(String pattern) {
        List<StoredRecord> records = Stream.concat(
                        VALUES.stream(),
                        Stream.of(
                                "Oslo",
                                "NaN",
                                "+INF",
                                "1".repeat(1_001),
                                "[".repeat(1_001),
                                "{'" + "n".repeat(50_001) + "':1}"))
                .flatMap(value -> Stream.of(
                        record(value, "{}"),
                        record("k", value),
                        record("k", "{'a':" + value + "}"),
                        record("k", "{'a':[{'key':" + value + "}],'b':" + value + "}")))
                .toList();

        Stream.concat(VALUES.stream(), OPERATORS.stream())
                .forEach(entry -> requireSameVerdicts(pattern.replace("#", entry), records));
    }

    @Test
    void recordThatNeedsTooManyStepsIsNotRuledOut() {
        String pattern = "{'value':{'$or':[" + "{'a':['Oslo']},".repeat(200) + "{'a':['Oslo']}]}}";

        requireSameVerdicts(pattern, List.of(record("k", "{'a':[" + "1,".repeat(480) + "1]}")));
    }

    private static void requireSameVerdicts(String pattern, List<StoredRecord> records) {
        EventFilter.RecordTest quick = HttpErrorConverter.valueOf(
                EventFilter.compileForSearch(List.of(json(pattern)), DecimalMark.UNNAMED, SCHEMAS));
        EventFilter.RecordTest parsing = HttpErrorConverter.valueOf(EventFilter.compileForSearch(
                List.of(json(pattern)), DecimalMark.UNNAMED, SCHEMAS, /* takesShortcut= */ false));

        assertThat(records).as(pattern).allMatch(record -> quick.test(record).equals(parsing.test(record)));
    }

    private static StoredRecord record(String key, String value) {
        return new StoredRecord(
                0,
                0,
                Optional.of(Bytes.utf8(json(key))),
                Optional.of(Bytes.utf8(json(value))),
                List.of(new RecordHeader("h", Optional.of(Bytes.utf8("Oslo")))));
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
