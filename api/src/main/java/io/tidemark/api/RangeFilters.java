package io.tidemark.api;

import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.json.ExactKeyFilter;
import io.tidemark.api.json.KeyFilter;
import io.tidemark.api.json.RecordSearch;
import io.tidemark.range.RecordFilter;
import io.tidemark.range.Uncompared;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.registry.SchemaLookup;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Selects the records that meet all of the parameters {@code exact_key}, {@code key}, {@code filters} and {@code search}. Thread-safe. */
record RangeFilters(List<RecordFilter> all) implements RecordFilter {
    /** Returns the filter for one page; empty if none of the parameters is given. */
    static Optional<RecordFilter> of(QueryParameters parameters, SchemaLookup schemas) {
        List<RecordFilter> all = Stream.of(
                        ExactKeyFilter.of(parameters),
                        KeyFilter.of(parameters, schemas),
                        PatternFilter.of(parameters, schemas),
                        RecordSearch.of(parameters, schemas))
                .flatMap(Optional::stream)
                .toList();
        return all.size() < 2 ? all.stream().findFirst() : Optional.of(new RangeFilters(all));
    }

    @Override
    public String id() {
        return RecordFilter.joinIds(ids());
    }

    @Override
    public List<String> ids() {
        return all.stream().map(RecordFilter::id).toList();
    }

    @Override
    public boolean matches(StoredRecord record) {
        Verdict verdict = test(record, /* isTooLarge= */ false);
        return verdict == Verdict.YES || verdict == Verdict.UNKNOWN;
    }

    @Override
    public Verdict test(StoredRecord record, boolean isTooLarge) {
        Verdict together = Verdict.YES;
        for (RecordFilter filter : all) {
            Verdict verdict = filter.test(record, isTooLarge);
            if (verdict == Verdict.NO) {
                return verdict;
            }
            together = together == Verdict.YES || verdict == Verdict.UNCOMPARED ? verdict : together;
        }
        return together;
    }

    @Override
    public Optional<Uncompared.Example> uncomparedIn(StoredRecord record) {
        return all.stream()
                .flatMap(filter -> filter.uncomparedIn(record).stream())
                .findFirst();
    }

    @Override
    public Set<Long> keyHashes() {
        return all.stream()
                .map(RecordFilter::keyHashes)
                .filter(hashes -> !hashes.isEmpty())
                .findFirst()
                .orElse(Set.of());
    }

    @Override
    public boolean isSpent() {
        for (RecordFilter filter : all) {
            if (filter.isSpent()) {
                return true;
            }
        }
        return false;
    }
}
