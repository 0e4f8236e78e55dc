package io.tidemark.api.suite;

import io.tidemark.api.BinaryRangePage;
import io.tidemark.common.Bytes;
import io.tidemark.range.RangeRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.record.TimestampType;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decodes the binary form of a page for tests that cannot use the Java client. */
public final class BinaryRangePages {
    private static final int LOG_APPEND_TIME = 1;
    private static final int ABORTED = 2;
    private static final int TOO_LARGE = 4;

    private BinaryRangePages() {}

    /** Returns empty unless the bytes are such a page. The records share the bytes. */
    public static Optional<BinaryRangePage> decode(Bytes page) {
        ByteBuffer rest = page.asByteBuffer();
        try {
            Bytes progress = getField(page, rest).orElse(Bytes.EMPTY);
            List<RangeRecord> records = new ArrayList<>();
            while (rest.hasRemaining()) {
                records.add(getRecord(page, rest));
            }
            return Optional.of(new BinaryRangePage(progress, records));
        } catch (BufferUnderflowException | IndexOutOfBoundsException _) {
            return Optional.empty();
        }
    }

    private static RangeRecord getRecord(Bytes page, ByteBuffer rest) {
        int partition = rest.getInt();
        long offset = rest.getLong();
        long timestampMs = rest.getLong();
        int flags = rest.get();
        Optional<Bytes> key = getField(page, rest);
        Optional<Bytes> value = getField(page, rest);
        List<RecordHeader> headers = new ArrayList<>();
        for (int left = rest.getInt(); left > 0; left--) {
            headers.add(
                    new RecordHeader(getField(page, rest).orElse(Bytes.EMPTY).utf8(), getField(page, rest)));
        }
        return new RangeRecord(
                partition,
                new StoredRecord(offset, timestampMs, key, value, headers),
                (flags & LOG_APPEND_TIME) != 0 ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                (flags & ABORTED) != 0,
                (flags & TOO_LARGE) != 0);
    }

    private static Optional<Bytes> getField(Bytes page, ByteBuffer rest) {
        int length = rest.getInt();
        if (length == -1) {
            return Optional.empty();
        }
        Bytes field = page.slice(rest.position(), length);
        rest.position(rest.position() + length);
        return Optional.of(field);
    }
}
