package io.tidemark.schemas.record;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.schemas.avro.AvroSchema;
import io.tidemark.schemas.format.ParsedSchema;
import io.tidemark.schemas.json.JsonSchemaDocument;
import io.tidemark.schemas.protobuf.ProtobufSchema;
import io.tidemark.schemas.registry.RegisteredSchema;
import io.tidemark.schemas.registry.SchemaLookup;
import java.io.IOException;
import java.util.function.IntConsumer;

/**
 * Converts between JSON and the bytes of one schema. Thread-safe. Each method throws {@link MisfitException}.
 *
 * <p>Only the implementations name types of their libraries. So a process loads a library with its first schema.
 */
interface Codec {
    /** Returns the codec that is cached with a schema. */
    static Codec of(RegisteredSchema schema, SchemaLookup cache) {
        return schema.derived(Codec.class, parsed -> of(parsed, bytes -> cache.grow(schema, bytes)));
    }

    /** @param onGrowth is told if the codec needs more memory than the size of its schema suggests */
    static Codec of(ParsedSchema schema, IntConsumer onGrowth) {
        return switch (schema.type()) {
            case AVRO -> new AvroCodec((AvroSchema) schema);
            case JSON -> new JsonCodec((JsonSchemaDocument) schema, onGrowth);
            case PROTOBUF -> new ProtobufCodec((ProtobufSchema) schema);
        };
    }

    /** Checks that the data fits the schema. */
    void check(TaggedBytes data);

    void decode(TaggedBytes data, JsonGenerator json) throws IOException;

    /** Works like {@link #decode}, but also writes the zeros that the standard JSON of the format leaves out. */
    default void decodeWithZeros(TaggedBytes data, JsonGenerator json) throws IOException {
        decode(data, json);
    }

    /** Returns what the JSON of this data looks like. */
    Shape shapeOf(TaggedBytes data);

    /** Returns which type the data has, if the schema offers several. */
    default String typeNameOf(TaggedBytes data) {
        return "";
    }

    /** Writes what follows the id of the schema. */
    void encode(JsonNode value, ByteOutput out);
}
