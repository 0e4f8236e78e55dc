package io.tidemark.lake;

import static io.tidemark.lake.LakeFixture.ORDERS;
import static io.tidemark.registry.subject.SchemaType.AVRO;
import static io.tidemark.registry.subject.SchemaType.JSON;
import static io.tidemark.registry.subject.SchemaType.PROTOBUF;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicName;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests where values go after a change that the registry accepts. A single quote stands for a double one. */
@Exhaustive
@Nightly
class SchemaChangesTest {
    private static final String A = "{'type':'record','name':'n.A','fields':[{'name':'x','type':'int'}]}";
    private static final String B = A.replace("n.A", "n.B");

    private final LakeFixture lake;

    SchemaChangesTest(@TempDir Path root) {
        lake = new LakeFixture(root);
        lake.create(ORDERS, 1, "");
        lake.set(TopicConfig.TABLE_SCHEMA, "true");
    }

    private Bytes encode(String subject, SchemaType format, String schema, String json) {
        return lake.register(subject, format, schema.replace('\'', '"')).apply(json.replace('\'', '"'));
    }

    private Bytes value(SchemaType format, String schema, String json) {
        return encode("orders-value", format, schema, json);
    }

    private static String withField(SchemaType format, String type) {
        return switch (format) {
            case AVRO -> record("{'name':'a','type':" + type.replace("$A", A).replace("$B", B) + "}");
            case JSON -> "{'properties':{'a':" + type + "}}";
            case PROTOBUF -> message(type + " a = 1" + (type.contains("Decimal") ? " " + scale(2) : "") + ";");
        };
    }

    private static String scale(int places) {
        return "[(confluent.field_meta) = {params: [{key: 'scale', value: '" + places + "'}]}]";
    }

    private static String record(String fields) {
        return "{'type':'record','name':'R','fields':[" + fields + "]}";
    }

    private static String message(String fields) {
        return "syntax = 'proto3'; import 'confluent/meta.proto'; import 'confluent/type/decimal.proto';"
                + " import 'google/type/date.proto'; import 'google/type/timeofday.proto';"
                + " message M { " + fields + " } enum E { X = 0; Y = 1; }";
    }

    private Bytes field(SchemaType format, String type, String json) {
        return value(format, withField(format, type), "{'a':" + json + "}");
    }

    private void copy(Bytes... values) {
        copy(Stream.of(values).map(value -> new NewRecord(0, Optional.empty(), Optional.of(value), List.of())));
    }

    private void copyTombstones(Bytes... keys) {
        copy(Stream.of(keys).map(key -> new NewRecord(0, Optional.of(key), Optional.empty(), List.of())));
    }

    private void copy(Stream<NewRecord> records) {
        lake.append(ORDERS, 0, records.toList());
        lake.run();
        assertThat(lake.progress(ORDERS).error()).isEmpty();
    }

    /** Adds a column as release 0.4.0 does: without tags. */
    private void addUntagged(String name, Type type) {
        lake.run();
        lake.table().updateSchema().addColumn(name, type).commit();
    }

