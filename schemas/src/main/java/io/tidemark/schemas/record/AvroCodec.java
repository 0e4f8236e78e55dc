package io.tidemark.schemas.record;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.schemas.avro.AvroSchema;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.avro.Schema;

/** The codec of an Avro schema. */
final class AvroCodec implements Codec {
    private static final AvroVisitor IGNORE = new AvroVisitor() {};

    private final Schema schema;

    AvroCodec(AvroSchema parsed) {
        this.schema = parsed.schema();
    }

    /** Returns whether a whole key or value is bytes. Confluent's clients write those without Avro's length. */
    static boolean hasNoLength(Schema root) {
        return root.getType() == Schema.Type.BYTES;
    }

    @Override
    public void check(TaggedBytes data) {
        try {
            AvroWalker.walk(schema, data.data().toByteArray(), IGNORE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void decode(TaggedBytes data, JsonGenerator json) throws IOException {
        AvroWalker.walk(schema, data.data().toByteArray(), new AvroJsonWriter(json));
    }

    @Override
    public Shape shapeOf(TaggedBytes data) {
        return AvroShapes.of(schema);
    }

    @Override
    public void encode(JsonNode value, ByteOutput out) {
        new AvroEncoder(out).encodeRoot(schema, value);
    }
}
