package io.tidemark.client.stats;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/** One result of one group, over all pages. The order of the pages does not matter. */
sealed interface MergedCell {
    static MergedCell of(Kind kind) {
        return switch (kind) {
            case NUMBERS -> new Count();
            case SUM -> new Decimal(BigDecimal::add);
            case MIN -> new Decimal(BigDecimal::min);
            case MAX -> new Decimal(BigDecimal::max);
            case LAST -> new Last();
            case TALLY -> new Tally();
            case DISTINCT -> new Distinct();
        };
    }

    /** Adds the cell of one page's row. */
    void add(JsonNode cell, StatsLimits limits);

    /** Returns whether no record has given it a value. */
    boolean isEmpty();

    final class Count implements MergedCell {
        long count;

        @Override
        public void add(JsonNode cell, StatsLimits limits) {
            count += cell.asLong();
        }

        @Override
        public boolean isEmpty() {
            return count == 0;
        }
    }

    final class Decimal implements MergedCell {
        private final BinaryOperator<BigDecimal> merge;
        private @Nullable BigDecimal number;

        Decimal(BinaryOperator<BigDecimal> merge) {
            this.merge = merge;
        }

        @Override
        public void add(JsonNode cell, StatsLimits limits) {
            if (!cell.isNull()) {
                BigDecimal more = new BigDecimal(cell.asText());
                number = number == null ? more : merge.apply(number, more);
            }
        }

        @Override
        public boolean isEmpty() {
            return number == null;
        }

        /** Strips trailing zeros, because their number would depend on how the records were divided into pages. */
        Optional<BigDecimal> value() {
            return Optional.ofNullable(number)
                    .map(BigDecimal::stripTrailingZeros)
                    .map(stripped -> stripped.setScale(Math.max(0, stripped.scale())));
        }
    }

    final class Last implements MergedCell {
        private static final Comparator<Position> ORDER = Comparator.comparingLong(Position::timeMs)
                .thenComparingInt(Position::partition)
                .thenComparingLong(Position::offset);

        private @Nullable Position position;
        String json = "null";

        private record Position(long timeMs, int partition, long offset) {}

        @Override
        public void add(JsonNode cell, StatsLimits limits) {
            Position other = new Position(
                    cell.get(0).asLong(), cell.get(1).asInt(), cell.get(2).asLong());
            if (position == null || ORDER.compare(other, position) > 0) {
                limits.addChars(cell.get(3).asText().length() - (position == null ? 0 : json.length()));
                position = other;
                json = cell.get(3).asText();
            }
        }

        @Override
        public boolean isEmpty() {
            return json.equals("null");
        }
    }

    /** How often each number occurs. The API formats equal numbers identically. */
    final class Tally implements MergedCell {
        private final Map<BigDecimal, Long> counts = new HashMap<>();
        private long total;

        /** Sorted at the first percentile. No page is added after that. */
        private @Nullable List<Map.Entry<BigDecimal, Long>> ascending;

        @Override
        public void add(JsonNode cell, StatsLimits limits) {
            for (int i = 0; i < cell.size(); i += 2) {
                String number = cell.get(i).asText();
                long count = cell.get(i + 1).asLong();
                long merged = counts.merge(new BigDecimal(number), count, Long::sum);
                if (merged == count) {
                    limits.addEntry(number);
                }
                total += count;
            }
        }

        @Override
        public boolean isEmpty() {
            return total == 0;
        }

        /** The rank is computed in decimals, because doubles would miss p99.9 of 1,000 numbers. */
        synchronized Optional<BigDecimal> percentile(BigDecimal percent) {
            if (ascending == null) {
                ascending = new ArrayList<>(counts.entrySet());
                ascending.sort(Map.Entry.comparingByKey());
            }
            long rank = percent.multiply(BigDecimal.valueOf(total))
                    .movePointLeft(2)
                    .setScale(0, RoundingMode.CEILING)
                    .longValue();
            long passed = 0;
            for (Map.Entry<BigDecimal, Long> entry : ascending) {
                passed += entry.getValue();
                if (passed >= rank) {
                    return Optional.of(entry.getKey());
                }
            }
            return Optional.empty();
        }
    }

    final class Distinct implements MergedCell {
        final Set<String> names = new HashSet<>();

        @Override
        public void add(JsonNode cell, StatsLimits limits) {
            for (JsonNode name : cell) {
                boolean isNew = names.add(name.asText());
                if (isNew) {
                    limits.addEntry(name.asText());
                }
            }
        }

        @Override
        public boolean isEmpty() {
            return names.isEmpty();
        }
    }
}
