package io.tidemark.api.search;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.api.json.RangePageJson;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.api.search.StatsField.Use;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.range.Aggregation;
import io.tidemark.range.CalendarBuckets;
import io.tidemark.range.RangePage.LostOffsets;
import io.tidemark.range.Uncompared;
import io.tidemark.range.Uncompared.Example;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.RecordDecoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Aggregates the records of one page in groups. */
public final class Summary implements Aggregation, AutoCloseable {
    private static final int MAX_FIELDS = 10;
    private static final int MAX_FIELD_CHARS = 200;

    /** The scanner needs memory for each pair of dots. */
    private static final int MAX_FIELD_DOTS = 20;

    /** So much JSON has the memory of the page's records. The rest needs spare {@link WorkMemory}, or the page ends. */
    private static final int STEP_BYTES = 512 << 10;

    /** The most bytes for a group or a part of it in the answer of a function, which escapes JSON. */
    private static final int GROUP_BYTES = 80;

    private static final int PART_BYTES = 110;
    private static final int HEAP_PER_BYTE = 4;

    private final String id;
    private final Optional<CalendarBuckets> units;
    private final List<StatsField> names;
    private final List<StatsField> numbers;
    private final List<StatsField> lasts;
    private final StatsFields fields;
    private final long maxBytes;
    /** By the start of a unit, or null. Then by the list of names; a single name is faster without a list. */
    private final Map<@Nullable Long, Map<@Nullable Object, Group>> groups = new HashMap<>();

    private final List<LostOffsets> tooLarge = new ArrayList<>();
    private final long[] withoutNumber = new long[MAX_FIELDS];
    private Optional<Example> unread = Optional.empty();
    private Uncompared uncompared = Uncompared.NONE;
    private long sizeBytes;
    private long spareBytes;
    private Map<@Nullable Object, Group> inUnit = new HashMap<>();
    private long unitFromMs;
    private long unitToMs;

    private final class Group {
        final Total[] totals = new Total[numbers.size()];
        long count;
        Last last = Last.NONE;
    }

    private record Last(long timeMs, int partition, long offset, List<String> values, long bytes) {
        static final Last NONE = new Last(Long.MIN_VALUE, 0, 0, List.of(), 0);
    }

    /** @param stats the parameter of that name */
    public Summary(
            JsonFieldReader stats,
            Optional<CalendarBuckets> units,
            DecimalMark mark,
            LogFormats formats,
            long maxBytes,
            RecordDecoder decoder) {
        this.units = units;
        this.maxBytes = maxBytes;
        StatsFields.Builder wanted = new StatsFields.Builder(mark);
        this.names = fields(stats, "group_by", wanted);
        this.numbers = fields(stats, "numbers", wanted);
        this.lasts = fields(stats, "last", wanted);
        this.fields = wanted.build(formats, decoder);
        this.id = "STATS " + units.map(CalendarBuckets::id).orElse("") + mark + formats.id()
                + Stream.of("group_by", "numbers", "last")
                        .map(list -> stats.list(list, MAX_FIELDS))
                        .toList();
    }

