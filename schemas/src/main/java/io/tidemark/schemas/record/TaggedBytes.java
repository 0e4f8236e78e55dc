package io.tidemark.schemas.record;

import io.tidemark.common.Bytes;
import io.tidemark.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A key or value that names a schema, in the wire format of Confluent's clients.
 *
 * @param headerRest what follows the tag in the header; empty if the tag was in front of the data
 * @param data the bytes without the tag
 */
record TaggedBytes(SchemaTag tag, Optional<Bytes> headerRest, Bytes data) {
    private static final byte ID_FOLLOWS = 0;
    private static final byte GUID_FOLLOWS = 1;
    static final int ID_BYTES = 1 + Integer.BYTES;
    private static final int GUID_BYTES = 1 + 2 * Long.BYTES;

    /** Looks for a tag in the part's header, and then in front of the bytes. Other data can look like a tag. */
    static Optional<TaggedBytes> find(RecordPart part, Bytes bytes, List<RecordHeader> headers) {
        for (int i = headers.size() - 1; i >= 0; i--) {
            if (headers.get(i).name().equals(part.header())) {
                return inHeader(headers.get(i).value().orElse(Bytes.EMPTY), bytes)
                        .or(() -> inFront(bytes));
            }
        }
        return inFront(bytes);
    }

    private static Optional<TaggedBytes> inHeader(Bytes header, Bytes bytes) {
        if (header.size() < GUID_BYTES || header.at(0) != GUID_FOLLOWS) {
            return inFront(header).map(found -> new TaggedBytes(found.tag(), Optional.of(found.data()), bytes));
        }
        ByteBuffer guid = header.asByteBuffer();
        return Optional.of(new TaggedBytes(
                new SchemaTag.Guid(new UUID(guid.getLong(1), guid.getLong(1 + Long.BYTES))),
                Optional.of(header.part(GUID_BYTES, header.size())),
                bytes));
    }

    private static Optional<TaggedBytes> inFront(Bytes bytes) {
        if (bytes.size() < ID_BYTES || bytes.at(0) != ID_FOLLOWS) {
            return Optional.empty();
        }
        SchemaTag id = new SchemaTag.Id(bytes.asByteBuffer().getInt(1));
        return Optional.of(new TaggedBytes(id, Optional.empty(), bytes.part(ID_BYTES, bytes.size())));
    }

    /** Many keys are a long, and one above 16 million begins like the id of a schema. */
    boolean mayBeLongKey(RecordPart part) {
        return part == RecordPart.KEY && headerRest.isEmpty() && data.size() == Long.BYTES - ID_BYTES;
    }

    void requireDecodableSize() {
        if (data.size() > RecordLimits.MAX_DECODED_BYTES) {
            throw new MisfitException(
                    "data larger than " + (RecordLimits.MAX_DECODED_BYTES >> 20) + " MiB is not decoded");
        }
    }

    static void writeTag(int id, ByteOutput out) {
        out.write(ByteBuffer.allocate(ID_BYTES).put(ID_FOLLOWS).putInt(id).array());
    }
}
