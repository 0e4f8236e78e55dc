package io.tidemark.api.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.search.Condition;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.range.HeldBack;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeRecord;
import io.tidemark.range.Uncompared;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.RecordDecoder;
import io.tidemark.schemas.registry.SchemaLookup;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes one page of a time range as JSON, and says how much of it a record needs. Thread-safe. */
public final class RangePageJson {
    /** The room for the token and the lost offsets of 1,000 partitions, or for two tokens and their end offsets. */
    public static final int MAX_PROGRESS_BYTES = 130_000;

    /** The room for the held back offsets of 1,000 partitions. A committed read takes it from that of its records. */
    public static final int MAX_HELD_BACK_BYTES = 80_000;

    static final int MAX_RECORDS_BYTES = HttpLimits.MAX_CARRIED_BYTES - MAX_PROGRESS_BYTES;

    private final RecordJson wanted;

    /** A record is decoded for its size, and again to be written. To keep the JSON of all matches would need memory. */
    private final RecordDecoder decoder;

    public RangePageJson(RecordJson wanted, SchemaLookup schemas) {
        this.wanted = wanted;
        this.decoder = new RecordDecoder(schemas);
    }

    /** Returns at least the bytes that a record needs. The number is exact where it decides whether the record fits. */
    long sizeOf(StoredRecord record) {
        DecodedParts decoded = wanted.decode(record, decoder);
        long atMost = RecordJson.maxCarriedSize(record) + decoded.maxCarriedSize();
        if (atMost <= MAX_RECORDS_BYTES) {
            return atMost;
        }
        long stored = formOf(record).carriedSize(record);
        return stored + decoded.within(MAX_RECORDS_BYTES - stored).maxCarriedSize();
    }

    /** Escapes can make a text too large for a page. It then comes as base64, so that an export does not lose it. */
    private RecordJson formOf(StoredRecord record) {
        boolean fits =
                RecordJson.surelyFits(record, MAX_RECORDS_BYTES) || wanted.carriedSize(record) <= MAX_RECORDS_BYTES;
        return fits ? wanted : RecordJson.BASE64;
    }

    /** @param advisesPause whether the page has the field {@code retry_after_ms} */
    public Bytes page(RangePage page, boolean advisesPause, int maxParallel, boolean isCompacted) {
        return page(page, advisesPause, maxParallel, isCompacted, json -> {});
    }

    /** @param more writes further fields */
    public Bytes page(
            RangePage page,
            boolean advisesPause,
            int maxParallel,
            boolean isCompacted,
            StrictJsonMapper.ValueWriter more) {
        return StrictJsonMapper.writeObject(json -> {
            json.writeStringField("kind", "KafkaRecordPage");
            writeProgress(json, page, advisesPause);
            writeStart(json, page, isCompacted);
            writeOffer(json, page, maxParallel);
            more.write(json);
            json.writeArrayFieldStart("data");
            for (RangeRecord found : page.records()) {
                json.writeStartObject();
                writeFields(json, found);
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    public Bytes record(RangeRecord found) {
        return StrictJsonMapper.writeObject(json -> writeFields(json, found));
    }

    void writeFields(JsonGenerator json, RangeRecord found) throws IOException {
        StoredRecord record = found.record();
        RecordJson form = formOf(record);
        form.writeFields(json, found, form.fitting(record, wanted.decode(record, decoder), MAX_RECORDS_BYTES));
    }

    public PageLimits limits(int maxRecords, RequestDeadline deadline) {
        return new PageLimits(maxRecords, MAX_RECORDS_BYTES, this::sizeOf, deadline);
    }

    /** Returns an object with the fields of a page that say how far the read is. */
    public static Bytes progress(RangePage page, boolean advisesPause, int maxParallel, boolean isCompacted) {
        return StrictJsonMapper.writeObject(json -> {
            writeProgress(json, page, advisesPause);
            writeStart(json, page, isCompacted);
            writeOffer(json, page, maxParallel);
        });
    }

    /** Returns the data of the event that ends a page in a stream. */
    public static Bytes checkpoint(RangePage page) {
        return StrictJsonMapper.writeObject(json -> writeProgress(json, page, /* advisesPause= */ false));
    }

    private static void writeProgress(JsonGenerator json, RangePage page, boolean advisesPause) throws IOException {
        if (page.nextToken().isPresent()) {
            json.writeStringField("next_page_token", page.nextToken().get());
        }
        if (!page.caughtUp().isEmpty()) {
            json.writeBooleanField("caught_up", true);
        }
        if (advisesPause) {
            json.writeNumberField("retry_after_ms", page.retryAfter().toMillis());
        }
        if (page.uncompared().count() > 0) {
            json.writeObjectField("uncompared", uncompared(page.uncompared()));
        }
        writeOffsets(json, "lost", page.lost());
    }

    public static void writeOffsets(JsonGenerator json, String name, List<RangePage.LostOffsets> all)
            throws IOException {
        if (!all.isEmpty()) {
            json.writeArrayFieldStart(name);
            for (RangePage.LostOffsets lost : all) {
                json.writeStartObject();
                json.writeNumberField("partition_id", lost.partition());
                json.writeNumberField("from_offset", lost.from());
                json.writeNumberField("to_offset", lost.to());
                json.writeEndObject();
            }
            json.writeEndArray();
        }
    }

    /** Tells the caller that it can cut the rest of the read into splits. */
    private static void writeOffer(JsonGenerator json, RangePage page, int maxParallel) throws IOException {
        if (page.readBytes().isPresent()) {
            json.writeNumberField("max_parallel", maxParallel);
            json.writeNumberField("read_bytes", page.readBytes().getAsLong());
        }
    }

    /** @throws HttpErrorException 400 if a record needs a decimal mark. No response may leave such a record out. */
    public static ObjectNode uncompared(Uncompared records) {
        ObjectNode json = StrictJsonMapper.object().put("count", records.count());
        if (records.example().isPresent()) {
            Uncompared.Example example = records.example().get();
            if (example.needsDecimalMark()) {
                throw HttpErrorException.decimalMarkNeeded(Condition.nameOf(example.field()), example.value());
            }
            json.putObject("example")
                    .put("field", example.field())
                    .put("value", example.value())
                    .put("expected", example.expected());
        }
        return json;
    }

    public static ArrayNode heldBack(List<HeldBack> partitions) {
        ArrayNode json = StrictJsonMapper.object().arrayNode();
        partitions.forEach(held -> json.addObject()
                .put("partition_id", held.partition())
                .put("offsets", held.offsets())
                .put("may_be_in_range", held.mayBeInRange()));
        return json;
    }

    private static void writeStart(JsonGenerator json, RangePage page, boolean isCompacted) throws IOException {
        if (page.start().isEmpty()) {
            return;
        }
        RangePage.Start start = page.start().get();
        json.writeStringField("topic_id", start.topicId().toString());
        if (isCompacted) {
            json.writeBooleanField("compacted", true);
        }
        json.writeArrayFieldStart("end_offsets");
        for (Map.Entry<Integer, Long> end : new TreeMap<>(start.endOffsets()).entrySet()) {
            json.writeStartObject();
            json.writeNumberField("partition_id", end.getKey());
            json.writeNumberField("offset", end.getValue());
            json.writeEndObject();
        }
        json.writeEndArray();
        if (!start.heldBack().isEmpty()) {
            json.writeObjectField("held_back", heldBack(start.heldBack()));
        }
        if (start.token().isPresent()) {
            json.writeStringField("page_token", start.token().get());
        }
    }
}
