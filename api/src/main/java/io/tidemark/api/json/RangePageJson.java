package io.tidemark.api.json;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeRecord;
import io.tidemark.record.Bytes;
import io.tidemark.record.StoredRecord;
import java.io.IOException;

/** Writes the pages of a time range as JSON, and says how much of a page a record needs. Thread-safe. */
public final class RangePageJson {
    /** The room for records. The rest is for the token and the lost offsets of 1,000 partitions. */
    public static final int MAX_RECORDS_BYTES = HttpLimits.MAX_CARRIED_BYTES - 130_000;

    private final RecordJson wanted;

    public RangePageJson(RecordJson wanted) {
        this.wanted = wanted;
    }

    /** Returns at least the bytes that a record needs. The number is exact where it decides whether the record fits. */
    public long sizeOf(StoredRecord record) {
        long atMost = RecordJson.maxCarriedSize(record);
        return atMost <= MAX_RECORDS_BYTES ? atMost : formOf(record).carriedSize(record);
    }

    /** Escapes can make a text too large for a page. It then comes as base64, so that an export does not lose it. */
    private RecordJson formOf(StoredRecord record) {
        boolean fits =
                RecordJson.surelyFits(record, MAX_RECORDS_BYTES) || wanted.carriedSize(record) <= MAX_RECORDS_BYTES;
        return fits ? wanted : RecordJson.BASE64;
    }

    public Bytes page(RangePage page) {
        return Bytes.wrap(StrictJsonMapper.write(json -> {
            json.writeStartObject();
            json.writeStringField("kind", "KafkaRecordPage");
            writeProgress(json, page);
            json.writeArrayFieldStart("data");
            for (RangeRecord found : page.records()) {
                formOf(found.record()).write(json, found);
            }
            json.writeEndArray();
            json.writeEndObject();
        }));
    }

    public Bytes record(RangeRecord found) {
        return Bytes.wrap(formOf(found.record()).bytes(found));
    }

    /** Returns an object with the fields of a page that say how far the read is. */
    public static Bytes progress(RangePage page) {
        return Bytes.wrap(StrictJsonMapper.write(json -> {
            json.writeStartObject();
            writeProgress(json, page);
            json.writeEndObject();
        }));
    }

    private static void writeProgress(JsonGenerator json, RangePage page) throws IOException {
        if (page.nextToken().isPresent()) {
            json.writeStringField("next_page_token", page.nextToken().get());
        }
        if (!page.caughtUp().isEmpty()) {
            json.writeBooleanField("caught_up", true);
        }
        if (!page.lost().isEmpty()) {
            json.writeArrayFieldStart("lost");
            for (RangePage.LostOffsets lost : page.lost()) {
                json.writeStartObject();
                json.writeNumberField("partition_id", lost.partition());
                json.writeNumberField("from_offset", lost.from());
                json.writeNumberField("to_offset", lost.to());
                json.writeEndObject();
            }
            json.writeEndArray();
        }
    }
}
