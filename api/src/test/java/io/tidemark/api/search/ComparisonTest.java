package io.tidemark.api.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.common.Bytes;
import io.tidemark.range.RecordFilter.Verdict;
import io.tidemark.range.Uncompared;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.simulation.TopicEnvironment;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In JSON, ' stands for ". */
class ComparisonTest {
    private static final SchemaLookup SCHEMAS =
            new SchemaRegistry(TopicEnvironment.inMemory(1).process().registryStore()).lookup();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        '1,200.00'     | '=',1200         | YES        | YES        | UNCOMPARED
        '-1,200,000.5' | '<',-1200000     | YES        | YES        | UNCOMPARED
        '1,200'        | '>',750          | UNCOMPARED | YES        | NO
        '1,200'        | '!=',1200        | UNCOMPARED | NO         | YES
        '1,200'        | '>',1            | YES        | YES        | YES
        '1,200'        | '>',5,'<',1000   | NO         | NO         | NO
        '1e3'          | '=',1000         | YES        | YES        | YES
        '1e3'          | '>=',1000        | YES        | YES        | YES
        '1e3'          | '!=',1000        | NO         | NO         | NO
        '0E8'          | '=',0            | UNCOMPARED | UNCOMPARED | UNCOMPARED
        '0E8'          | '>=',0           | UNCOMPARED | UNCOMPARED | UNCOMPARED
        '0E-8'         | '=',0            | YES        | YES        | YES
        {'b':1}        | '!=',null        | YES        | YES        | YES
        {}             | '!=',null        | YES        | YES        | YES
        {'b':1}        | '!=',5           | YES        | YES        | YES
        {'b':null}     | '=',null         | NO         | NO         | NO
        []             | '!=',null        | YES        | YES        | YES
        [null]         | '!=',null        | YES        | YES        | YES
        [null]         | '=',null         | NO         | NO         | NO
        []             | '!=',5           | NO         | NO         | NO
        '1.200'        | '>',750          | NO         | NO         | YES
        '1.234'        | '=',1.234        | YES        | YES        | NO
        '800,50'       | '=',800.5        | UNCOMPARED | UNCOMPARED | YES
        '1.200,5'      | '>',1,'<',2000   | UNCOMPARED | UNCOMPARED | YES
        '19.90'        | '>',1            | YES        | YES        | UNCOMPARED
        1.234          | '<',2            | YES        | YES        | YES
        '0,200'        | '<',1            | UNCOMPARED | UNCOMPARED | YES
        '12,00.00'     | '>',1            | UNCOMPARED | UNCOMPARED | UNCOMPARED
        '1234,567.0'   | '>',1            | UNCOMPARED | UNCOMPARED | UNCOMPARED
        '£800'         | '>',1            | UNCOMPARED | UNCOMPARED | UNCOMPARED
        '20/05/2026'   | '=','2026-05-20' | UNCOMPARED | UNCOMPARED | UNCOMPARED
        '2021-05-20'   | '>',2022         | NO         | NO         | NO
        'n/a'          | '!=',1           | YES        | YES        | YES
        'n/a'          | '=',true         | NO         | NO         | NO
        '01234'        | '=',1234         | NO         | NO         | NO
        ''             | '>','2022-05'    | NO         | NO         | NO
        null           | '>',1            | NO         | NO         | NO
        """)
    void verdictDependsOnTheDecimalMark(String value, String pairs, Verdict unnamed, Verdict point, Verdict comma) {
        assertThat(Stream.of(DecimalMark.values())
                        .map(mark -> test("{'a':[{'compare':[" + pairs + "]}]}", "{'a':" + value + "}", mark)
                                .verdict()))
                .containsExactly(unnamed, point, comma);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'a':[#]}                             | {}                      | NO
        {'a':[#]}                             | {'a':['x',9]}           | YES
        {'a':[#]}                             | {'a':[1,'x',1]}         | value.a
        {'a':[#]}                             | {'a':{'b':9}}           | value.a
        {'a':[#,{'exists':false}]}            | {'a':{'b':9}}           | YES
        {'a.b':{'c':[#]}}                     | {'a':{'b':{'c':'x'}}}   | value.a.b.c
        {'a':[#],'b':[#]}                     | {'a':'x','b':1}         | NO
        {'$or':[{'a':[#]},{'b':[#]}]}         | {'a':'x','b':9}         | YES
        {'$or':[{'a':[#],'c':[1]},{'b':[#]}]} | {'a':'x','b':'y','c':2} | value.b
        {'a':[{'numeric':['>',5]}]}           | {'a':'1,200.00'}        | NO
        [#]                                   | x                       | value
        """)
    void recordIsUncomparedOnlyIfThatValueDecides(String pattern, String value, String verdictOrField) {
        FilterResult result = test(pattern.replace("#", "{'compare':['>',5]}"), value, DecimalMark.UNNAMED);

        assertThat(result.uncompared()
                        .map(Uncompared.Example::field)
                        .orElse(result.verdict().name()))
                .isEqualTo(verdictOrField);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'a':[#]}                     | {'a':['x','1,200']}     | 1,200
        {'$or':[{'a':[#]},{'b':[#]}]} | {'a':'x','b':'800,50'}  | 800,50
        {'a':[#],'b':[#]}             | {'a':'1,200','b':'x'}   | x
        """)
    void exampleIsAnAmountOnlyIfItsMarkDecidesAboutTheRecord(String pattern, String value, String example) {
        FilterResult result = test(pattern.replace("#", "{'compare':['>',5]}"), value, DecimalMark.UNNAMED);

        assertThat(result.uncompared().map(Uncompared.Example::value)).contains(example);
    }

    @Test
    void markAppliesToAWholeValueButNotForNumeric() {
        assertThat(test("[{'compare':['=',1200]}]", "1.200", DecimalMark.COMMA)).isEqualTo(FilterResult.YES);
        assertThat(test("[{'numeric':['<',2]}]", "1.200", DecimalMark.COMMA)).isEqualTo(FilterResult.YES);
    }

    private static FilterResult test(String pattern, String value, DecimalMark mark) {
        List<String> patterns = List.of(("{'value':" + pattern + "}").replace('\'', '"'));
        return HttpErrorConverter.valueOf(ReadConditions.compile(patterns, mark, LogFormats.DEFAULT, SCHEMAS))
                .test(new StoredRecord(
                        0, 0, Optional.empty(), Optional.of(Bytes.utf8(value.replace('\'', '"'))), List.of()));
    }
}
