package io.tidemark.schemas.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.common.Bytes;
import io.tidemark.fuzz.FuzzedParser;
import io.tidemark.schemas.avro.AvroSchema;
import io.tidemark.schemas.protobuf.ProtobufSchema;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Decodes or encodes a value of Avro or Protobuf, as two bits of the first byte say. What is decoded must be JSON, and
 * what is encoded must pass the validation.
 */
public final class FuzzedRecordValues implements FuzzedParser {
    private static final int PROTOBUF = 1;
    private static final int ENCODE = 2;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Codec avro = Codec.of(AvroSchema.parse("""
            {"type":"record","name":"Order","fields":[
            {"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}},
            {"name":"at","type":{"type":"long","logicalType":"timestamp-micros"}},
            {"name":"day","type":{"type":"int","logicalType":"date"}},
            {"name":"time","type":{"type":"int","logicalType":"time-millis"}},
            {"name":"parts","type":{"type":"array","items":["null","boolean","float","double","string","bytes","Order",
              {"type":"fixed","name":"F","size":2},{"type":"enum","name":"E","symbols":["X"]},
              {"type":"map","values":{"type":"array","items":"null"}}]}}]}
            """, List.of()), _ -> {});

    private final Codec protobuf = Codec.of(ProtobufSchema.parse("""
            syntax = "proto3";
            import "google/protobuf/any.proto"; import "google/protobuf/duration.proto";
            import "google/protobuf/field_mask.proto"; import "google/protobuf/struct.proto";
            import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
            message Order {
              enum State { NEW = 0; DONE = 1; }
              repeated sint64 ids = 1; map<uint32, Order> parts = 2; bytes raw = 3;
              oneof paid { State state = 4; float sum = 5; }
              google.protobuf.Timestamp at = 6; google.protobuf.Duration took = 7; google.protobuf.Value free = 8;
              google.protobuf.Any any = 9; google.protobuf.FieldMask mask = 10; google.protobuf.StringValue note = 11;
            }
            """, List.of()), _ -> {});

    @Override
    public List<byte[]> examples() {
        byte[] forAvro = """
                {"price":12.50,"at":"2026-05-20T14:30:00Z","day":"2026-05-20","time":"14:30:00",
                "parts":[null,{"float":1.5},{"string":"é"},{"F":"ab"},{"E":"X"},{"map":{"a":[null]}}]}
                """.getBytes(UTF_8);
        byte[] forProtobuf = """
                {"ids":[-1,"2"],"parts":{"1":{"sum":1.5}},"raw":"AQI=","state":"DONE","at":"2026-05-20T14:30:00Z",
                "took":"1.5s","free":{"a":[1,null]},"any":{"@type":"a/Order","note":"é"},"mask":"a.bC"}
                """.getBytes(UTF_8);
        return List.of(
                input(0, encode(avro, forAvro)),
                input(PROTOBUF, encode(protobuf, forProtobuf)),
                input(ENCODE, forAvro),
                input(ENCODE | PROTOBUF, forProtobuf));
    }

    private static byte[] input(int kind, byte[] data) {
        byte[] input = new byte[1 + data.length];
        input[0] = (byte) kind;
        System.arraycopy(data, 0, input, 1, data.length);
        return input;
    }

    @Override
    public boolean parse(byte[] input) throws IOException {
        if (input.length == 0) {
            return false;
        }
        Codec codec = (input[0] & PROTOBUF) == 0 ? avro : protobuf;
        byte[] data = Arrays.copyOfRange(input, 1, input.length);
        byte[] encoded;
        try {
            if ((input[0] & ENCODE) == 0) {
                JSON.readTree(decode(codec, data));
                codec.check(tagged(data));
                return true;
            }
            encoded = encode(codec, data);
        } catch (MisfitException refused) {
            return false;
        }
        codec.check(tagged(encoded));
        return true;
    }

    private static byte[] encode(Codec codec, byte[] json) {
        try (ByteOutput out = new ByteOutput(0)) {
            JsonValues.withTree(json, value -> codec.encode(value, out));
            return out.toBytes().toByteArray();
        }
    }

    private static byte[] decode(Codec codec, byte[] data) {
        try (ByteOutput out = new ByteOutput(0)) {
            JsonValues.write(out, json -> codec.decode(tagged(data), json));
            return out.toBytes().toByteArray();
        }
    }

    private static TaggedBytes tagged(byte[] data) {
        return new TaggedBytes(new SchemaTag.Id(1), Optional.empty(), Bytes.wrap(data));
    }
}
