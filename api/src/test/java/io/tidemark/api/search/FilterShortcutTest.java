package io.tidemark.api.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.common.Bytes;
import io.tidemark.range.RecordFilter.Verdict;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.SeededTestRunner;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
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
        FilterShortcut shortcut = shortcut("{'value':{'a':['Oslo'],'b':[1]}}", DecimalMark.UNNAMED);

        assertThat(shortcut.rulesOut(record("Oslo", "{'a':'" + "Bern".repeat(1_000) + "'}")))
                .isTrue();
        assertThat(shortcut.rulesOut(record("k", "{'c':'Oslo','b':1}"))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'numeric':['>',5,'<=',7.5]}", "{'compare':['>',5,'<=',7.5]}", "6,7"})
    void recordWithAnotherNumberIsRuledOut(String entry) {
        FilterShortcut shortcut = shortcut("{'value':{'order.id':[" + entry + "]}}", DecimalMark.UNNAMED);

        assertThat(List.of(
                        "{'order':{'id':5,'paid':6}}",
                        "{'order.id' : -7.25, 'note':'M\\u00fcller\\n'}",
                        "{'order':[{'id':'8'},{'id':null}]}",
                        "{'order':'id'}"))
                .allMatch(value -> shortcut.rulesOut(record("k", value)));
        assertThat(shortcut.rulesOut(record("k", "{'order':[{'id':5},{'id':6}]}")))
                .isFalse();
    }

    /** Patterns and records come from the same few names and values, so each verdict is frequent. */
    @Test
    @Exhaustive
    void eachVerdictForRandomJsonIsThatOfTheParser() throws InterruptedException {
        Map<Verdict, Integer> verdicts = new EnumMap<>(Verdict.class);
        AtomicInteger ruledOut = new AtomicInteger();
        SeededTestRunner.forEach(150, 1_500, seed -> {
            RandomFilterCase random = new RandomFilterCase(seed);
            String pattern = random.pattern();
            DecimalMark mark = List.of(DecimalMark.values()).get((int) Math.floorMod(seed, 3L));
            ReadConditions conditions = compile(pattern, mark);
            FilterShortcut shortcut = shortcut(pattern, mark);
            for (int i = 0; i < 200; i++) {
                String key = random.data();
                String value = random.data();
                StoredRecord record = record(key, value);
                FilterResult expected = conditions.test(record);

                assertThat(conditions.rulesOut(record) && !expected.isNo())
                        .as("%s for %s and %s", pattern, key, value)
                        .isFalse();
                verdicts.merge(expected.verdict(), 1, Integer::sum);
                ruledOut.addAndGet(shortcut.rulesOut(record) ? 1 : 0);
            }
        });

        if (verdicts.values().stream().mapToInt(Integer::intValue).sum() >= 30_000) {
            assertThat(verdicts.get(Verdict.YES)).isGreaterThan(1_000);
            assertThat(verdicts.get(Verdict.UNCOMPARED)).isGreaterThan(100);
            assertThat(ruledOut).hasValueGreaterThan(verdicts.getOrDefault(Verdict.NO, 0) / 3);
        }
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
                        record("k", "a=" + value),
                        record("k", "2026-05-20T10:00:00.000Z\tr1\tINFO\t{'a':" + value + "}"),
                        record("k", "10:00 a: " + value),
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
        ReadConditions conditions = compile(pattern, DecimalMark.UNNAMED);

        assertThat(records)
                .as(pattern)
                .isNotEmpty()
                .noneMatch(record ->
                        conditions.rulesOut(record) && !conditions.test(record).isNo());
    }

    private static ReadConditions compile(String pattern, DecimalMark mark) {
        return HttpErrorConverter.valueOf(
                ReadConditions.compile(List.of(json(pattern)), mark, LogFormats.DEFAULT, SCHEMAS));
    }

    private static FilterShortcut shortcut(String pattern, DecimalMark mark) {
        return new FilterShortcut(
                FilterCondition.of(StrictJsonMapper.read(json(pattern))), mark, LogFormats.DEFAULT, 10_000);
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
