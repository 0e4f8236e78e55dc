package io.tidemark.schemas.record;

import static io.tidemark.schemas.record.TestCodec.assertMisfit;
import static io.tidemark.schemas.record.TestCodec.avro;
import static io.tidemark.schemas.record.TestCodec.hex;
import static io.tidemark.schemas.record.TestCodec.quoted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AvroCodecTest {
    private static final String DECIMAL = "{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}";
    private static final String MILLIS = "{'type':'long','logicalType':'timestamp-millis'}";
    private static final String ORDER = """
        {'type':'record','name':'Order','fields':[
          {'name':'id','type':'int'},
          {'name':'note','type':['null','string']},
          {'name':'items','default':[],'type':{'type':'array','items':
            {'type':'record','name':'Item','fields':[{'name':'price','type':%s}]}}}]}""".formatted(DECIMAL);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'long' | -9223372036854775808 | ffffffffffffffffff01",
                "'float' | 0.1 | cdcccc3d",
                "'double' | -0.0 | 0000000000000080",
                "'double' | 'NaN' | 000000000000f87f",
                "'string' | 'ä\\n' | 06c3a40a",
                "'bytes' | '\\u0000ÿ' | 00ff",
                "{'type':'bytes','connect.name':'Raw'} | 'hi' | 6869",
                "['null','bytes'] | 'hi' | 02 04 6869",
                "['null','string'] | 'a' | 020261",
                "['string','null'] | null | 02",
                "['null','int','string'] | {'string':'a'} | 040261",
                "['null','int','string'] | null | 00",
                "['int',{'type':'enum','name':'a.E','symbols':['X','Y']}] | {'a.E':'Y'} | 0202",
                "['null',{'type':'map','values':'int'}] | {'map':1} | 02 02 066d6170 02 00",
                DECIMAL + " | -12.50 | fb1e",
                "['null'," + DECIMAL + "] | -12.50 | 02 04 fb1e",
                "{'type':'fixed','name':'D','size':3,'logicalType':'decimal','precision':6,'scale':2} | -0.01 | ffffff",
                "{'type':'int','logicalType':'date'} | '1969-12-31' | 01",
                "{'type':'int','logicalType':'time-millis'} | '00:00:01' | d00f",
                "{'type':'int','logicalType':'time-millis'} | -1 | 01",
                MILLIS + " | '1969-12-31T23:59:59.999Z' | 01",
                MILLIS + " | '+292278994-08-17T07:12:55.807Z' | feffffffffffffffff01",
                "{'type':'long','logicalType':'timestamp-nanos'} | '1970-01-01T00:00:00.000000001Z' | 02",
                "{'type':'long','logicalType':'local-timestamp-micros'} | '1970-01-01T00:00:00.000001' | 02",
            })
    void jsonAndBytesConvertIntoEachOther(String schema, String json, String bytes) {
        assertThat(avro(schema).decode(hex(bytes))).isEqualTo(quoted(json));
        assertThat(avro(schema).encode(json)).isEqualTo(hex(bytes));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'int' | 1.0 | 1",
                "['null','string'] | {'string':'a'} | 'a'",
                "['null',{'type':'map','values':'int'}] | {'map':{'a':1}} | {'a':1}",
                DECIMAL + " | '12.5' | 12.50",
                DECIMAL + " | 1e1 | 10.00",
                MILLIS + " | '1970-01-01 02:00:01+02' | '1970-01-01T00:00:01Z'",
                MILLIS + " | '1970-01-01T05:30:01.000+0530' | '1970-01-01T00:00:01Z'",
                "{'type':'long','logicalType':'local-timestamp-millis'} | '2026-05-20 14:30:00' | '2026-05-20T14:30:00'",
                MILLIS + " | 1000 | '1970-01-01T00:00:01Z'",
                MILLIS + " | '1970-01-01T02:00:01+02:00' | '1970-01-01T00:00:01Z'",
                "'double' | 110000000000000000000000 | 1.1E23",
            })
    void otherSpellingIsEncodedAsTheUsualOne(String schema, String given, String usual) {
        assertThat(avro(schema).decode(avro(schema).encode(given))).isEqualTo(quoted(usual));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'int' | 1.5 | $: expected a 32-bit integer, but found 1.5",
                "'int' | 2147483648 | $: expected a 32-bit integer",
                "'long' | '1' | $: expected a 64-bit integer, but found '1'",
                "'float' | 16777217 | $: a float cannot hold 16777217 without rounding",
                "'float' | 1e39 | $: a float cannot hold",
                "'double' | 1e-399 | $: a double cannot hold",
                "'double' | 1e999999999 | $: the exponent of a number is too large",
                "'bytes' | '€' | $: expected bytes as a string",
                "'string' | '\\ud800' | $: the string has an unpaired surrogate",
                "{'type':'fixed','name':'F','size':2} | 'a' | $: expected 2 bytes, but found 1",
                "{'type':'enum','name':'E','symbols':['X']} | 'x' | $: expected a symbol of the enum E",
                "['int','string'] | 1 | $: expected an object with one field that names a branch (int, string)",
                DECIMAL + " | 1.005 | $: 1.005 would be rounded to 2 decimal places",
                DECIMAL + " | 100 | $: 100 does not fit into a decimal with precision 4 and scale 2",
                DECIMAL + " | '\\u0004â' | $: expected a decimal number",
                MILLIS + " | '2026-05-20T14:30:00.0001Z' | $: '2026-05-20T14:30:00.0001Z' would be rounded to millis",
                MILLIS + " | '2026-02-30 14:30:00Z' | $: expected a time with a time zone",
                MILLIS + " | '2026-05-20T14:30:00' | $: expected a time with a time zone",
                "{'type':'long','logicalType':'timestamp-nanos'} | '2300-01-01T00:00:00Z' | $: expected a 64-bit integer",
                "{'type':'map','values':'int'} | {'a':1,'a':2} | $.a: the field appears twice",
            })
    void jsonThatWouldChangeIsRefusedWithItsCause(String schema, String json, String message) {
        assertMisfit(() -> avro(schema).encode(json), message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'id':1,'nots':'a'} | $.nots: the record Order has no such field",
                "{} | $.id: the field is missing, and has no default",
                "{'id':1,'note':5} | $.note: expected a string, but found 5",
                "{'id':1,'items':[{'price':1},{'price':true}]} | $.items[1].price: expected a decimal number",
            })
    void misfitInARecordNamesItsPath(String json, String message) {
        assertMisfit(() -> avro(ORDER).encode(json), message);
    }

    @Test
    void missingFieldsGetTheirDefaultsInAvrosOwnForm() {
        TestCodec codec = avro("""
            {'type':'record','name':'R','fields':[
              {'name':'optional','type':['null','int']},
              {'name':'union','type':['int','string'],'default':7},
              {'name':'sloppy','type':['null','string'],'default':'a'},
              {'name':'decimal','type':%s,'default':'\\u0001'}]}""".formatted(DECIMAL));

        assertThat(codec.decode(codec.encode("{}")))
                .isEqualTo(quoted("{'optional':null,'union':{'int':7},'sloppy':'a','decimal':0.01}"));
    }

    @Test
    void defaultOfTheWrongTypeFailsOnlyIfItIsNeeded() {
        TestCodec codec = avro("{'type':'record','name':'R','fields':[{'name':'a','type':'int','default':null}]}");

        assertThat(codec.encode("{'a':1}")).isEqualTo(hex("02"));
        assertMisfit(() -> codec.encode("{}"), "$.a: the field is missing, and its default does not match its type");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "02 00 00 00 | $: the value ends after 3 of 4 bytes",
                "02 04 | $.note: the union has no branch 2",
                "02 02 02ff 00 | $.note: the text is not UTF-8",
                "02 02 01 | $.note: a length is negative",
                "02 00 04 0201 feffffff0f | $.items[1].price: the data ends too early",
                "8080808010 | $.id: an int has more than 32 bits",
            })
    void damagedBytesFailDecodingAndValidationAlike(String bytes, String message) {
        assertMisfit(() -> avro(ORDER).decode(hex(bytes)), message);
        assertMisfit(() -> avro(ORDER).check(hex(bytes)), message);
    }

    @Test
    void depth64IsDecodedButNot65() {
        TestCodec list = avro("{'type':'record','name':'N','fields':[{'name':'n','type':['null','N']}]}");

        assertThat(list.decode(hex("02".repeat(63) + "00")))
                .isEqualTo(quoted("{'n':".repeat(64) + "null" + "}".repeat(64)));
        assertThatThrownBy(() -> list.decode(hex("02".repeat(64) + "00")))
                .hasMessageEndingWith("more than 64 levels deep");
    }
}
