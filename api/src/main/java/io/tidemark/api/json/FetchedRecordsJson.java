package io.tidemark.api.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.JsonStringSizeEstimator;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchedBatches;
import io.tidemark.record.Bytes;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/**
 * Writes fetched records as JSON. If the response becomes too large, the last records are left out. The field
 * {@code next_offset} tells the client where to continue. Not thread-safe.
 */
public final class FetchedRecordsJson {
    private static final int RESERVED_FOR_HEAD_BYTES = 1_000;
    private static final byte[] DATA = ",\"data\":[".getBytes(StandardCharsets.UTF_8);
    private static final byte[] END = "]}".getBytes(StandardCharsets.UTF_8);

    private final FetchRequest request;
    private final Formats formats;
    private final ByteArrayOutputStream data = new ByteArrayOutputStream();
    private long carriedBytes = RESERVED_FOR_HEAD_BYTES;
    private long recordsLeft;

    /**
     * The formats in which the client wants to get keys and values. If a format is absent, the server chooses the most
     * readable format for each record.
     */
    public record Formats(Optional<RecordDataFormat> key, Optional<RecordDataFormat> value) {}

    private FetchedRecordsJson(FetchRequest request, Formats formats, long limit) {
        this.request = request;
        this.formats = formats;
        this.recordsLeft = limit;
    }

    /**
     * Returns the JSON response to a fetch request.
     *
     * @param limit maximum number of records
     * @throws HttpErrorException 413 if not even the first record fits into a response
     */
    public static Bytes encode(FetchRequest request, FetchedBatches fetched, Formats formats, long limit) {
        return new FetchedRecordsJson(request, formats, limit).encode(fetched);
    }

    private Bytes encode(FetchedBatches fetched) {
        Optional<Long> cutAt = Optional.empty();
        for (StoredBatch batch : fetched.visibleBatches(request.isolation())) {
            cutAt = writeRecords(batch);
            if (cutAt.isPresent()) {
                break;
            }
        }
        ByteArrayOutputStream answer = new ByteArrayOutputStream(data.size() + RESERVED_FOR_HEAD_BYTES);
        byte[] head = StrictJsonMapper.bytes(StrictJsonMapper.object()
                .put("kind", "KafkaRecordList")
                .put("high_watermark", fetched.highWatermark())
                .put("last_stable_offset", fetched.lastStableOffset())
                .put("log_start_offset", fetched.logStartOffset())
                .put("next_offset", cutAt.orElse(fetched.nextOffset())));
        answer.write(head, 0, head.length - 1);
        answer.writeBytes(DATA);
        answer.writeBytes(data.toByteArray());
        answer.writeBytes(END);
        return Bytes.wrap(answer.toByteArray());
    }

    /**
     * Adds the records of a batch to the response. Returns the offset of the first record that does not fit; absent if
     * all fit.
     */
    private Optional<Long> writeRecords(StoredBatch batch) {
        RecordJsonWriter writer = new RecordJsonWriter(batch);
        batch.read(HttpLimits.MAX_CARRIED_BYTES, writer);
        return writer.cutAt;
    }

    /** Adds the records of one batch to the response. Stops at the first record that does not fit. */
    private final class RecordJsonWriter implements StoredBatch.RecordSink {
        private final StoredBatch batch;
        private Optional<Long> cutAt = Optional.empty();

        RecordJsonWriter(StoredBatch batch) {
            this.batch = batch;
        }

        @Override
        public boolean take(StoredRecord record) {
            if (record.offset() < request.offset()) {
                return true;
            }
            if (recordsLeft == 0) {
                cutAt = Optional.of(record.offset());
                return false;
            }
            byte[] json = StrictJsonMapper.bytes(toJson(batch, record));
            carriedBytes += JsonStringSizeEstimator.sizeOf(json) + 1;
            if (carriedBytes > HttpLimits.MAX_CARRIED_BYTES) {
                return cut(record.offset());
            }
            if (data.size() > 0) {
                data.write(',');
            }
            data.writeBytes(json);
            recordsLeft--;
            return true;
        }

        @Override
        public boolean tooLarge(long offset) {
            return offset < request.offset() || cut(offset);
        }

        private boolean cut(long offset) {
            if (data.size() == 0) {
                throw new HttpErrorException(new HttpError(
                        41300,
                        "The record at offset " + offset + " is too large for a JSON answer: read it with Accept:"
                                + " application/octet-stream."));
            }
            cutAt = Optional.of(offset);
            return false;
        }
    }

    private ObjectNode toJson(StoredBatch batch, StoredRecord record) {
        ObjectNode json = StrictJsonMapper.object()
                .put("partition_id", request.partition().partition())
                .put("offset", record.offset())
                .put("timestamp", record.timestampMs())
                .put("timestamp_type", batch.timestampType().configValue());
        ArrayNode headers = json.putArray("headers");
        record.headers()
                .forEach(header -> headers.addObject()
                        .put("name", header.name())
                        .put(
                                "value",
                                header.value().map(FetchedRecordsJson::base64).orElse(null)));
        putPayload(json.putObject("key"), formats.key(), record.key());
        putPayload(json.putObject("value"), formats.value(), record.value());
        return json;
    }

    private static void putPayload(ObjectNode into, Optional<RecordDataFormat> format, Optional<Bytes> payload) {
        format.orElseGet(() -> RecordDataFormat.readable(payload)).put(into, payload);
    }

    private static String base64(Bytes bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
}
