package io.tidemark.cli.records;

import io.tidemark.client.page.UncomparedSum;
import io.tidemark.wire.HistogramBucket;
import io.tidemark.wire.HistogramData;
import io.tidemark.wire.ReadProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Adds up the last answers of the splits of a histogram, and of their plan. That has the counts of the chain before them. */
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

    void add(ReadProgress answer) {
        List<HistogramBucket> parts = bucketsOf(answer);
        for (int i = 0; i < Math.min(buckets.size(), parts.size()); i++) {
            HistogramBucket sum = buckets.get(i);
            HistogramBucket part = parts.get(i);
            buckets.set(
                    i,
                    new HistogramBucket(
                            sum.from(), sum.to(), sum.atLeast() + part.atLeast(), sum.atMost() + part.atMost()));
        }
        // A plan has max_parallel without read_bytes. It comes last, but has counted the first records.
        boolean isPlan = answer.maxParallel().isPresent() && answer.readBytes().isEmpty();
        uncompared = isPlan ? UncomparedSum.of(answer).plus(uncompared) : uncompared.plus(answer);
    }

    /** In the end, this is the response that the chain would end with. */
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