    private static List<StatsField> fields(JsonFieldReader stats, String list, StatsFields.Builder wanted) {
        return stats.list(list, MAX_FIELDS).stream()
                .map(name -> Optional.ofNullable(name.textValue())
                        .filter(text -> !text.isEmpty() && text.length() <= MAX_FIELD_CHARS)
                        .filter(text -> text.chars().filter(c -> c == '.').count() <= MAX_FIELD_DOTS)
                        .orElseThrow(
                                () -> stats.invalid(list, "needs names of 1 to 200 characters, with at most 20 dots")))
                .map(name -> wanted.add(name, list.equals("numbers") ? Use.TOTAL : Use.VALUE))
                .toList();
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public boolean offer(int partition, StoredRecord record, Match match) {
        if (sizeBytes >= maxBytes || missingBytes() > 0) {
            return false;
        }
        boolean isRead = fields.read(record, match);
        unread = fields.unread();
        if (!isRead || !add(partition, record)) {
            tooLarge.add(new LostOffsets(partition, record.offset(), record.offset() + 1));
            sizeBytes += PART_BYTES;
            unread = unread.or(() -> Optional.of(new Example("value", "(too large)", "number")));
        }
        long missing = missingBytes();
        spareBytes += missing > 0 && WorkMemory.PROCESS.tryTakeSpare(missing + STEP_BYTES) ? missing + STEP_BYTES : 0;
        if (unread.isPresent()) {
            uncompared = uncompared.plus(new Uncompared(1, unread));
        }
        return true;
    }

    private long missingBytes() {
        return HEAP_PER_BYTE * (sizeBytes - STEP_BYTES) - spareBytes;
    }

    /** Returns false, and adds nothing, if a name or the last values are too long. */
    private boolean add(int partition, StoredRecord record) {
        @Nullable String[] key = new String[names.size()];
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i).name();
            if (names.get(i).chars() > StatsField.MAX_CHARS
                    || (name != null && name.length() > StatsField.MAX_NAME_CHARS)) {
                return false;
            }
            key[i] = name;
        }
        long lastChars = lasts.isEmpty()
                ? 0
                : lasts.stream().mapToLong(field -> field.chars() + 2).sum();
        if (lastChars > StatsField.MAX_CHARS) {
            return false;
        }
        Group group = groupsAt(record.timestampMs())
                .computeIfAbsent(key.length == 1 ? key[0] : Arrays.asList(key), any -> new Group());
        if (group.count++ == 0) {
            Arrays.fill(group.totals, Total.NONE);
            sizeBytes += bytesOf(Arrays.asList(key))
                    + GROUP_BYTES
                    + (long) PART_BYTES * (numbers.size() + (lasts.isEmpty() ? 0 : 1));
        }
        for (int i = 0; i < numbers.size(); i++) {
            Total before = group.totals[i];
            group.totals[i] = before.plus(numbers.get(i).total());
            // The sum can have the digits of both extremes.
            sizeBytes += 4L * (group.totals[i].digits() - before.digits());
            withoutNumber[i] += numbers.get(i).total().count() == 0 ? 1 : 0;
            Optional<Example> other = numbers.get(i).notANumber();
            unread = unread.isEmpty() || other.filter(Example::needsDecimalMark).isPresent() ? other : unread;
        }
        if (!lasts.isEmpty() && record.timestampMs() >= group.last.timeMs()) {
            List<String> values = lasts.stream().map(StatsField::json).toList();
            sizeBytes -= group.last.bytes();
            group.last = new Last(record.timestampMs(), partition, record.offset(), values, bytesOf(values));
            sizeBytes += group.last.bytes();
        }
        return true;
    }

    /** Returns the most bytes of these texts as strings in JSON that a function escapes once more. */
    private static long bytesOf(List<? extends @Nullable String> texts) {
        long bytes = 0;
        for (String each : texts) {
            String text = String.valueOf(each);
            bytes += 5;
            for (int i = 0; i < text.length(); i++) {
                char c = text.charAt(i);
                bytes += c < ' ' || Character.isSurrogate(c) ? 7 : c == '"' || c == '\\' ? 4 : c < 128 ? 1 : 3;
            }
        }
        return bytes;
    }

    private Map<@Nullable Object, Group> groupsAt(long timeMs) {
        if (units.isEmpty() || timeMs < 0) {
            return groups.computeIfAbsent(null, any -> new HashMap<>());
        }
        if (timeMs < unitFromMs || timeMs >= unitToMs) {
            unitFromMs = units.orElseThrow().startOfBucket(timeMs);
            unitToMs = units.orElseThrow().endFor(unitFromMs, unitFromMs);
            inUnit = groups.computeIfAbsent(unitFromMs, any -> new HashMap<>(2));
        }
        return inUnit;
    }

    @Override
    public Uncompared uncompared() {
        return uncompared;
    }

    /** Writes its fields of the page. */
    public void write(JsonGenerator json) throws IOException {
        RangePageJson.writeOffsets(json, "too_large", tooLarge);
        json.writeFieldName("without_number");
        json.writeArray(withoutNumber, 0, numbers.size());
        json.writeArrayFieldStart("groups");
        for (var unit : groups.entrySet()) {
            for (var group : unit.getValue().entrySet()) {
                write(json, unit.getKey(), group.getKey(), group.getValue());
            }
        }
        json.writeEndArray();
    }

    private void write(JsonGenerator json, @Nullable Long timeMs, @Nullable Object key, Group group)
            throws IOException {
        json.writeStartObject();
        if (timeMs != null) {
            json.writeNumberField("time", timeMs);
        }
        json.writeArrayFieldStart("group");
        for (Object name : key instanceof List<?> all ? all : Collections.singleton(key)) {
            json.writeString((String) name);
        }
        json.writeEndArray();
        json.writeNumberField("count", group.count);
        json.writeArrayFieldStart("numbers");
        for (Total total : group.totals) {
            json.writeStartObject();
            json.writeNumberField("count", total.count());
            if (total.count() > 0) {
                json.writeStringField("sum", Total.text(total.sum()));
                json.writeStringField("min", Total.text(total.min()));
                json.writeStringField("max", Total.text(total.max()));
            }
            json.writeEndObject();
        }
        json.writeEndArray();
        if (!lasts.isEmpty()) {
            json.writeObjectFieldStart("last");
            json.writeNumberField("timestamp", group.last.timeMs());
            json.writeNumberField("partition_id", group.last.partition());
            json.writeNumberField("offset", group.last.offset());
            json.writePOJOField("values", group.last.values());
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    @Override
    public void close() {
        WorkMemory.PROCESS.releaseSpare(spareBytes);
    }
}
