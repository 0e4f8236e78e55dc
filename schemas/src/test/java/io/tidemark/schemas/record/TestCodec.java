package io.tidemark.schemas.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.schemas.avro.AvroSchema;
import io.tidemark.schemas.format.ParsedSchema;
import io.tidemark.schemas.json.JsonSchemaDocument;
import io.tidemark.schemas.protobuf.ProtobufSchema;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** A codec for texts. In schemas and JSON, ' stands for ". Bytes are hexadecimal, and have no tag. */
record TestCodec(Codec codec) {
    static TestCodec avro(String schema) {
        return of(AvroSchema.parse(quoted(schema), List.of()));
    }

    static TestCodec protobuf(String schema) {
        return of(ProtobufSchema.parse(quoted(schema), List.of()));
    }

    static TestCodec jsonSchema(String schema) {
        return of(JsonSchemaDocument.parse(quoted(schema), List.of()));
    }

    static TestCodec of(ParsedSchema schema) {
        return new TestCodec(Codec.of(schema, _ -> {}));
    }

    static String quoted(String text) {
        return text.replace('\'', '"');
    }

    static byte[] hex(String text) {
        return HexFormat.of().parseHex(text.replace(" ", ""));
    }

    static TaggedBytes tagged(byte[] data) {
        return new TaggedBytes(new SchemaTag.Id(1), Optional.empty(), Bytes.wrap(data));
    }

    byte[] encode(String json) {
        return encodeExactly(quoted(json));
    }

    byte[] encodeExactly(String json) {
        try (ByteOutput out = new ByteOutput(0)) {
            JsonValues.withTree(json.getBytes(UTF_8), value -> codec.encode(value, out));
            return out.toBytes().toByteArray();
        }
    }

    String decode(byte[] data) {
        try (ByteOutput out = new ByteOutput(0)) {
            JsonValues.write(out, json -> codec.decode(tagged(data), json));
            return out.toBytes().utf8();
        }
    }

    void check(byte[] data) {
        codec.check(tagged(data));
    }

    static void assertMisfit(Runnable action, String message) {
        assertThatThrownBy(action::run).isInstanceOf(MisfitException.class).hasMessageStartingWith(quoted(message));
    }
}
