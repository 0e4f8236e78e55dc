package io.tidemark.api.stats;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tidemark.api.search.FieldValue;
import io.tidemark.api.search.Total;
import io.tidemark.api.stats.StatsQuery.Kind;
import io.tidemark.record.StoredRecord;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One result of one group. It tells the {@link PageSpace} whenever it grows. Used by one thread. */
sealed interface Cell {
    /** The response size of a cell without a value: {@code null} and a comma. */
    int EMPTY_BYTES = 5;

    /** The heap size of a cell with one number. */
    int OBJECT_BYTES = 64;

    /** The heap size of an entry in a hash table, with its key. */
    int ENTRY_BYTES = 96;

    /** @param rounding for the numbers of a tally */
    static Cell of(Kind kind, MathContext rounding) {
        return switch (kind) {
            case NUMBERS -> new Count();
            case SUM -> new Sum();
            case MIN -> new Extreme(/* isMax= */ false);
            case MAX -> new Extreme(/* isMax= */ true);
            case LAST -> new Last();
            case TALLY -> new Tally(rounding);
            case DISTINCT -> new Distinct();
        };
    }

    /** Returns the most bytes by which the field's value lets a cell of this kind grow. */
    static long maxGrowth(Kind kind, FieldValue field) {
        return switch (kind) {
            case NUMBERS -> 8;
            // A sum can have the digits of both extremes, and some more for the count.
            case SUM, MIN, MAX -> 2L * field.total().digits() + 16;
            case TALLY -> 4 * field.chars();
            // A control character is escaped in the value's JSON, in the string that holds it, and in the Lambda
            // response.
            case LAST, DISTINCT -> 9 * field.chars() + 80;
        };
    }

    /** Adds the record's value of the field. */
    void add(FieldValue field, int partition, StoredRecord record, PageSpace space);

    void write(JsonGenerator json) throws IOException;

    private static void writeNumber(JsonGenerator json, @Nullable BigDecimal number) throws IOException {
        json.writeString(number == null ? null : Total.text(number));
    }

    private static int bytesOf(@Nullable BigDecimal number) {
        return number == null ? EMPTY_BYTES : PageSpace.bytesOf(number);
    }

    final class Count implements Cell {
        private long count;

        @Override
        public void add(FieldValue field, int partition, StoredRecord record, PageSpace space) {
            long before = count;
            count += field.total().count();
            space.addGrowth(before, count);
        }

        @Override
        public void write(JsonGenerator json) throws IOException {
            json.writeNumber(count);
        }
    }

    final class Sum implements Cell {
        private @Nullable BigDecimal sum;

        @Override
        public void add(FieldValue field, int partition, StoredRecord record, PageSpace space) {
            Total more = field.total();
            if (more.count() > 0) {
                BigDecimal next = sum == null ? more.sum() : sum.add(more.sum());
                space.addBytes(bytesOf(next) - bytesOf(sum));
                sum = next;
            }
        }

        @Override
        public void write(JsonGenerator json) throws IOException {
            writeNumber(json, sum);
        }
    }

    final class Extreme implements Cell {
        private final boolean isMax;
        private @Nullable BigDecimal extreme;

        Extreme(boolean isMax) {
            this.isMax = isMax;
        }

        @Override
        public void add(FieldValue field, int partition, StoredRecord record, PageSpace space) {
            Total more = field.total();
            BigDecimal candidate = isMax ? more.max() : more.min();
            if (more.count() > 0 && (extreme == null || candidate.compareTo(extreme) == (isMax ? 1 : -1))) {
                space.addBytes(bytesOf(candidate) - bytesOf(extreme));
                extreme = candidate;
            }
        }

        @Override
        public void write(JsonGenerator json) throws IOException {
            writeNumber(json, extreme);
        }
    }

    /** Records come in the order of their partitions and offsets, so of two with the same time the later one wins. */
    final class Last implements Cell {
        private long timeMs = Long.MIN_VALUE;
        private int partition;
        private long offset;
        private String value = "null";
        private int bytes = EMPTY_BYTES;

        @Override
        public void add(FieldValue field, int partition, StoredRecord record, PageSpace space) {
            if (record.timestampMs() < timeMs) {
                return;
            }
            this.timeMs = record.timestampMs();
            this.partition = partition;
            this.offset = record.offset();
            this.value = field.json();
            int before = bytes;
            bytes = "[-,,,],".length()
                    + PageSpace.digitsOf(timeMs)
                    + PageSpace.digitsOf(partition)
                    + PageSpace.digitsOf(offset)
                    + PageSpace.bytesOf(value);
            space.addBytes(bytes - before);
        }

        @Override
        public void write(JsonGenerator json) throws IOException {
            json.writeStartArray();
            json.writeNumber(timeMs);
            json.writeNumber(partition);
            json.writeNumber(offset);
            json.writeString(value);
            json.writeEndArray();
        }
    }

    /** Counts how often each number occurs. Rounding keeps the order, so a percentile is the exact one, rounded. */
    final class Tally implements Cell {
        private final MathContext rounding;
        private final Map<BigDecimal, Occurrences> counts = new HashMap<>();

        private static final class Occurrences {
            long count;
        }

        Tally(MathContext rounding) {
            this.rounding = rounding;
        }

        @Override
        public void add(FieldValue field, int partition, StoredRecord record, PageSpace space) {
            List<BigDecimal> numbers = field.numbers();
            for (int i = 0; i < numbers.size(); i++) {
                BigDecimal number = numbers.get(i).round(rounding).stripTrailingZeros();
                Occurrences seen = counts.computeIfAbsent(number, _ -> new Occurrences());
                if (seen.count == 0) {
                    space.addBytes(PageSpace.bytesOf(number) + "1,".length());
                    space.addObjects(ENTRY_BYTES);
                }
                space.addGrowth(seen.count, seen.count + 1);
                seen.count++;
            }
        }

        @Override
        public void write(JsonGenerator json) throws IOException {
            json.writeStartArray();
            for (Map.Entry<BigDecimal, Occurrences> entry : counts.entrySet()) {
                json.writeString(entry.getKey().toPlainString());
                json.writeNumber(entry.getValue().count);
            }
            json.writeEndArray();
        }
    }

    final class Distinct implements Cell {
        private final Set<String> names = new HashSet<>();

        @Override
        public void add(FieldValue field, int partition, StoredRecord record, PageSpace space) {
            String name = field.name();
            if (name == null) {
                return;
            }
            boolean isNew = names.add(name);
            if (isNew) {
                space.addBytes(PageSpace.bytesOf(name));
                space.addObjects(ENTRY_BYTES);
            }
        }

        @Override
        public void write(JsonGenerator json) throws IOException {
            json.writeStartArray();
            for (String name : names) {
                json.writeString(name);
            }
            json.writeEndArray();
        }
    }
}
