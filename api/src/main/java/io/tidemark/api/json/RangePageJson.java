package io.tidemark.api.json;

import com.fasterxml.jackson.core.JsonGenerator;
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
import io.tidemark.wire.EndOffset;
import io.tidemark.wire.HeldBackOffsets;
import io.tidemark.wire.LostOffsets;
import io.tidemark.wire.RecordPage;
import io.tidemark.wire.UncomparedData;
import io.tidemark.wire.WireJson;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Writes one page of a time range as JSON, and says how much of it a record needs. Thread-safe. */
public final class RangePageJson {
    /**
     * The bytes reserved for the token and the lost offsets of 1,000 partitions, or for two tokens and their end
     * offsets.
     */
    public static final int MAX_PROGRESS_BYTES = 130_000;

    /**
     * The bytes reserved for the held back offsets of 1,000 partitions. A committed read takes it from that of its
     * records.
     */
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
        return StrictJsonMapper.writeObject(json -> {
            StrictJsonMapper.writeFields(json, fields(page, advisesPause, maxParallel, isCompacted, Optional.empty()));
            writeRecords(json, page);
        });
    }

    /** What only a page of stats has. */
    public record Stats(
            List<RangePage.LostOffsets> tooLarge,
            Optional<Integer> digits,
            Map<String, Long> withoutNumber,
            StrictJsonMapper.ValueWriter rows) {}

    public Bytes statsPage(RangePage page, int maxParallel, Stats stats) {
        return StrictJsonMapper.writeObject(json -> {
            StrictJsonMapper.writeFields(
                    json,
                    fields(page, /* advisesPause= */ false, maxParallel, /* isCompacted= */ false, Optional.of(stats)));
            json.writeArrayFieldStart("rows");
            stats.rows().write(json);
            json.writeEndArray();
            writeRecords(json, page);
        });
    }

    private void writeRecords(JsonGenerator json, RangePage page) throws IOException {
        json.writeArrayFieldStart("data");
        for (RangeRecord found : page.records()) {
            json.writeStartObject();
            writeFields(json, found);
            json.writeEndObject();
        }
        json.writeEndArray();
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
        ObjectNode fields = WireJson.tree(fields(page, advisesPause, maxParallel, isCompacted, Optional.empty()));
        return Bytes.wrap(StrictJsonMapper.write(json -> json.writeTree(fields.without("kind"))));
    }

    /** Returns the data of the event that ends a page in a stream. */
    public static Bytes checkpoint(RangePage page) {
        RecordPage.Checkpoint fields = new RecordPage.Checkpoint(
                page.nextToken(), !page.caughtUp().isEmpty(), uncompared(page.uncompared()), offsets(page.lost()));
        return StrictJsonMapper.writeObject(json -> StrictJsonMapper.writeFields(json, fields));
    }

    /** Returns the page without its streamed lists. With {@code read_bytes}, it offers to cut the rest into splits. */
    private static RecordPage fields(
            RangePage page, boolean advisesPause, int maxParallel, boolean isCompacted, Optional<Stats> stats) {
        Optional<RangePage.Start> start = page.start();
        Optional<Long> readBytes = page.readBytes().stream().boxed().findFirst();
        return new RecordPage(
                page.nextToken(),
                !page.caughtUp().isEmpty(),
                advisesPause ? Optional.of(Math.toIntExact(page.retryAfter().toMillis())) : Optional.empty(),
                uncompared(page.uncompared()),
                offsets(page.lost()),
                start.map(fixed -> fixed.topicId().toString()),
                isCompacted && start.isPresent(),
                start.map(RangePageJson::endOffsets),
                heldBack(start.map(RangePage.Start::heldBack).orElse(List.of())),
                start.flatMap(RangePage.Start::token),
                readBytes.isPresent() ? Optional.of(maxParallel) : Optional.empty(),
                readBytes,
                offsets(stats.map(Stats::tooLarge).orElse(List.of())),
                stats.flatMap(Stats::digits),
                stats.map(Stats::withoutNumber),
                /* rows= */ List.of(),
                /* data= */ List.of(),
                /* maxParallelSetting= */ Optional.empty(),
                /* splits= */ List.of());
    }

    private static List<LostOffsets> offsets(List<RangePage.LostOffsets> ranges) {
        return ranges.stream()
                .map(range -> new LostOffsets(range.partition(), range.from(), range.to()))
                .toList();
    }

    /** @throws HttpErrorException 400 if a record needs a decimal mark. No response may leave such a record out. */
    public static Optional<UncomparedData> uncompared(Uncompared records) {
        if (records.count() == 0) {
            return Optional.empty();
        }
        return Optional.of(new UncomparedData(records.count(), records.example().map(RangePageJson::example)));
    }

    private static UncomparedData.Example example(Uncompared.Example example) {
        if (example.needsDecimalMark()) {
            throw HttpErrorException.decimalMarkNeeded(Condition.nameOf(example.field()), example.value());
        }
        return new UncomparedData.Example(example.field(), example.value(), example.expected());
    }

    public static List<HeldBackOffsets> heldBack(List<HeldBack> partitions) {
        return partitions.stream()
                .map(held -> new HeldBackOffsets(held.partition(), held.offsets(), held.mayBeInRange()))
                .toList();
    }

    private static List<EndOffset> endOffsets(RangePage.Start start) {
        return new TreeMap<>(start.endOffsets())
                .entrySet().stream()
                        .map(end -> new EndOffset(end.getKey(), end.getValue()))
                        .toList();
    }
}
