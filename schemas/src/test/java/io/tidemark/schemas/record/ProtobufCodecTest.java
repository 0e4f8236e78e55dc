package io.tidemark.schemas.record;

import static io.tidemark.schemas.record.TestCodec.assertMisfit;
import static io.tidemark.schemas.record.TestCodec.hex;
import static io.tidemark.schemas.record.TestCodec.protobuf;
import static io.tidemark.schemas.record.TestCodec.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.tidemark.Exhaustive;
import io.tidemark.schemas.protobuf.ProtobufSchema;
import io.tidemark.store.SeededTestRunner;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

final class ProtobufCodecTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final ProtobufSchema ALL = ProtobufSchema.parse(quoted("""
        syntax = 'proto3';
        import 'google/protobuf/any.proto';
        import 'google/protobuf/duration.proto';
        import 'google/protobuf/field_mask.proto';
        import 'google/protobuf/struct.proto';
        import 'google/protobuf/timestamp.proto';
        import 'google/protobuf/wrappers.proto';
        message All {
          int32 order_id = 1; int64 b = 2; uint32 c = 3; uint64 d = 4; sint32 e = 5; sint64 f = 6;
          fixed32 g = 7; fixed64 h = 8; sfixed32 i = 9; sfixed64 j = 10; float k = 11; double l = 12;
          bool m = 13; string text = 14; bytes data = 15; Colour colour = 16; optional int32 q = 17;
          repeated sint32 numbers = 18; repeated string texts = 19; repeated Item items = 20; Item item = 21;
          map<uint64, Item> by_number = 22; map<bool, string> by_flag = 23;
          oneof choice { string name = 24; Item chosen = 25; }
          google.protobuf.Timestamp at = 26; google.protobuf.Duration span = 27; google.protobuf.Any any = 28;
          google.protobuf.Struct struct = 29; google.protobuf.Int64Value wrapped = 30;
          google.protobuf.FieldMask mask = 31; google.protobuf.Value value = 32;
          enum Colour { RED = 0; BLUE = 1; }
          message Item { int32 price = 1; repeated int32 sizes = 2; }
        }
        message Second {
          repeated TagsEntry tags = 1;
          message TagsEntry { option map_entry = true; string key = 1; string value = 2; }
          message Inner { string s = 1; }
        }"""), List.of());
    private static final TestCodec CODEC = TestCodec.of(ALL);
    private static final Descriptor TYPE = ALL.file().getMessageTypes().get(0);
    private static final JsonFormat.TypeRegistry TYPES =
            JsonFormat.TypeRegistry.newBuilder().add(TYPE).build();

    private static final List<String> SAMPLES = Stream.of(
                    "{}",
                    "{'mask':'orderId,item.price'}",
                    "{'order_id':-1,'b':'-9223372036854775808','c':4294967295,'d':'18446744073709551615','e':-2,'f':'-3'}",
                    "{'g':4294967295,'h':'18446744073709551615','i':-1,'j':'-1','k':0.1,'l':'-Infinity'}",
                    "{'m':true,'text':'ä\\n','data':'AP8=','colour':'BLUE','q':0}",
                    "{'order_id':7,'text':'other','colour':7}",
                    "{'numbers':[1,-1],'texts':['','a'],'items':[{},{'price':1}],'item':{'sizes':[1]}}",
                    "{'item':{'price':2,'sizes':[3]},'chosen':{'price':1}}",
                    "{'by_number':{'18446744073709551615':{'price':1},'0':{}},'by_flag':{'false':''}}",
                    "{'name':''}",
                    "{'chosen':{'sizes':[2]}}",
                    "{'at':'0001-01-01T00:00:00.000001Z','span':'-0.500s','wrapped':'0'}",
                    "{'at':'2026-05-20T14:30:00Z','span':'-3s','value':null}",
                    "{'struct':{'a':[1.5,null,'x',{'b':true},[]]},'value':{}}",
                    "{'any':{'@type':'type.googleapis.com/All.Item','price':1}}",
                    "{'any':{'@type':'type.googleapis.com/google.protobuf.Duration','value':'1s'}}")
            .map(TestCodec::quoted)
            .toList();

    @ParameterizedTest
    @FieldSource("SAMPLES")
    void standardJsonGivesTheBytesOfProtobufJavaAndBack(String json) throws IOException {
        DynamicMessage.Builder expected = DynamicMessage.newBuilder(TYPE);
        JsonFormat.parser().usingTypeRegistry(TYPES).merge(json, expected);

        byte[] encoded = CODEC.encode(json);

        assertThat(DynamicMessage.parseFrom(TYPE, withoutIndex(encoded))).isEqualTo(expected.build());
        assertThat(CODEC.decode(encoded)).isEqualTo(json);
        CODEC.check(encoded);
    }

    /** Messages that follow each other are one message: values are replaced, lists are joined, and messages merged. */
    @Test
    @Exhaustive
    void joinedAndDamagedMessagesDecodeAsInProtobufJava() throws InterruptedException {
        SeededTestRunner.forEach(100, 10_000, seed -> {
            Random random = new Random(seed);
            ByteArrayOutputStream joined = new ByteArrayOutputStream();
            joined.write(MessageIndexes.FIRST_MESSAGE);
            // JsonFormat prints a damaged mask as invalid JSON, so the first two samples stay out.
            random.ints(4, 2, SAMPLES.size())
                    .forEach(i -> joined.writeBytes(withoutIndex(CODEC.encode(SAMPLES.get(i)))));
            byte[] data = joined.toByteArray();
            assertThat(decoded(data)).isEqualTo(printed(data));
            CODEC.check(data);

            int position = 1 + random.nextInt(data.length - 1);
            // protobuf-java takes each varint of ten bytes for negative, whatever its last byte is.
            data[position] ^=
                    (byte) (data[position] == 1 && data[position - 1] < 0 ? 2 : 1 << random.nextInt(Byte.SIZE));
            // Each of the two refuses some damage that the other one skips.
            decoded(data)
                    .ifPresent(json ->
                            printed(data).ifPresent(expected -> assertThat(json).isEqualTo(expected)));
        });
    }

    private static Optional<JsonNode> decoded(byte[] data) {
        try {
            return Optional.of(comparable(CODEC.decode(data)));
        } catch (MisfitException _) {
            return Optional.empty();
        }
    }

    private static Optional<JsonNode> printed(byte[] data) {
        try {
            return Optional.of(comparable(JsonFormat.printer()
                    .usingTypeRegistry(TYPES)
                    .preservingProtoFieldNames()
                    .print(DynamicMessage.parseFrom(TYPE, withoutIndex(data)))));
        } catch (InvalidProtocolBufferException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** The two print a float with different numbers of digits. */
    private static JsonNode comparable(String json) {
        try {
            ObjectNode message = (ObjectNode) JSON.readTree(json);
            return message.put("k", Float.parseFloat(message.path("k").asText("0")));
        } catch (IOException e) {
            throw new AssertionError(json, e);
        }
    }

    private static byte[] withoutIndex(byte[] encoded) {
        return Arrays.copyOfRange(encoded, 1, encoded.length);
    }

    @Test
    void keyHasTheSameBytesInAnyOrderAndSpellingOfItsFields() {
        assertThat(CODEC.encode("{'text':'a','b':0,'item':null,'orderId':'1'}")).isEqualTo(hex("00 0801 720161"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'order':1} | $.order: the message All has no such field",
                "{'order_id':1,'orderId':1} | $.orderId: the field appears under both of its names",
                "{'name':'a','chosen':{}} | $.chosen: another member of the oneof choice is already set",
                "{'items':[{},{'price':1.5}]} | $.items[1].price: expected a 32-bit integer, but found 1.5",
                "{'c':-1} | $.c: expected an unsigned 32-bit integer",
                "{'text':1} | $.text: expected a string, but found 1",
                "{'colour':'blue'} | $.colour: expected a value of the enum Colour",
                "{'data':'*'} | $.data: expected base64",
                "{'by_number':{'x':{}}} | $.by_number.x: expected an unsigned 64-bit integer",
                "{'at':'2026-05-20'} | $.at: expected a time with a time zone",
                "{'span':'1.0000000001s'} | $.span: expected a duration",
                "{'any':{'@type':'x/Unknown','a':1}} | $.any: the schema does not import this type",
            })
    void misfitNamesItsPathAndCause(String json, String message) {
        assertMisfit(() -> CODEC.encode(json), message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "00 0801 | {'order_id':1}",
                "0200 0801 | {'order_id':1}",
                "0801 | {'order_id':1}",
                "`` | {}",
                "00 0800 c03e01 | {}",
                "0202 0a06 0a0161 120162 | {'tags':{'a':'b'}}",
                "040202 0a0161 | {'s':'a'}",
                "040200 0a0161 | {'s':'a'}",
                "00 e20108 0a0178 1203 010203 | {'any':{'@type':'x','value':'AQID'}}",
            })
    void indexesChooseTheMessageAndInvalidOnesMeanTheFirst(String bytes, String json) {
        assertThat(CODEC.decode(hex(bytes))).isEqualTo(quoted(json));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "00 0a00 | $.order_id: the data has the wire type 2, but the field needs 0",
                "00 7201ff | $.text: the text is not UTF-8",
                "00 a20100 a201020880 | $.items[1].price: the data ends too early",
                "00 00 | $: the data has an invalid field number",
            })
    void damagedBytesFailDecodingAndValidationAlike(String bytes, String message) {
        assertMisfit(() -> CODEC.decode(hex(bytes)), message);
        assertMisfit(() -> CODEC.check(hex(bytes)), message);
    }

    @Test
    void missingRequiredFieldIsNeitherEncodedNorValid() {
        TestCodec codec = protobuf("syntax = 'proto2'; message M { required int32 id = 1; }");

        assertThat(codec.encode("{'id':0}")).isEqualTo(hex("00 0800"));
        assertMisfit(() -> codec.encode("{}"), "$.id: the field is required, but missing");
        assertMisfit(() -> codec.check(hex("00")), "$.id: the field is required, but missing");
    }

    @Test
    void ownTypeWithAWellKnownNameIsAnOrdinaryMessage() {
        TestCodec codec = protobuf("syntax = 'proto3'; package google.protobuf; message Timestamp { string a = 5; }");

        assertThat(codec.decode(codec.encode("{'a':'x'}"))).isEqualTo(quoted("{'a':'x'}"));
    }
}
