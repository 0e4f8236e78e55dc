package io.tidemark.schemas.record;

import io.tidemark.common.Bytes;
import io.tidemark.schemas.format.ParsedSchema;
import io.tidemark.schemas.registry.RegisteredSchema;
import io.tidemark.schemas.registry.SchemaLookup;

/** Turns JSON into the bytes of a key or value, with the id of their schema in front. Thread-safe. */
public final class RecordEncoder {
    private final int id;
    private final Codec codec;

    public RecordEncoder(RegisteredSchema schema, SchemaLookup lookup) {
        this.id = schema.id();
        this.codec = Codec.of(schema, lookup);
    }

    /** Creates an encoder for a client, which has the schema but no registry. */
    public RecordEncoder(int id, ParsedSchema schema) {
        this.id = id;
        this.codec = Codec.of(schema, _ -> {});
    }

    /** @throws MisfitException if the text is not JSON, or does not fit the schema */
    public Bytes encode(Bytes json) {
        if (json.size() > RecordLimits.MAX_BYTES) {
            throw new MisfitException("the JSON has more than " + (RecordLimits.MAX_BYTES >> 20) + " MiB");
        }
        try (ByteOutput out = new ByteOutput(json.size())) {
            TaggedBytes.writeTag(id, out);
            JsonValues.withTree(json.toByteArray(), value -> codec.encode(value, out));
            return out.toBytes();
        }
    }
}
