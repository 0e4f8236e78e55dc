package io.tidemark.api.stats;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The groups of one page, by time bucket and group key. Used by one thread. */
final class Groups {
    /** The heap size of a group and its hash table entry, without its key and cells. */
    private static final int GROUP_OBJECT_BYTES = 88;

    private static final int NAME_OBJECT_BYTES = 56;
    private static final int BUCKET_OBJECT_BYTES = 160;

    /** The most bytes that a row needs for its brackets, its time and its count. */
    static final int MAX_FRAME_BYTES = 26;

    private final StatsQuery query;
    private final MathContext rounding;
    private final PageSpace space;

    /**
     * Keyed by the start of the bucket, or null, and then by the group key. That key is a list, except for a single
     * field, whose value is used directly because that is faster.
     */
    private final Map<@Nullable Long, Map<@Nullable Object, Group>> byTime = new HashMap<>();

    /** The bucket of the last record, which is usually that of the next. */
    private Bucket current = new Bucket(0, 0, new HashMap<>());

    private record Bucket(long fromMs, long toMs, Map<@Nullable Object, Group> groups) {}

    static final class Group {
        final Cell[] cells;
        long count;

        private Group(Cell[] cells) {
            this.cells = cells;
        }
    }

    Groups(StatsQuery query, PageSpace space) {
        this.query = query;
        this.rounding = new MathContext(query.digits().orElse(0), RoundingMode.HALF_EVEN);
        this.space = space;
    }

    /** Counts a record in its group, and returns that group. */
    Group add(long timeMs, @Nullable String[] names) {
        Map<@Nullable Object, Group> groups = bucketAt(timeMs).groups();
        Object key = names.length == 1 ? names[0] : Arrays.asList(names);
        Group group = groups.get(key);
        if (group == null) {
            group = newGroup(names);
            groups.put(key, group);
        }
        space.addGrowth(group.count, group.count + 1);
        group.count++;
        return group;
    }

    private Group newGroup(@Nullable String[] names) {
        Cell[] cells = new Cell[query.results().size()];
        for (int i = 0; i < cells.length; i++) {
            cells[i] = Cell.of(query.results().get(i).kind(), rounding);
        }
        space.addBytes("[1],".length() + (long) cells.length * Cell.EMPTY_BYTES);
        if (query.buckets().isPresent()) {
            space.addBytes(Math.max("null".length(), PageSpace.digitsOf(current.fromMs())) + 1);
        }
        for (String name : names) {
            space.addBytes(PageSpace.bytesOf(name));
        }
        space.addObjects(GROUP_OBJECT_BYTES + names.length * NAME_OBJECT_BYTES + cells.length * Cell.OBJECT_BYTES);
        return new Group(cells);
    }

    private Bucket bucketAt(long timeMs) {
        if (timeMs >= current.fromMs() && timeMs < current.toMs()) {
            return current;
        }
        if (query.buckets().isEmpty()) {
            current = new Bucket(Long.MIN_VALUE, Long.MAX_VALUE, groupsFrom(null));
        } else if (timeMs < 0) {
            current = new Bucket(Long.MIN_VALUE, 0, groupsFrom(null));
        } else {
            long fromMs = query.buckets().get().startOfBucket(timeMs);
            current = new Bucket(fromMs, query.buckets().get().endOfBucket(timeMs), groupsFrom(fromMs));
        }
        return current;
    }

    private Map<@Nullable Object, Group> groupsFrom(@Nullable Long startMs) {
        return byTime.computeIfAbsent(startMs, _ -> {
            space.addObjects(BUCKET_OBJECT_BYTES);
            return new HashMap<>(2);
        });
    }

    /** Writes a row for each group. */
    void write(JsonGenerator json) throws IOException {
        for (var bucket : byTime.entrySet()) {
            for (var group : bucket.getValue().entrySet()) {
                writeRow(json, bucket.getKey(), group.getKey(), group.getValue());
            }
        }
    }

    private void writeRow(JsonGenerator json, @Nullable Long timeMs, @Nullable Object key, Group group)
            throws IOException {
        json.writeStartArray();
        if (timeMs != null) {
            json.writeNumber(timeMs);
        } else if (query.buckets().isPresent()) {
            json.writeNull();
        }
        if (key instanceof List<?> names) {
            for (Object name : names) {
                json.writeString((String) name);
            }
        } else {
            json.writeString((String) key);
        }
        json.writeNumber(group.count);
        for (Cell cell : group.cells) {
            cell.write(json);
        }
        json.writeEndArray();
    }
}
