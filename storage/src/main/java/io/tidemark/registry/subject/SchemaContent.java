package io.tidemark.registry.subject;

import io.tidemark.common.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A schema without its id.
 *
 * @param text empty for a Protobuf schema that is stored only as a descriptor
 * @param descriptor the {@code FileDescriptorProto} of a Protobuf schema; empty for the other types
 * @param metadata a JSON object that the client has sent with the schema
 * @param hash SHA-256 of the normal form. Schemas with the same hash are the same schema.
 */
public record SchemaContent(
        SchemaType type, String text, Bytes descriptor, Optional<String> metadata, List<Link> links, Bytes hash) {
    /** A reference with the id that it meant at the registration. The id stays valid if that version is deleted. */
    public record Link(SchemaReference reference, int id) {}

    public SchemaContent {
        links = List.copyOf(links);
    }

    /** Returns the first 16 bytes of the hash. They are also the GUID, unless the schema was imported. */
    public UUID fingerprint() {
        return fingerprintOf(hash);
    }

    public static UUID fingerprintOf(Bytes hash) {
        ByteBuffer bytes = hash.asByteBuffer();
        return new UUID(bytes.getLong(), bytes.getLong());
    }

    /** Returns the size of the text or of the descriptor, whichever is larger. */
    public int size() {
        return Math.max(text.length(), descriptor.size());
    }
}
