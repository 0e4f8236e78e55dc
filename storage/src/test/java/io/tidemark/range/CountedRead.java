package io.tidemark.range;

import io.tidemark.common.RequestDeadline;
import io.tidemark.log.IsolationLevel;
import io.tidemark.simulation.RemoteProcess;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TimedLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;

/** A read of a {@link TimedLog} by a new process, in pages of the size of the binary form. */
final class CountedRead {
    private static final int PAGE_BYTES = 4_370_000;

    final List<RangeRecord> records = new ArrayList<>();
    final RemoteProcess.Cost cost;

    /** Reads until it has {@code wanted} records, or to the end. */
    CountedRead(TimedLog log, RangeQuery query, int wanted, int pageRecords) {
        RemoteProcess process = new RemoteProcess(log);
        cost = process.cost(() -> {
            Optional<String> token = Optional.empty();
            do {
                RangePage page = TestEnvironment.value(process.tidemark.readRange(
                        query, token, limits(Math.min(pageRecords, wanted - records.size()))));
                records.addAll(page.records());
                token = page.nextToken();
            } while (token.isPresent() && records.size() < wanted);
        });
    }

    CountedRead(TimedLog log, RangeQuery query, int wanted) {
        this(log, query, wanted, wanted);
    }

    static PageLimits limits(int records) {
        return new PageLimits(records, PAGE_BYTES, RangeTestTopic::sizeOf, RequestDeadline.NONE);
    }

    static RangeQuery query(TimedLog log, TimeRange times, RangeQuery.Order order) {
        return new RangeQuery(
                new RangeSelection(log.topic().name(), Set.of(), times, IsolationLevel.READ_COMMITTED),
                Optional.empty(),
                order,
                false);
    }

    static RangeQuery search(TimedLog log, RangeQuery.Order order, LongPredicate offsets) {
        RecordFilter filter = new CountedFilter("offsets", record -> offsets.test(record.offset()), Integer.MAX_VALUE);
        return new RangeQuery(query(log, TimeRange.ALL, order).selection(), Optional.of(filter), order, false);
    }
}
