package io.tidemark.cli.records;

import io.tidemark.client.page.UncomparedSum;
import io.tidemark.wire.HistogramBucket;
import io.tidemark.wire.HistogramData;
import io.tidemark.wire.ReadProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Sums a histogram that is counted in splits. The total consists of the final response of each split and the final
 * response of the plan, which contains what was counted before the range was split.
 */
final class HistogramSum {
    private final List<HistogramBucket> buckets = new ArrayList<>();
    private UncomparedSum uncompared = UncomparedSum.NONE;

    HistogramSum(List<HistogramBucket> first) {
        first.forEach(bucket -> buckets.add(new HistogramBucket(bucket.from(), bucket.to(), 0, 0)));
    }

    /** Returns the buckets of a response. A page that is merged from splits has none. */
    static List<HistogramBucket> bucketsOf(ReadProgress response) {
        return response instanceof HistogramData histogram ? histogram.data() : List.of();
    }

    void add(ReadProgress response) {
        List<HistogramBucket> parts = bucketsOf(response);
        for (int i = 0; i < Math.min(buckets.size(), parts.size()); i++) {
            HistogramBucket sum = buckets.get(i);
            HistogramBucket part = parts.get(i);
            buckets.set(
                    i,
                    new HistogramBucket(
                            sum.from(), sum.to(), sum.atLeast() + part.atLeast(), sum.atMost() + part.atMost()));
        }
        // Only a plan has max_parallel without read_bytes. It arrives last but covers the first records, so its example
        // of a value that could not be compared takes precedence.
        boolean isPlan =
                response.maxParallel().isPresent() && response.readBytes().isEmpty();
        uncompared = isPlan ? UncomparedSum.of(response).plus(uncompared) : uncompared.plus(response);
    }

    /** Returns the sum so far. After the last split, it equals the final response of a count without splits. */
    HistogramData sum() {
        return new HistogramData(
                /* exact= */ true,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                uncompared.toField(),
                List.of(),
                List.copyOf(buckets),
                Optional.empty(),
                List.of());
    }
}
