package io.tidemark.range;

import io.tidemark.range.RecordFilter.Verdict;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;

/** Tests records against all conditions of a query. Thread-safe. */
final class RecordMatcher {
    private final RangeQuery query;
    private final int maxRecordBytes;

    /** @param maxRecordBytes the size above which a record comes without its content */
    RecordMatcher(RangeQuery query, int maxRecordBytes) {
        this.query = query;
        this.maxRecordBytes = maxRecordBytes;
    }

    Verdict test(StoredBatch batch, StoredRecord record, boolean isTooLarge) {
        if (!query.selection().times().contains(record.timestampMs())) {
            return Verdict.NO;
        }
        if (query.filter().isEmpty()) {
            return Verdict.YES;
        }
        StoredRecord tested = isTooLarge ? batch.withoutValue(record.offset(), maxRecordBytes) : record;
        return query.filter().get().test(tested, isTooLarge);
    }

    /** Counts one more record. It is tested again, because it may be the better example. */
    Uncompared add(Uncompared before, StoredRecord record) {
        return before.plus(new Uncompared(1, query.filter().orElseThrow().uncomparedIn(record)));
    }
}
