package io.tidemark.range;

import io.tidemark.common.Bytes;
import io.tidemark.common.TwoWaySearch;
import io.tidemark.range.RecordFilter.Verdict;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tests records against all conditions of a query. Thread-safe. */
final class RecordMatcher {
    private final RangeQuery query;
    private final int maxRecordBytes;
    private final List<Predicate<Bytes>> spellings;

    /** @param maxRecordBytes the size above which a record comes without its content */
    RecordMatcher(RangeQuery query, int maxRecordBytes) {
        this.query = query;
        this.maxRecordBytes = maxRecordBytes;
        this.spellings = Stream.concat(query.contains().stream(), query.orContains().stream())
                .<Predicate<Bytes>>map(
                        text -> query.ignoresCase() ? new CaselessText(text)::occursIn : new TwoWaySearch(text))
                .toList();
    }

    Verdict test(StoredBatch batch, StoredRecord record, boolean isTooLarge) {
        if (!query.selection().times().contains(record.timestampMs()) || !(isTooLarge || hasText(record))) {
            return Verdict.NO;
        }
        Verdict verdict = query.filter().isEmpty()
                ? Verdict.YES
                : query.filter()
                        .get()
                        .test(isTooLarge ? batch.withoutValue(record.offset(), maxRecordBytes) : record, isTooLarge);
        return verdict == Verdict.YES && isTooLarge && !spellings.isEmpty() ? Verdict.UNKNOWN : verdict;
    }

    /** Counts one more record. It is tested again, because it may be the better example. */
    Uncompared add(Uncompared before, StoredRecord record) {
        return before.plus(new Uncompared(1, query.filter().orElseThrow().uncomparedIn(record)));
    }

    private boolean hasText(StoredRecord record) {
        for (int i = 0; i < spellings.size(); i++) {
            if (record.key().filter(spellings.get(i)).isPresent()
                    || record.value().filter(spellings.get(i)).isPresent()) {
                return true;
            }
        }
        return spellings.isEmpty();
    }
}
