package io.tidemark.range;

import io.tidemark.common.Bytes;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import java.util.Optional;

/** Estimates the memory for a record that a read keeps. */
final class RecordMemory {
    /** About the memory for a header without its content. */
    private static final int HEADER_BYTES = 160;

    private RecordMemory() {}

    /** Returns the bytes for key, value and headers. */
    static long ofContent(StoredRecord record) {
        long size = sizeOf(record.key()) + sizeOf(record.value());
        for (RecordHeader header : record.headers()) {
            size += HEADER_BYTES + header.name().length() + sizeOf(header.value());
        }
        return size;
    }

    private static long sizeOf(Optional<Bytes> bytes) {
        return bytes.orElse(Bytes.EMPTY).size();
    }
}
