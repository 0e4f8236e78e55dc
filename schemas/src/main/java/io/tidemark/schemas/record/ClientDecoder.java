package io.tidemark.schemas.record;

import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.schemas.format.ParsedSchema;
import java.util.Optional;

/** Decodes keys and values for a client, which has their schema but no registry. Thread-safe. */
public final class ClientDecoder {
    private final Codec codec;

    public ClientDecoder(ParsedSchema schema) {
        this.codec = Codec.of(schema, _ -> {});
    }

    /** Returns the registry's path of the schema that a part names, such as {@code /schemas/ids/7}. */
    public static Optional<String> schemaPath(RecordPart part, NewRecord record) {
        return tagged(part, record).map(data -> switch (data.tag()) {
            case SchemaTag.Id id -> "/schemas/ids/" + id.value();
            case SchemaTag.Guid guid -> "/schemas/guids/" + guid.value();
        });
    }

    /** Returns the JSON that a read would show. It is empty if the part does not fit the schema. */
    public Optional<Bytes> decode(RecordPart part, NewRecord record) {
        try (ByteOutput out = new ByteOutput(0)) {
            return tagged(part, record).map(data -> {
                JsonValues.write(out, json -> codec.decode(data, json));
                return out.toBytes();
            });
        } catch (MisfitException _) {
            return Optional.empty();
        }
    }

    private static Optional<TaggedBytes> tagged(RecordPart part, NewRecord record) {
        return part.of(record).flatMap(bytes -> TaggedBytes.find(part, bytes, record.headers()));
    }
}
