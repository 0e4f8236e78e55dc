package io.tidemark.api;

import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.json.TimestampParser;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.common.Bytes;
import io.tidemark.produce.ProduceRecordsRequest.RecordWithPartition;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the binary body of a produce request. The operation {@code produceRecords} in docs/openapi.yaml describes the
 * format. Keys and values share the memory of the body, so no length in the body causes an allocation.
 */
final class BinaryProduceRequest {
    /** Stands for a missing partition, timestamp, key or value. */
    private static final int NONE = -1;

    /** The same limit as for a JSON body. An empty header takes 8 bytes in the body, but far more on the heap. */
    private static final int MAX_REQUEST_HEADERS = HttpLimits.MAX_JSON_VALUES / 2;

    private final Bytes body;
    private final ByteBuffer buffer;
    private final long nowMs;
    private final List<RecordWithPartition> records = new ArrayList<>();
    private int headersLeft = MAX_REQUEST_HEADERS;

    private BinaryProduceRequest(Bytes body, long nowMs) {
        this.body = body;
        this.buffer = body.asByteBuffer();
        this.nowMs = nowMs;
    }

    /**
     * Returns the records of a body.
     *
     * @param nowMs the timestamp for records that have none
     * @throws HttpErrorException 400 if the body is malformed
     */
    static List<RecordWithPartition> read(Bytes body, long nowMs) {
        return new BinaryProduceRequest(body, nowMs).readAll();
    }

    private List<RecordWithPartition> readAll() {
        if (buffer.hasRemaining() && buffer.get(0) == '{') {
            throw HttpErrorException.badRequest(
                    "The body looks like JSON. Send it with Content-Type: application/json.");
        }
        if (buffer.remaining() < Integer.BYTES || buffer.getInt(0) < 1) {
            throw HttpErrorException.badRequest("A binary body must begin with a record count of at least 1.");
        }
        int count = buffer.getInt();
        if (count > HttpLimits.MAX_RECORDS) {
            throw HttpErrorException.tooMany("The binary body begins with a record count of " + count
                    + ", but the limit is " + HttpLimits.MAX_RECORDS);
        }
        try {
            while (records.size() < count) {
                records.add(readRecord());
            }
        } catch (BufferUnderflowException _) {
            throw invalid("the body ends before the end of this record");
        }
        if (buffer.hasRemaining()) {
            throw HttpErrorException.badRequest(
                    "The binary body has " + buffer.remaining() + " bytes after its last record.");
        }
        return records;
    }

    private RecordWithPartition readRecord() {
        int partition = buffer.getInt();
        long timestampMs = readTimestamp();
        Optional<Bytes> key = readBytes("the key");
        Optional<Bytes> value = readBytes("the value");
        return new RecordWithPartition(
                partition == NONE ? Optional.empty() : Optional.of(partition),
                new NewRecord(timestampMs, key, value, readHeaders()));
    }

    private long readTimestamp() {
        long timestampMs = buffer.getLong();
        if (timestampMs < NONE) {
            throw invalid("timestamp is " + timestampMs + ". Use epoch milliseconds, or -1 for the current time");
        }
        return timestampMs == NONE ? nowMs : TimestampParser.requireMillis(timestampMs);
    }

    private List<RecordHeader> readHeaders() {
        int count = buffer.getInt();
        if (count < 0 || count > HttpLimits.MAX_RECORD_HEADERS) {
            throw invalid("the header count is " + count + ", but must be from 0 to " + HttpLimits.MAX_RECORD_HEADERS);
        }
        headersLeft -= count;
        if (headersLeft < 0) {
            throw HttpErrorException.tooMany("The records have more than " + MAX_REQUEST_HEADERS + " headers");
        }
        List<RecordHeader> headers = new ArrayList<>();
        while (headers.size() < count) {
            String name = readBytes("a header name")
                    .flatMap(bytes -> StrictUtf8Codec.decode(bytes.toByteArray()))
                    .orElseThrow(() -> invalid("a header name is missing, or is not valid UTF-8"));
            headers.add(new RecordHeader(name, readBytes("a header value")));
        }
        return headers;
    }

    private Optional<Bytes> readBytes(String part) {
        int length = buffer.getInt();
        if (length == NONE) {
            return Optional.empty();
        }
        if (length < 0 || length > buffer.remaining()) {
            throw invalid("the length of " + part + " is " + length + ", but must be from -1 to " + buffer.remaining()
                    + ", which is the rest of the body");
        }
        int start = buffer.position();
        buffer.position(start + length);
        return Optional.of(body.slice(start, length));
    }

    private HttpErrorException invalid(String reason) {
        return HttpErrorException.at("Record " + (records.size() + 1), reason + ".");
    }
}
