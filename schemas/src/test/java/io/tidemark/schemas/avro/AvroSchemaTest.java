package io.tidemark.schemas.avro;

import static io.tidemark.schemas.SchemaAssertions.assertConflict;
import static io.tidemark.schemas.SchemaAssertions.assertRefused;
import static io.tidemark.schemas.SchemaAssertions.json;
import static io.tidemark.schemas.SchemaAssertions.pick;
import static io.tidemark.schemas.SchemaAssertions.reference;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.registry.subject.RegistrySettings;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.store.SeededTestRunner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import org.apache.avro.SchemaCompatibility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AvroSchemaTest {
    private static final RegistrySettings.Policy STRICT = RegistrySettings.Policy.STRICT;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'string' | {'type':'string'}
        'string' | \ufeff'string'
        {'type':'record','name':'R','fields':[{'name':'a','type':['null','R']}]} | {'type':'record','name':'R','fields':[{'name':'a','type':['null',{'type':'R'}]}]}
        {'type':'fixed','name':'a.F','size':2} | /* two bytes */ {'size':2,'name':'F','namespace':'a','type':'fixed'}
        {'type':'record','name':'R','fields':[{'name':'a','type':'double','default':1.0}]} | {'type':'record','name':'R','fields':[{'default':1,'name':'a','type':'double','order':'ascending'}]}
        """)
    void spellingsOfASchemaHaveOneNormalForm(String one, String other) {
        assertThat(parse(one).normalForm()).isEqualTo(parse(other).normalForm());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'name':'b','type':'int'},{'name':'a','type':'int'}",
                "{'name':'a','type':'int','doc':'x'},{'name':'b','type':'int'}",
                "{'name':'a','type':'int','default':0},{'name':'b','type':'int'}",
                "{'name':'a','type':'int','aliases':['c']},{'name':'b','type':'int'}",
                "{'name':'a','type':'int','pii':true},{'name':'b','type':'int'}",
                "{'name':'a','type':{'type':'int','logicalType':'date'}},{'name':'b','type':'int'}"
            })
    void orderDocsDefaultsAndPropertiesMakeAnotherSchema(String fields) {
        assertThat(record(fields).normalForm())
                .isNotEqualTo(record("{'name':'a','type':'int'},{'name':'b','type':'int'}")
                        .normalForm());
    }

    @Test
    void looseFormIgnoresTheStringTypeOfGeneratedJava() {
        AvroSchema generated = parse(
                "{'type':'map','values':{'type':'string','avro.java.string':'String'},'avro.java.string':'String'}");
        AvroSchema written = parse("{'type':'map','values':'string'}");

        assertThat(generated.normalForm()).isNotEqualTo(written.normalForm());
        assertThat(generated.looseForm()).isEqualTo(written.looseForm());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'name':'a','type':'int','default':'none'}",
                "{'name':'a','type':['string','null'],'default':null}",
                "{'name':'a','type':'double','default':''}",
                "{'name':'a','type':{'type':'map','values':{'type':'array','items':{'type':'R','doc':'a child'}}}}",
                "{'name':'a','type':'double','default':'NaN'}",
                "{'name':'a','type':{'type':'record','name':'n.S','fields':[{'name':'r','type':['S',{'type':'fixed','name':'T','namespace':'','size':1}]}]}}",
                "{'name':'a-b','type':{'type':'enum','name':'E','namespace':'my-shop.v1','symbols':['a b']}}"
            })
    void sloppySchemaIsAccepted(String field) {
        AvroSchema schema = record(field);

        assertThat(schema.schema().getFields()).hasSize(1);
        assertThat(schema.normalForm().utf8()).contains("fields");
        assertThat(schema.text()).contains(json(field));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'type':'record','name':'R' | line 1, column 28
        {'type':'record','name':'R'} | no fields
        {'type':'record','name':'R','fields':[{'name':'a','type':'strng'}]} | at /a: the type "strng" is not defined
        'Missing' | Missing
        ['int','int'] | Duplicate in union
        ` ` | empty
        """)
    void invalidSchemaIsRefusedWithItsCause(String text, String cause) {
        assertRefused(SchemaError.BAD_SCHEMA, () -> parse(text)).contains(cause);
    }

    @Test
    void referencedTypeCanBeUsedByItsName() {
        AvroSchema union = AvroSchema.parse(json("['null','R']"), reference("R", record("{'name':'a','type':'int'}")));

        assertThat(union.schema().getTypes().get(1).getField("a")).isNotNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'name':'a','type':'long'} | {'name':'a','type':'int'} | ok
        {'name':'a','type':'int'} | {'name':'a','type':'long'} | at /a: the reader has int, and the writer has long
        {'name':'b','type':'int','aliases':['a']} | {'name':'a','type':'int'} | ok
        {'name':'b','type':'int'} | {'name':'a','type':'int'} | at /b: the reader's field has no default
        {'name':'a','type':['null','int']} | {'name':'a','type':['int','string']} | no branch for the writer's string
        {'name':'a','type':{'type':'array','items':'int'}} | {'name':'a','type':{'type':'array','items':'R'}} | at /a/items:
        """)
    void conflictNamesPathAndCause(String reader, String writer, String expected) {
        assertConflict(record(reader), record(writer), STRICT, expected);
    }

    @Test
    void verdictsEqualThoseOfAvrosOwnCheck() throws InterruptedException {
        Map<Boolean, Integer> verdicts = new HashMap<>();
        SeededTestRunner.forEach(500, 50_000, seed -> {
            AvroSchema reader = parse(new RandomType(seed, seed + 1).record(0));
            AvroSchema writer = parse(new RandomType(seed, seed + 2).record(0));

            boolean isCompatible = reader.conflictsReading(writer, STRICT).isEmpty();

            assertThat(isCompatible)
                    .as("%s reads %s", reader.text(), writer.text())
                    .isEqualTo(SchemaCompatibility.checkReaderWriterCompatibility(reader.schema(), writer.schema())
                                    .getType()
                            == SchemaCompatibility.SchemaCompatibilityType.COMPATIBLE);
            verdicts.merge(isCompatible, 1, Integer::sum);
        });
        assertThat(verdicts).containsKeys(true, false);
    }

    /** Two instances with the same shape give related schemas, which differ in details. */
    private static final class RandomType {
        private static final List<String> SIMPLE =
                List.of("'int'", "'long'", "'float'", "'double'", "'string'", "'bytes'", "'boolean'");

        private final Random shape;
        private final Random detail;
        private int names;

        RandomType(long shapeSeed, long detailSeed) {
            this.shape = new Random(new SplittableRandom(shapeSeed).nextLong());
            this.detail = new Random(new SplittableRandom(detailSeed).nextLong());
        }

        String record(int depth) {
            String name = name();
            List<String> fields = new ArrayList<>();
            for (int i = 0, count = 1 + shape.nextInt(3); i < count; i++) {
                String field =
                        changes() ? "'g" + i + "'" + (changes() ? "" : ",'aliases':['f" + i + "']") : "'f" + i + "'";
                fields.add("{'name':" + field + ",'type':" + type(depth + 1) + (changes() ? ",'default':null}" : "}"));
            }
            return "{'type':'record'," + (depth == 0 ? "'name':'Root'" : name) + ",'fields':["
                    + String.join(",", fields) + "]}";
        }

        private String type(int depth) {
            String type = plain(depth);
            boolean isUnion = shape.nextInt(3) == 0;
            return isUnion != changes() ? "[" + type + (changes() ? "" : ",'null'") + "]" : type;
        }

        private String plain(int depth) {
            String usual = pick(shape, SIMPLE);
            return switch (depth > 2 ? 0 : shape.nextInt(9)) {
                case 1 -> record(depth);
                case 2 -> "{'type':'array','items':" + type(depth + 1) + "}";
                case 3 -> "{'type':'map','values':" + type(depth + 1) + "}";
                case 4 -> "{'type':'fixed'," + name() + ",'size':" + (changes() ? 1 : 2) + "}";
                case 5 ->
                    "{'type':'enum'," + name() + ",'symbols':['A'" + (changes() ? "]" : ",'B']")
                            + (changes() ? ",'default':'A'}" : "}");
                case 6 -> "'Root'";
                default -> changes() ? pick(detail, SIMPLE) : usual;
            };
        }

        private String name() {
            int number = names++;
            return changes()
                    ? "'name':'M" + number + "'" + (changes() ? "" : ",'aliases':['N" + number + "']")
                    : "'name':'N" + number + "'";
        }

        private boolean changes() {
            return detail.nextInt(7) == 0;
        }
    }

    private static AvroSchema record(String fields) {
        return parse("{'type':'record','name':'R','fields':[" + fields + "]}");
    }

    private static AvroSchema parse(String text) {
        return AvroSchema.parse(json(text), List.of());
    }
}