    /** Returns the note and the typed cells of each row, without those that are NULL. */
    private List<String> rows() {
        return lake.rows().stream()
                .map(row -> row.struct().fields().stream()
                        .skip(TableSchema.FIXED.size() - 1)
                        .map(Types.NestedField::name)
                        .filter(name -> row.getField(name) != null)
                        .map(name -> name + "=" + LakeTest.shown(row.getField(name)))
                        .collect(Collectors.joining(" "))
                        .replace('"', '\''))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            AVRO; ['null','string']; 'a'; ['null','string','int']; {'string':'a'}; a=a
            AVRO; ['null','string']; 'a'; ['null','string','int']; {'int':5}; a__long=5
            AVRO; ['null','long']; 5; ['null','string','long']; {'long':5}; a=5
            AVRO; ['null','long']; 5; ['null','string','long']; {'string':'5'}; a__string=5
            AVRO; ['null',$A]; {'x':1}; ['null',$B,$A]; {'n.A':{'x':1}}; a=1
            AVRO; ['null',$A]; {'x':1}; ['null',$B,$A]; {'n.B':{'x':1}}; a__b=1
            AVRO; ['null','R']; {'a':null}; ['null','int','R']; {'R':{'a':null}}; a={'a':null}
            AVRO; 'null'; null; ['null','long']; 5; a__long=5
            AVRO; 'int'; 1; 'double'; 2.0; a=2
            AVRO; 'int'; 1; 'double'; 2.5; a__double=2.5
            AVRO; 'int'; 1; 'double'; -0.0; a__double=-0.0
            AVRO; 'int'; 1; 'double'; 1.0E300; a__double=1.0E300
            AVRO; 'double'; 1; ['double','long']; {'long':9007199254740993}; a__long=9007199254740993
            AVRO; 'long'; 1; {'type':'long','logicalType':'timestamp-millis'}; 0; a__timestamp=1970-01-01T00:00Z
            AVRO; 'string'; 'a'; 'bytes'; 'ÿ'; a__binary=ff
            AVRO; {'type':'array','items':'int'}; []; {'type':'array','items':'double'}; [1,2.5]; a__list_double=[1.0, 2.5]
            AVRO; {'type':'array','items':'int'}; []; {'type':'array','items':['int','string']}; [{'int':1}]; a=[1]
            AVRO; {'type':'map','values':$A}; {}; {'type':'map','values':[$A,$B]}; {'k':{'n.B':{'x':1}}}; a__map_union={k=null|1}
            JSON; {'type':'string'}; 'a'; {'type':['string','integer']}; 'a'; a=a
            JSON; {'type':'string'}; 'a'; {'type':['string','integer']}; 5; a__long=5
            JSON; {'type':'null'}; null; {'type':['null','integer']}; 5; a__long=5
            JSON; {'type':'string'}; 'a'; {}; 'a'; a=a
            JSON; {'type':'integer'}; 1; {}; '5'; a__json='5'
            JSON; {'type':'integer'}; 1; {'type':'number'}; 9007199254740993; a=9007199254740993
            JSON; {'type':'string','format':'date'}; '2026-05-20'; {'type':'string'}; '2026/5/20'; a__string=2026/5/20
            JSON; {'type':'string','format':'date'}; '2026-05-20'; {'type':'string'}; '2026-05-21'; a=2026-05-21
            JSON; {'properties':{'x':{'type':'integer'}}}; {}; {}; {'x':1}; a=1
            JSON; {'properties':{'x':{'type':'integer'}}}; {}; {}; {'x':1,'y':2}; a__json={'x':1,'y':2}
            PROTOBUF; int32; 1; E; 'Y'; a__string=Y
            PROTOBUF; E; 'Y'; int32; 1; a__long=1
            PROTOBUF; string; 'a'; repeated string; ['a']; a__list_string=[a]
            PROTOBUF; int64; 1; uint64; '18446744073709551615'; a__decimal_0=18446744073709551615
            """)
    void valueGoesToItsColumnIfThatHoldsItAndElseBesideIt(
            SchemaType format, String first, String firstJson, String second, String json, String cell) {
        copy(field(format, first, firstJson), field(format, second, json));

        assertThat(rows().get(1)).isEqualTo(cell);
    }

    @Test
    void fieldWithTheNameOfAColumnBesideAnotherGetsItsOwn() {
        String other = ",{'name':'a__double','type':'double','default':0}";

        copy(
                field(AVRO, "'int'", "1"),
                field(AVRO, "'double'", "1.5"),
                value(AVRO, record("{'name':'a','type':'double'}" + other), "{'a':2.5,'a__double':7}"));

        assertThat(rows()).containsExactly("a=1", "a__double=1.5", "a__double=2.5 a__double__2=7.0");
    }

    @Test
    void columnBesideAnotherNeverHasAReservedName() {
        copy(
                value(AVRO, record("{'name':'kafka','type':'int'}"), "{'kafka':1}"),
                value(AVRO, record("{'name':'kafka','type':'double'}"), "{'kafka':1.5}"));

        assertThat(rows()).containsExactly("kafka=1", "_kafka__double=1.5");
    }

    @Test
    void avroFieldKeepsItsColumnOverRenamesOfWhichOneHasNoRecord() {
        Bytes first = field(AVRO, "'int'", "1");
        value(AVRO, record("{'name':'b','aliases':['a'],'type':'int'}"), "{'b':2}");

        copy(first, value(AVRO, record("{'name':'c','aliases':['b'],'type':'int'}"), "{'c':3}"), first);

        assertThat(rows()).containsExactly("a=1", "a=3", "a=1");
    }

    @Test
    void protobufFieldKeepsItsColumnAlthoughAnotherTakesItsName() {
        copy(field(PROTOBUF, "int32", "1"), value(PROTOBUF, message("int32 a = 2; int32 b = 1;"), "{'a':2,'b':3}"));

        assertThat(rows()).containsExactly("a=1", "a=3 a__2=2");
    }

    @Test
    void untaggedColumnIsFoundAfterARenameInProtobuf() {
        field(PROTOBUF, "int32", "1");
        addUntagged("a", Types.LongType.get());

        copy(value(PROTOBUF, message("int32 b = 1;"), "{'b':2}"));

        assertThat(rows()).containsExactly("a=2");
    }

    @Test
    void secondColumnThatAnEarlierReleaseAddsForARenameIsFilledToo() {
        Bytes first = field(AVRO, "'int'", "1");
        Bytes renamed = value(AVRO, record("{'name':'b','aliases':['a'],'type':'int'}"), "{'b':2}");
        copy(first, renamed);

        addUntagged("b", Types.LongType.get());
        copy(renamed);

        assertThat(rows()).containsExactly("a=1", "a=2", "a=2 b=2");
    }

    @Test
    void structThatAnotherProgramHasDroppedDoesNotStopTheTable() {
        copy(field(AVRO, "'int'", "1"), field(AVRO, "[$A,'int']", "{'n.A':{'x':2}}"));
        lake.table().updateSchema().deleteColumn("a").commit();

        copy(field(AVRO, "[$A,'int']", "{'n.A':{'x':3}}"));

        assertThat(rows()).containsExactly("", "a__a=2", "a__a=3");
    }

    @Test
    void untaggedStringStaysPlainIfItsFieldWasAString() {
        field(AVRO, "['null','string']", "'a'");
        addUntagged("a", Types.StringType.get());

        copy(field(AVRO, "['null','string','int']", "{'string':'a'}"));

        assertThat(rows()).containsExactly("a=a");
    }

    @Test
    void untaggedStringStaysJsonIfItsFieldWasAlwaysAUnion() {
        addUntagged("a", Types.StringType.get());

        copy(field(AVRO, "['null','string','int']", "{'string':'a'}"));

        assertThat(rows()).containsExactly("a={'string':'a'}");
    }

    @Test
    void unionOfEventsGetsAStructForEachBranch() {
        String events = "[" + A + "," + B + ",'long']";

        copy(
                value(AVRO, events, "{'n.B':{'x':1}}"),
                value(AVRO, events, "{'n.A':{'x':2}}"),
                value(AVRO, events, "{'long':3}"));

        assertThat(rows()).containsExactly("b=1", "a=2", "value=3");
    }

    @Test
    void eventKeepsItsColumnsWhenItBecomesABranch() {
        String events = "[" + B + "," + A + "]";

        copy(value(AVRO, A, "{'x':1}"), value(AVRO, events, "{'n.A':{'x':2}}"), value(AVRO, events, "{'n.B':{'x':3}}"));

        assertThat(rows()).containsExactly("x=1", "x=2 a=2", "b=3");
    }

    @Test
    void untaggedJsonTextOfEventsGoesOnBesideTheStructs() {
        addUntagged("value", Types.StringType.get());

        copy(value(AVRO, "[" + A + "," + B + "]", "{'n.B':{'x':1}}"));

        assertThat(rows()).containsExactly("value={'n.B':{'x':1}} b=1");
    }

    @Test
    void branchOfOneOfIsFoundByValidationAndNamedByWhatItHas() {
        String events = """
                {'definitions':{'Big':{'properties':{'n':{'type':'integer','minimum':10}},'required':['n']}},'oneOf':[
                  {'$ref':'#/definitions/Big'},
                  {'title':'Small','properties':{'n':{'type':'integer','maximum':9}},'required':['n']},
                  {'properties':{'kind':{'const':'order.paid'}},'required':['kind']},
                  {'properties':{'why':{'type':'string'}},'required':['why']}]}
                """;
        Bytes big = value(JSON, events, "{'n':10}");

        copy(
                big,
                value(JSON, events, "{'n':9}"),
                value(JSON, events, "{'kind':'order.paid'}"),
                value(JSON, events, "{'why':'x'}"),
                Bytes.concat(List.of(big.slice(0, 5), Bytes.utf8("{}"))));

        assertThat(rows())
                .containsExactly(
                        "big=10",
                        "small=9",
                        "order_paid=order.paid",
                        "with_why=x",
                        "kafka_error=kafka_value: matches no branch of its union");
    }

    @Test
    void branchWithoutANameKeepsItsColumnWhenOthersAreAdded() {
        String second = anyOf("x", "y", "x z");
        String third = anyOf("y z", "x", "y", "x z");

        copy(
                value(JSON, anyOf("x", "y"), "{'x':1}"),
                value(JSON, second, "{'x':2}"),
                value(JSON, second, "{'x':3,'z':3}"),
                value(JSON, third, "{'x':4,'z':4}"),
                value(JSON, third, "{'y':5,'z':5}"),
                value(JSON, anyOf("x y", "y z", "x", "y", "x z"), "{'x':6,'y':6}"));

        assertThat(rows())
                .containsExactly("with_x=1", "with_x=2", "with_z=3|3", "with_z=4|4", "option_1=5|5", "option_1__2=6|6");
    }

    @Test
    void branchWithoutANameKeepsItsColumnWhenItGainsAProperty() {
        String second = anyOf("a? x", "b? x y", "c? z?");

        copy(
                value(JSON, anyOf("x", "x y", "z?"), "{'x':1}"),
                value(JSON, second, "{'x':2}"),
                value(JSON, second, "{'z':3}"));

        assertThat(rows()).containsExactly("option_1=1|null", "option_1=2|null", "with_z=3|null");
    }

    /** Returns a union of closed objects with these integers. A question mark makes one optional. */
    private static String anyOf(String... objects) {
        return Stream.of(objects)
                .map(names -> "{'type':'object','additionalProperties':false,'properties':{%s},'required':[%s]}"
                        .formatted(
                                names.replaceAll("(\\w)\\??", "'$1':{'type':'integer'}"),
                                names.replaceAll("\\w\\? ?", "").replaceAll("\\w", "'$0'"))
                        .replace(' ', ','))
                .collect(Collectors.joining(",", "{'anyOf':[", "]}"));
    }

    @Test
    void objectWithCommonPropertiesGetsThoseOfItsBranchesToo() {
        String events = """
                {'properties':{'id':{'type':'integer'}},'oneOf':[
                  {'properties':{'x':{'type':'integer'}},'required':['x']},
                  {'properties':{'x':{'type':'string'},'y':{'type':'boolean'}},'required':['y']}]}
                """;

        copy(value(JSON, events, "{'id':1,'x':2}"), value(JSON, events, "{'id':3,'x':'a','y':true}"));

        assertThat(rows()).containsExactly("id=1 x=2", "id=3 y=true x__string=a");
    }

    @Test
    void unionsThatMultiplyInListsEndAtTheLimits() {
        String list = "{'type':'array','items':{'$ref':'#'},'maxItems':%d}";
        String schema =
                Stream.of(1, 2, 3, 4, 5, 6).map(list::formatted).collect(Collectors.joining(",", "{'anyOf':[", "]}"));

        copy(value(JSON, schema, "[[]]"));

        assertThat(rows()).singleElement().asString().startsWith("value=[");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            AVRO; {'type':'int','connect.name':'io.debezium.time.Date'}; -1; a=-1 a__date=1969-12-31
            AVRO; {'type':'long','connect.name':'io.debezium.time.MicroTime'}; 1000001; a=1000001 a__time=00:00:01.000001
            AVRO; {'type':'long','connect.name':'io.debezium.time.MicroTime'}; -1; kafka_error=a__time: not a time a=-1
            AVRO; {'type':'int','logicalType':'time-millis','connect.name':'org.apache.kafka.connect.data.Time'}; 0; a=00:00:00 a__time=00:00:00
            AVRO; {'type':'int','logicalType':'date','connect.name':'org.apache.kafka.connect.data.Date'}; 0; a=1970-01-01
            AVRO; {'type':'string','connect.name':'io.debezium.time.ZonedTimestamp'}; '2026-05-20T18:00:00+02:00'; a=2026-05-20T18:00:00+02:00 a__timestamp=2026-05-20T16:00Z
            AVRO; {'type':'array','items':{'type':'int','connect.name':'io.debezium.time.Date'}}; [0]; a=[0] a__list_date=[1970-01-01]
            AVRO; {'type':'bytes','connect.name':'org.apache.kafka.connect.data.Decimal','connect.parameters':{'scale':'2'}}; 'ÿ'; a=ff a__decimal_2=-0.01
            AVRO; {'type':'record','name':'V','connect.name':'io.debezium.data.VariableScaleDecimal','fields':[{'name':'scale','type':'int'},{'name':'value','type':'bytes'}]}; {'scale':1,'value':'a'}; a=1|61 a__decimal_18=9.700000000000000000
            JSON; {'type':'integer','title':'org.apache.kafka.connect.data.Timestamp'}; 1; a=1 a__timestamp=1970-01-01T00:00:00.001Z
            JSON; {'oneOf':[{'type':'null'},{'type':'number','title':'org.apache.kafka.connect.data.Decimal','connect.parameters':{'scale':'2'}}]}; 1.1; a=1.1 a__decimal_2=1.10
            PROTOBUF; confluent.type.Decimal; {'value':'/w==','scale':2}; a=ff|0|2 a__decimal_2=-0.01
            PROTOBUF; google.type.Date; {'year':2026,'month':5,'day':20}; a=2026|5|20 a__date=2026-05-20
            PROTOBUF; google.type.TimeOfDay; {'hours':4}; a=4|0|0|0 a__time=04:00:00
            """)
    void typeOfConnectAlsoFillsAColumnOfItsSqlType(SchemaType format, String type, String json, String cells) {
        copy(field(format, type, json));

        assertThat(rows()).containsExactly(cells);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            AVRO; {'type':'bytes','logicalType':'decimal','precision':65,'scale':30}; 1.5; a=1.500000000000000000000000000000
            AVRO; {'type':'bytes','logicalType':'decimal','precision':65,'scale':30}; 123456789.5; a__string=123456789.500000000000000000000000000000
            AVRO; {'type':'array','items':{'type':'bytes','logicalType':'decimal','precision':39}}; [1,1e38]; a__list_string=[1, 100000000000000000000000000000000000000]
            AVRO; {'type':'record','name':'V','connect.name':'io.debezium.data.VariableScaleDecimal','fields':[{'name':'scale','type':'int'},{'name':'value','type':'bytes'}]}; {'scale':20,'value':'a'}; a=20|61 a__string=9.7E-19
            JSON; {'type':'string','title':'org.apache.kafka.connect.data.Decimal','connect.parameters':{'scale':'38','connect.decimal.precision':'77'}}; 'cNjy/IfKJrcOTzNgAAAAAA=='; a=cNjy/IfKJrcOTzNgAAAAAA== a__string=1.50000000000000000000000000000000000000
            """)
    void decimalThatItsSqlTypeCannotHoldIsKeptAsText(SchemaType format, String type, String json, String cells) {
        copy(field(format, type, json));

        assertThat(rows()).containsExactly(cells);
    }

    @ParameterizedTest
    @CsvSource({"_deleted, _deleted_", "@file, _file_", "_Partition, _partition_", "_row_id, _row_id_", "_id, _id"})
    void fieldWithAReservedNameGetsAnotherColumn(String field, String column) {
        copy(value(JSON, "{'properties':{'" + field + "':{'type':'integer'}}}", "{'" + field + "':1}"));

        assertThat(rows()).containsExactly(column + "=1");
    }

    @Test
    void branchThatAvoidsADeclaredColumnGetsNoReservedName() {
        lake.declare("file string /other");

        copy(value(AVRO, "[" + A.replace("n.A", "File") + "," + B + "]", "{'File':{'x':1}}"));

        assertThat(rows()).containsExactly("_file_=1");
    }

    @Test
    void untaggedColumnWithAReservedNameIsFilledBeforeAndAfterItsRepair() {
        addUntagged("_pos", Types.LongType.get());
        addUntagged("_file", Types.LongType.get());
        copy(value(AVRO, record("{'name':'_pos','type':'long'}"), "{'_pos':1}"));
        assertThat(rows()).containsExactly("_pos=1");

        lake.log.tableAdmin().repair(new TopicName(ORDERS));
        lake.run();
        copy(encode("other", AVRO, record("{'name':'_file','type':'long'}"), "{'_file':2}"));

        assertThat(rows()).containsExactly("_pos_=1", "_file_=2");
    }

    @Test
    void timesOfTwoPrecisionsShareOneColumn() {
        String type = "{'type':'long','connect.name':'io.debezium.time.%s'}";

        copy(
                field(AVRO, type.formatted("Timestamp"), "1000"),
                field(AVRO, type.formatted("MicroTimestamp"), "1000000"));

        assertThat(rows())
                .containsExactly(
                        "a=1000 a__local_timestamp=1970-01-01T00:00:01",
                        "a=1000000 a__local_timestamp=1970-01-01T00:00:01");
    }

    @Test
    void keyKeepsItsIdentityOverChangesOfItsSchema() {
        copyTombstones(
                encode("orders-key", AVRO, record("{'name':'id','type':'int'}"), "{'id':1}"),
                encode("orders-key", AVRO, record("{'name':'id','type':'long'}"), "{'id':1}"),
                encode("orders-key", AVRO, record("{'name':'k','aliases':['id'],'type':'double'}"), "{'k':1}"),
                encode(
                        "orders-key",
                        AVRO,
                        record("{'name':'k','type':'double'}").replace("'R'", "'S','aliases':['R']"),
                        "{'k':1}"));

        assertThat(rows()).hasSize(4).containsOnly("kafka_identity=R{'id':'1'} kafka_key_id=1");
    }

    @Test
    void renamedKeyKeepsItsIdentityWithoutItsFirstAlias() {
        copyTombstones(Stream.of("'n.A'", "'n.B','aliases':['A']", "'n.B'", "'n.C','aliases':['B']")
                .map(name -> encode("orders-key", AVRO, A.replace("'n.A'", name), "{'x':1}"))
                .toArray(Bytes[]::new));

        assertThat(rows()).hasSize(4).containsOnly("kafka_identity=n.A{'x':'1'} kafka_key_x=1");
    }

    @Test
    void keysOfTwoTypesWithTheSameFieldsStayApart() {
        copyTombstones(encode("a", AVRO, A, "{'x':1}"), encode("b", AVRO, B, "{'x':1}"));

        assertThat(rows())
                .containsExactly(
                        "kafka_identity=n.A{'x':'1'} kafka_key_x=1", "kafka_identity=n.B{'x':'1'} kafka_key_x=1");
    }

    @Test
    void keyThatIsALongIsNotTakenForOneWithTheSchemaOfTheValues() {
        Bytes likeALong = field(PROTOBUF, "int32", "1");
        Bytes key = encode("orders-key", PROTOBUF, message("int32 id = 1;"), "{'id':1}");
        assertThat(List.of(likeALong.size(), key.size())).containsOnly(Long.BYTES);

        copyTombstones(likeALong, key);

        assertThat(rows()).containsExactly("", "kafka_identity=M{'id':'1'} kafka_key_id=1");
    }

    @Test
    void keyHasNoIdentityUnlessItsColumnsHoldAllOfIt() {
        String schema = "{'properties':{'id':{'type':'number'},'at':{'type':'string','format':'date-time'}}}";

        copyTombstones(
                encode("orders-key", JSON, schema, "{'id':1,'other':2}"),
                encode("orders-key", JSON, schema, "{'id':9007199254740993}"),
                encode("orders-key", JSON, schema, "{'at':'1970-01-01T00:00:00.000000001Z'}"),
                Bytes.wrap(new byte[] {0, 0, 0, 0, 1, -1, -1, -1}),
                Bytes.utf8("plain"));

        assertThat(rows())
                .containsExactly(
                        "kafka_key_id=1.0",
                        "kafka_key_id=9.007199254740992E15",
                        "kafka_key_at=1970-01-01T00:00Z",
                        "",
                        "");
    }
}
