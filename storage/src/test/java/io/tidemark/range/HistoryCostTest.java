package io.tidemark.range;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.common.Bytes;
import io.tidemark.store.metered.StoreUsage;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Counts what a search of a whole topic needs, as a read by key without an index is. */
@Exhaustive
@Isolated // other tests can take the memory for reading ahead
final class HistoryCostTest {
    private static final int RECORD_BYTES = 100;

    private final RangeTestTopic log = new RangeTestTopic(1);

    private record Cost(long pages, long readUnits, long gets) {}

    @Test
    void thousandSingleWrites() {
        LongStream.range(0, 999).forEach(time -> log.append(0, RECORD_BYTES, time));
        assertThat(costOfSearch()).isEqualTo(new Cost(1, 512, 0));

        log.merge();
        assertThat(costOfSearch()).isEqualTo(new Cost(1, 4, 1));
    }

    @Test
    @Nightly
    void millionMergedRecords() {
        for (long first = 0; first < 1_000_000; first += 1_000) {
            log.append(0, RECORD_BYTES, LongStream.range(first, first + 1_000).toArray());
        }
        log.merge();

        // The segments are compressed, so each GET covers several MB of records.
        assertThat(costOfSearch()).isEqualTo(new Cost(3, 13, 21));
    }

    private Cost costOfSearch() {
        RangeQuery query = new RangeQuery(
                log.select(TimeRange.ALL),
                Optional.of(StoredTextFilter.of(Bytes.utf8("a-1"))),
                RangeQuery.Order.TIME,
                false);
        StoreUsage before = log.usage.reading();
        long pages = 0;
        Optional<String> token = Optional.empty();
        do {
            token = log.read(query, token, Integer.MAX_VALUE).nextToken();
            pages++;
        } while (token.isPresent());
        StoreUsage used = log.usage.reading().minus(before);
        return new Cost(
                pages,
                (long) used.itemReads().chargedUnits(),
                used.objectReads().gets());
    }
}
