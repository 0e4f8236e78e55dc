package io.tidemark.simulation;

import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.DeliveryFilter;
import java.util.List;

/**
 * A filter without JSON, which this module cannot read. Each pattern is a prefix of the value. The value "costly" is too
 * costly, and the filter is exhausted after {@link #MAX_RECORDS} records.
 */
public final class PrefixFilter implements DeliveryFilter {
    public static final int MAX_RECORDS = 20;

    private final List<String> prefixes;
    private int records;

    private PrefixFilter(List<String> prefixes) {
        this.prefixes = prefixes;
    }

    public static ResultOrError<DeliveryFilter> compile(List<String> prefixes) {
        return ResultOrError.of(new PrefixFilter(prefixes));
    }

    @Override
    public Verdict test(DeliveredRecord delivered) {
        records++;
        String value = delivered.record().value().orElseThrow().utf8();
        if (value.equals("costly")) {
            return Verdict.TOO_COSTLY;
        }
        return prefixes.stream().anyMatch(value::startsWith) ? Verdict.MATCHES : Verdict.PASSED_OVER;
    }

    @Override
    public boolean isExhausted() {
        return records >= MAX_RECORDS;
    }
}
