package io.tidemark.api;

import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.json.RangePageJson;
import io.tidemark.api.search.FieldSelection;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.record.TimestampType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A page of a time range, with keys and values as they are stored. The operation {@code readRecords} in
 * docs/openapi.yaml describes the format.
 *
 * @param progress a JSON object with the fields that say how far the read is
 */
public record BinaryRangePage(Bytes progress, List<RangeRecord> records) {
    private static final int LOG_APPEND_TIME = 1;
    private static final int ABORTED = 2;
    private static final int TOO_LARGE = 4;
    private static final int HAS_FIELDS = 8;

    private static final int MAX_RECORDS_BYTES = HttpLimits.MAX_BINARY_BYTES - RangePageJson.MAX_PROGRESS_BYTES;

    /** Partition, offset, timestamp, flags, and the number of headers. */
    private static final int RECORD_FRAME_BYTES = 4 + 8 + 8 + 1 + 4;

    /** What a record or a header counts beside its bytes, so that a page of empty ones stays small in the heap. */
    private static final int OBJECT_BYTES = 160;

    /** @param fields gives the JSON of the {@code fields} of a record, if the read asks for any */
    static PageLimits limits(int maxRecords, Function<StoredRecord, Optional<Bytes>> fields, RequestDeadline deadline) {
        return new PageLimits(
                maxRecords,
                MAX_RECORDS_BYTES,
                record -> countedSize(record, fitting(record, fields.apply(record))),
                deadline);
    }

    private static long countedSize(StoredRecord record, Optional<Bytes> fields) {
        return sizeOf(record, fields) + OBJECT_BYTES * (1L + record.headers().size());
    }

    /** A record that has no room for its fields comes without them. */
    private static Optional<Bytes> fitting(StoredRecord record, Optional<Bytes> fields) {
        if (fields.isPresent() && countedSize(record, fields) > MAX_RECORDS_BYTES) {
            return Optional.empty();
        }
        return fields;
    }

    static BinaryRangePage of(RangePage page, boolean follows, int maxParallel, boolean isCompacted) {
        return new BinaryRangePage(RangePageJson.progress(page, follows, maxParallel, isCompacted), page.records());
    }

    Bytes encode(Function<StoredRecord, Optional<Bytes>> fields) {
        List<Optional<Bytes>> ofRecords = new ArrayList<>(records.size());
        long size = sizeOf(Optional.of(progress));
        for (RangeRecord found : records) {
            Optional<Bytes> json = fitting(found.record(), fields.apply(found.record()));
            ofRecords.add(found.isTooLarge() ? json.map(_ -> FieldSelection.UNREADABLE) : json);
            size += sizeOf(found.record(), ofRecords.getLast());
        }
        ByteBuffer page = ByteBuffer.allocate(Math.toIntExact(size));
        putField(page, Optional.of(progress));
        for (int i = 0; i < records.size(); i++) {
            putRecord(page, records.get(i), ofRecords.get(i));
        }
        return Bytes.wrap(page.array());
    }

    private static void putRecord(ByteBuffer page, RangeRecord found, Optional<Bytes> fields) {
        StoredRecord record = found.record();
        int flags = (found.timestampType() == TimestampType.LOG_APPEND_TIME ? LOG_APPEND_TIME : 0)
                | (found.isAborted() ? ABORTED : 0)
                | (found.isTooLarge() ? TOO_LARGE : 0)
                | (fields.isPresent() ? HAS_FIELDS : 0);
        page.putInt(found.partition())
                .putLong(record.offset())
                .putLong(record.timestampMs())
                .put((byte) flags);
        putField(page, record.key());
        putField(page, record.value());
        page.putInt(record.headers().size());
        for (RecordHeader header : record.headers()) {
            putField(page, Optional.of(Bytes.utf8(header.name())));
            putField(page, header.value());
        }
        if (fields.isPresent()) {
            putField(page, fields);
        }
    }

    private static void putField(ByteBuffer page, Optional<Bytes> field) {
        if (field.isPresent()) {
            page.putInt(field.get().size()).put(field.get().asByteBuffer());
        } else {
            page.putInt(-1);
        }
    }

    private static long sizeOf(StoredRecord record, Optional<Bytes> fields) {
        long size = RECORD_FRAME_BYTES + sizeOf(record.key()) + sizeOf(record.value());
        for (RecordHeader header : record.headers()) {
            size += sizeOf(Optional.of(Bytes.utf8(header.name()))) + sizeOf(header.value());
        }
        return fields.isPresent() ? size + sizeOf(fields) : size;
    }

    private static long sizeOf(Optional<Bytes> field) {
        return (long) Integer.BYTES + field.orElse(Bytes.EMPTY).size();
    }
}
