package io.tidemark.api.json;

import io.tidemark.api.http.GatewayResponse;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchedBatches;
import io.tidemark.range.RangeRecord;
import io.tidemark.range.RecordFilter;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.RecordDecoder;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.wire.RecordList;
import io.tidemark.wire.WireJson;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Writes fetched records as JSON. If the response becomes too large, the last records are left out. The field
 * {@code next_offset} tells the client where to continue. Not thread-safe.
 */
public final class FetchedRecordsJson {
    /** The rest is for the offsets at the top of the response. */
    private static final int MAX_RECORDS_BYTES = HttpLimits.MAX_CARRIED_BYTES - 1_000;

    private static final Bytes DATA = Bytes.utf8(",\"data\":[");
    private static final Bytes COMMA = Bytes.utf8(",");
    private static final Bytes END = Bytes.utf8("]}");

    private final FetchRequest request;
    private final FetchedBatches fetched;
    private final RecordJson form;
    private final RecordDecoder decoder;
    private final long limit;
    private final Optional<RecordFilter> search;
    private final List<Entry> entries = new ArrayList<>();
    private long carriedBytes;
    private boolean hasSkipped;

    /** The offset of the first record that was left out. */
    private Optional<Long> cutAt = Optional.empty();

    /** One record as a JSON object. */
    public record Entry(long offset, Bytes json) {}

    private FetchedRecordsJson(
            FetchRequest request,
            FetchedBatches fetched,
            RecordJson form,
            RecordDecoder decoder,
            long limit,
            Optional<RecordFilter> search) {
        this.request = request;
        this.fetched = fetched;
        this.form = form;
        this.decoder = decoder;
        this.limit = limit;
        this.search = search;
    }

    /**
     * Converts as many records as fit into one response.
     *
     * @param limit maximum number of records; at least 1
     * @throws io.tidemark.store.StoreUnavailableException if a schema cannot be read
     */
    public static FetchedRecordsJson of(
            FetchRequest request, FetchedBatches fetched, RecordJson form, SchemaLookup schemas, long limit) {
        return of(request, fetched, form, schemas, limit, Optional.empty());
    }

    /** Converts only the records that a search selects. The response also ends when the search is spent. */
    public static FetchedRecordsJson of(
            FetchRequest request,
            FetchedBatches fetched,
            RecordJson form,
            SchemaLookup schemas,
            long limit,
            Optional<RecordFilter> search) {
        FetchedRecordsJson records =
                new FetchedRecordsJson(request, fetched, form, new RecordDecoder(schemas), limit, search);
        for (StoredBatch batch : fetched.visibleBatches(request.isolation())) {
            batch.read(HttpLimits.MAX_CARRIED_BYTES, records.new RecordJsonWriter(batch));
            if (records.cutAt.isPresent()) {
                break;
            }
        }
        return records;
    }

    public List<Entry> entries() {
        return Collections.unmodifiableList(entries);
    }

    /** Returns the offset at which the next fetch must begin. */
    public long nextOffset() {
        return cutAt.orElse(fetched.nextOffset());
    }

    /** Returns whether the record at {@link #nextOffset} is too large even for a response of its own. */
    public boolean isBlocked() {
        return entries.isEmpty() && !hasSkipped && cutAt.isPresent();
    }

    /** Returns the JSON response to the fetch request. */
    public Bytes toResponse() {
        RecordList fields = new RecordList(
                fetched.highWatermark(),
                fetched.lastStableOffset(),
                fetched.logStartOffset(),
                nextOffset(),
                /* data= */ List.of());
        Bytes head = Bytes.wrap(StrictJsonMapper.bytes(WireJson.tree(fields)));
        List<Bytes> parts = new ArrayList<>(List.of(head.slice(0, head.size() - 1), DATA));
        for (int i = 0; i < entries.size(); i++) {
            parts.add(i == 0 ? Bytes.EMPTY : COMMA);
            parts.add(entries.get(i).json());
        }
        parts.add(END);
        return Bytes.concat(parts);
    }

    private boolean hasWorkedEnough() {
        return (hasSkipped || !entries.isEmpty())
                && (CpuBudget.isUsedUp() || search.filter(RecordFilter::isSpent).isPresent());
    }

    /** Adds the records of one batch to the response. Stops at the first record that does not fit. */
    private final class RecordJsonWriter implements StoredBatch.RecordSink {
        private final StoredBatch batch;

        RecordJsonWriter(StoredBatch batch) {
            this.batch = batch;
        }

        @Override
        public boolean take(StoredRecord record) {
            if (record.offset() < request.offset()) {
                return true;
            }
            if (entries.size() == limit || hasWorkedEnough()) {
                return cut(record.offset());
            }
            if (search.isPresent() && !search.get().matches(record)) {
                hasSkipped = true;
                return true;
            }
            RangeRecord found =
                    new RangeRecord(request.partition().partition(), record, batch.timestampType(), false, false);
            DecodedParts decoded = form.decode(record, decoder);
            Bytes json = form.bytes(found, decoded);
            long size = GatewayResponse.sizeOf(json) + 1;
            if (size > MAX_RECORDS_BYTES) {
                json = shortened(found, decoded);
                size = GatewayResponse.sizeOf(json) + 1;
            }
            carriedBytes += size;
            if (carriedBytes > MAX_RECORDS_BYTES) {
                return cut(record.offset());
            }
            entries.add(new Entry(record.offset(), json));
            return true;
        }

        @Override
        public boolean tooLarge(long offset) {
            return offset < request.offset() || cut(offset);
        }

        private boolean cut(long offset) {
            cutAt = Optional.of(offset);
            return false;
        }
    }

    /** The text of a header repeats its value. A record that has no room for both comes without the text. */
    private Bytes shortened(RangeRecord found, DecodedParts decoded) {
        RecordJson used = form.carriedSize(found.record()) <= MAX_RECORDS_BYTES ? form : form.withoutHeaderText();
        return used.bytes(found, used.fitting(found.record(), decoded, MAX_RECORDS_BYTES));
    }
}
