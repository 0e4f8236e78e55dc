package io.tidemark.lake;

import static io.tidemark.lake.LakeFixture.ORDERS;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.layout.SchemaItem;
import io.tidemark.record.NewRecord;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.store.SilencedLogger;
import io.tidemark.topic.TableColumns;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the columns that come from schemas. In its JSON, a single quote stands for a double one. */
class SchemaColumnsTest {
    @RegisterExtension
    static final SilencedLogger QUIET = SilencedLogger.of("io.tidemark.lake");

    private final LakeFixture lake;

    SchemaColumnsTest(@TempDir Path root) {
        lake = new LakeFixture(root);
        lake.create(ORDERS, 1, "");
        lake.set(TopicConfig.TABLE_SCHEMA, "true");
    }

    private Bytes encode(SchemaType type, String schema, String json) {
        return lake.register(type, schema.replace('\'', '"')).apply(json.replace('\'', '"'));
    }

    private Bytes avro(String fields, String json) {
        return encode(SchemaType.AVRO, "{'type':'record','name':'R','fields':[" + fields + "]}", json);
    }

    private Bytes avroField(String type, String json) {
        return avro("{'name':'a','type':" + type + "}", "{'a':" + json + "}");
    }

    private void append(Bytes... values) {
        lake.append(
                ORDERS,
                0,
                Stream.of(values)
                        .map(value -> new NewRecord(0, Optional.empty(), Optional.of(value), List.of()))
                        .toList());
    }

    private void copy(Bytes... values) {
        append(values);
        lake.run();
        assertThat(lake.progress(ORDERS).error()).isEmpty();
    }

    private String columns() {
        return TableSchema.derived(lake.table().schema(), TableColumns.NONE).stream()
                .map(Object::toString)
                .collect(Collectors.joining(", "))
                .replaceAll("\\b\\d+: |: optional", "");
    }

    /** Returns the note and the typed columns of each row. */
    private List<String> rows() {
        return lake.rows().stream()
                .map(row -> IntStream.range(TableSchema.FIXED.size() - 1, row.size())
                        .mapToObj(i -> LakeTest.shown(row.get(i)))
                        .collect(Collectors.joining("|"))
                        .replace('"', '\''))
                .toList();
    }

    private void assertOnlyColumn(String type, String value) {
        assertThat(columns()).isEqualTo("a " + type);
        assertThat(rows()).containsExactly("null|" + value);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            'int'; 7; long; 7
            'float'; 0.1; double; 0.1
            'double'; 'NaN'; double; NaN
            ['boolean','null']; true; boolean; true
            'bytes'; 'ÿa'; binary; ff61
            {'type':'enum','name':'E','symbols':['X']}; 'X'; string; X
            {'type':'bytes','logicalType':'decimal','precision':4,'scale':2}; -1.5; decimal(38, 2); -1.50
            {'type':'int','logicalType':'date'}; '1969-12-30'; date; 1969-12-30
            {'type':'int','logicalType':'time-millis'}; '14:30:00'; string; 14:30:00
            {'type':'long','logicalType':'timestamp-nanos'}; 1999; timestamptz; 1970-01-01T00:00:00.000001Z
            {'type':'long','logicalType':'local-timestamp-millis'}; 0; timestamp; 1970-01-01T00:00
            {'type':'array','items':['null','int']}; [1,null]; list<long>; [1, null]
            {'type':'map','values':{'type':'array','items':'string'}}; {'K':[]}; map<string, list<string>>; {K=[]}
            ['int']; {'int':1}; long; 1
            ['null','R']; {'a':null}; string; {'a':null}
            {'type':'record','name':'Empty','fields':[]}; {}; string; {}
            """)
    void avroFieldGetsAWideColumn(String field, String json, String type, String value) {
        copy(avroField(field, json));

        assertOnlyColumn(type, value);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            int64; '-9223372036854775808'; long; -9223372036854775808
            uint64; '18446744073709551615'; decimal(38, 0); 18446744073709551615
            int32; 0; long; 0
            optional int32; null; long; null
            bytes; '/w=='; binary; ff
            E; 'NONE'; string; NONE
            repeated bool; []; list<boolean>; []
            map<int32, N>; {'5':{}}; map<string, struct<b boolean>>; {5=false}
            N; null; struct<b boolean>; null
            M; {'a':{}}; string; {'a':{}}
            google.protobuf.Timestamp; '2026-05-20T16:00:00.123456789Z'; timestamptz; 2026-05-20T16:00:00.123456Z
            google.protobuf.DoubleValue; 0; double; 0.0
            google.protobuf.Struct; {'k':'v'}; string; {'k':'v'}
            """)
    void protobufFieldGetsAWideColumnAndKeepsItsZero(String field, String json, String type, String value) {
        copy(encode(SchemaType.PROTOBUF, """
                syntax = 'proto3'; import 'google/protobuf/timestamp.proto';
                import 'google/protobuf/wrappers.proto'; import 'google/protobuf/struct.proto';
                message M { %s a = 1; } message N { bool b = 1; } enum E { NONE = 0; }
                """.formatted(field), "{'a':" + json + "}"));

        assertOnlyColumn(type, value);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            {'type':['null','integer']}; 7; long; 7
            {'oneOf':[{'type':'null'},{'type':'number'}]}; 7; double; 7.0
            {'enum':['x',null]}; 'x'; string; x
            {'type':'string','format':'date-time'}; '2026-05-20T18:00:00+02:00'; timestamptz; 2026-05-20T16:00Z
            {'type':'array','items':{'$ref':'#/definitions/n'}}; [{'b':true,'more':[1]}]; list<struct<b boolean>>; [true]
            {'allOf':[{'properties':{'c':{'const':1}}},{'$ref':'#/definitions/n'}]}; {'c':1}; struct<c long, b boolean>; 1|null
            {'type':'object','additionalProperties':{'type':'integer'}}; {'k':1}; map<string, long>; {k=1}
            {'oneOf':[{'const':'x'},{'const':'y'}]}; 'x'; string; x
            {}; 1.50; string; 1.50
            {'type':'object'}; {'k':[]}; string; {'k':[]}
            {'$ref':'#'}; {'a':{}}; string; {'a':{}}
            """)
    void jsonSchemaPropertyGetsAWideColumn(String property, String json, String type, String value) {
        copy(encode(
                SchemaType.JSON,
                "{'properties':{'a':" + property + "},'definitions':{'n':{'properties':{'b':{'type':'boolean'}}}}}",
                "{'a':" + json + "}"));

        assertOnlyColumn(type, value);
    }

    @Test
    void jsonObjectsWithACommonBaseAreNotTakenForRecursion() {
        copy(encode(SchemaType.JSON, """
                {'allOf':[{'$ref':'#/definitions/base'},{'$ref':'#/definitions/order'}],'definitions':{
                  'base':{'properties':{'id':{'type':'integer'}}},
                  'person':{'properties':{'name':{'type':'string'}}},
                  'order':{'properties':{
                    'buyer':{'allOf':[{'$ref':'#/definitions/base'},{'$ref':'#/definitions/person'}]},
                    'shop':{'$ref':'#/definitions/base'},
                    'previous':{'$ref':'#'}}}}}
                """, "{'id':1,'buyer':{'id':2,'name':'a'},'shop':{'id':3},'previous':{}}"));

        assertThat(columns())
                .isEqualTo("id long, buyer struct<id long, name string>, shop struct<id long>, previous string");
        assertThat(rows()).containsExactly("null|1|2|a|3|{}");
    }

    @Test
    @Exhaustive
    void newFieldsBecomeColumnsInStructsListsAndMapsAndSurviveAMerge() {
        String fields = "{'name':'s','type':['null',{'type':'record','name':'N','fields':[%s]}]},"
                + "{'name':'l','type':{'type':'array','items':'N'}},{'name':'m','type':{'type':'map','values':'N'}}";
        String json = "{'s':%1$s,'l':[%1$s],'m':{'k':%1$s}}";
        Bytes first = avro(fields.formatted("{'name':'x','type':'int'}"), json.formatted("{'x':1}"));
        Bytes second = avro(
                fields.formatted("{'name':'element','type':'int'},{'name':'X','type':'long'}"),
                json.formatted("{'element':3,'X':2}"));
        Bytes third = avroField("'int'", "4");
        List<String> expected = List.of(
                "null|1|null|[1|null]|{k=1|null}|null",
                "null|2|3|[2|3]|{k=2|3}|null",
                "null|null|null|null|4",
                "null|1|null|[1|null]|{k=1|null}|null");

        copy(first, second, third, first);
        assertThat(columns())
                .isEqualTo("s %1$s, l list<%1$s>, m map<string, %1$s>, a long", "struct<x long, element long>");
        assertThat(rows()).isEqualTo(expected);

        IntStream.range(0, 7).forEach(_ -> copy(third));
        assertThat(lake.liveFiles()).hasSize(1);
        assertThat(rows().subList(0, 4)).isEqualTo(expected);
    }

    @Test
    void columnKeepsItsTypeAndAValueThatIsNotDecodedHasANote() {
        Bytes first = avroField("'int'", "1");

        copy(
                first,
                avroField("'double'", "2.0"),
                avroField("'double'", "2.5"),
                avroField("{'type':'array','items':'int'}", "[1]"),
                Bytes.concat(List.of(first, first)),
                Bytes.utf8("{}"));

        assertThat(rows())
                .containsExactly(
                        "null|1|null|null",
                        "null|2|null|null",
                        "null|null|2.5|null",
                        "null|null|null|[1]",
                        "kafka_value: $: the value ends after 1 of 7 bytes|null|null|null",
                        "kafka_value: names no schema of the registry|null|null|null");
    }

    @Test
    void eachMessageOfAProtobufSchemaHasItsOwnFields() {
        Bytes first = encode(
                SchemaType.PROTOBUF,
                "syntax = 'proto3'; message A { int32 a = 1; } message B { int32 b = 1; }",
                "{'a':1}");

        copy(first, Bytes.concat(List.of(first.slice(0, 5), Bytes.wrap(new byte[] {2, 2, 8, 7}))));

        assertThat(rows()).containsExactly("null|1|null", "null|null|7");
    }

    @Test
    void valueWithoutFieldsGetsOneColumn() {
        copy(encode(SchemaType.AVRO, "'long'", "5"));

        assertThat(columns()).isEqualTo("value long");
        assertThat(rows()).containsExactly("null|5");
    }

    @Test
    void declaredColumnsReadValuesWithASchemaAlsoWithoutItsColumns() {
        lake.set(TopicConfig.TABLE_SCHEMA, "false");
        lake.declare("id long, name string");

        copy(
                avro(
                        "{'name':'id','type':'long'},{'name':'name','type':['null','string']},{'name':'more','type':'int'}",
                        "{'id':1,'name':'tea','more':9}"),
                encode(
                        SchemaType.PROTOBUF,
                        "syntax = 'proto3'; message M { int64 id = 1; string name = 2; }",
                        "{'id':0,'name':'rice'}"),
                encode(SchemaType.JSON, "{}", "{'id':3,'name':'salt'}"),
                Bytes.utf8("{\"id\":4}"));

        assertThat(columns()).isEqualTo("id long, name string");
        assertThat(rows()).containsExactly("null|1|tea", "null|0|rice", "null|3|salt", "null|4|null");
        assertThat(lake.progress(ORDERS).rowsWithError()).isZero();
    }

    @Test
    void rowsWithAnErrorAreCountedOverRunsAndMerges() {
        for (int run = 1; run <= 12; run++) {
            copy(avroField("'int'", "1"), Bytes.utf8("no schema"), Bytes.utf8("none either"));

            assertThat(lake.progress(ORDERS).rowsWithError()).isEqualTo(2L * run);
        }
        lake.run();
        assertThat(lake.progress(ORDERS).rowsWithError()).isEqualTo(24);
    }

    @Test
    void namesAreSafeAndDeclaredAndFixedColumnsWin() {
        lake.declare("id decimal(3,1)");

        copy(encode(
                SchemaType.JSON,
                "{'properties':{'id':{},'Kafka_Offset':{},'a.b':{},'A B':{},'1st':{},'':{},'Größe':{}}}",
                "{'id':1,'Kafka_Offset':2,'a.b':3,'A B':4,'1st':5,'':6,'Größe':7}"));

        assertThat(columns())
                .isEqualTo("id decimal(3, 1), a_b string, a_b__2 string, _1st string, _ string, größe string");
        assertThat(rows()).containsExactly("null|1.0|3|4|5|6|7");
    }

    @Test
    void derivedColumnCanBeDeclaredOnlyWithItsType() {
        copy(avroField("'int'", "1"));

        assertThat(lake.log
                        .topics()
                        .validateConfigs(
                                new TopicName(ORDERS),
                                List.of(TopicConfigChange.set(TopicConfig.TABLE_COLUMNS, "a string"))))
                .asString()
                .contains("already has a column a of type long");
        lake.declare("b string /a, a long");
        copy(avroField("'int'", "2"));

        assertThat(rows()).containsExactly("null|1|null", "null|2|2");
    }

    @Test
    void declarationThatLostARaceAgainstADerivedColumnCanBeTakenBack() {
        lake.run();
        lake.declare("a string");
        lake.table().updateSchema().addColumn("a", Types.LongType.get()).commit();
        assertThat(lake.run().failedTables()).containsExactly(ORDERS);

        lake.declare("");
        copy(avroField("'int'", "1"));

        assertOnlyColumn("long", "1");
    }

    @Test
    void failingRegistryFailsTheRunAndWritesNoNulls() {
        append(avroField("'int'", "1"));
        FaultInjector faults = new FaultInjector().fail(call -> call.isFor(SchemaItem.key(1)));

        assertThat(new Lake(lake.world.process(faults).services(), lake.catalog(), lake.clock)
                        .run(() -> true)
                        .failedTables())
                .containsExactly(ORDERS);
        assertThat(rows()).isEmpty();

        lake.run();
        assertOnlyColumn("long", "1");
    }

    @Test
    void manyUnknownIdsCostFewRequestsAndHideNoSchema() {
        append(IntStream.range(2, 500)
                .mapToObj(id -> Bytes.copyOf(ByteBuffer.allocate(5).putInt(1, id)))
                .toArray(Bytes[]::new));
        append(avroField("'int'", "1"));
        FaultInjector calls = new FaultInjector();

        new Lake(lake.world.process(calls).services(), lake.catalog(), lake.clock).run(() -> true);

        assertThat(calls.count()).isLessThan(40);
        assertThat(rows()).hasSize(499).endsWith("null|1");
    }

    @Test
    @Exhaustive
    void schemaThatIsHugeWhenWrittenOutEndsInJsonTextAtTheLimits() {
        String messages = IntStream.range(0, 40)
                .mapToObj(i -> "message M%d { M%2$d a = 1; M%2$d b = 2; }".formatted(i, i + 1))
                .collect(Collectors.joining());

        copy(
                encode(SchemaType.PROTOBUF, "syntax = 'proto3';" + messages + "message M40 {}", "{'b':{'a':{}}}"),
                avro("{'name':'late','type':'int'}", "{'late':1}"));

        Schema schema = new Schema(TableSchema.derived(lake.table().schema(), TableColumns.NONE));
        assertThat(schema.idToName()).hasSize(DerivedColumns.MAX_FIELDS);
        assertThat(schema.findType("a" + ".a".repeat(DerivedColumns.MAX_DEPTH - 1)))
                .isEqualTo(Types.StringType.get());
        assertThat(rows())
                .containsExactly(
                        "null|null|{'a':{}}", "late: no column, because the table has too many fields|null|null");
    }

    @Test
    void listWithTooManyStructsIsNullWithANote() {
        copy(encode(
                SchemaType.JSON,
                "{'properties':{'a':{'type':'array','items':{'properties':{'x':{}}}},'b':{}}}",
                "{'a':[" + "{},".repeat(20_000) + "{}],'b':1}"));

        assertThat(rows()).containsExactly("a: the record has too many values|null|1");
    }

    @Test
    void runWithoutTimeStopsInsideABatch() {
        copy(avroField("'int'", "1"));
        append(Collections.nCopies(1_000, avroField("'int'", "1")).toArray(Bytes[]::new));
        AtomicInteger checks = new AtomicInteger();

        assertThat(lake.process(Lake.Limits.DEFAULT)
                        .run(() -> checks.getAndIncrement() == 0)
                        .rows())
                .isBetween(1L, 999L);

        assertThat(lake.run().missedOffsets()).isZero();
        assertThat(lake.copied()).hasSize(1_001).doesNotHaveDuplicates();
    }
}
