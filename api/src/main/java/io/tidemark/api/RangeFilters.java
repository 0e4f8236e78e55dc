package io.tidemark.api;

import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.json.ExactKeyFilter;
import io.tidemark.api.json.KeyFilter;
import io.tidemark.api.json.RecordSearch;
import io.tidemark.common.Bytes;
import io.tidemark.range.FilterId;
import io.tidemark.range.RecordFilter;
import io.tidemark.range.StoredTextFilter;
import io.tidemark.range.Uncompared;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.registry.SchemaLookup;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Selects the records that meet all parameters of a read about their content. Thread-safe. */
record RangeFilters(List<RecordFilter> all) implements RecordFilter {
    /** Each step of a search for a text whose letter case is ignored copies that text. */
    private static final int MAX_CASELESS_BYTES = 1_000;

    /** Returns the filter for one page; empty if none of the parameters is given. */
    static Optional<RecordFilter> of(QueryParameters parameters, SchemaLookup schemas) {
        return of(parameters, PatternFilter.of(parameters, schemas), schemas);
    }

    /** @param patterns the filter for the parameter {@code filters} */
    static Optional<RecordFilter> of(
            QueryParameters parameters, Optional<? extends RecordFilter> patterns, SchemaLookup schemas) {
        List<RecordFilter> all = Stream.of(
                        contains(parameters),
                        ExactKeyFilter.of(parameters),
                        KeyFilter.of(parameters, schemas),
                        patterns,
                        RecordSearch.of(parameters, schemas))
                .<RecordFilter>flatMap(Optional::stream)
                .toList();
        return all.size() < 2 ? all.stream().findFirst() : Optional.of(new RangeFilters(all));
    }

    /** A page token is bound to {@code ignore_case} through this filter, so that parameter alone gives one too. */
    private static Optional<RecordFilter> contains(QueryParameters parameters) {
        List<Bytes> spellings = Stream.concat(
                        parameters.text("contains").stream(), parameters.withSpaces("contains").stream())
                .map(Bytes::utf8)
                .toList();
        boolean ignoresCase = parameters.flag("ignore_case");
        if (ignoresCase && spellings.stream().anyMatch(text -> text.size() > MAX_CASELESS_BYTES)) {
            throw parameters.invalid(
                    "contains",
                    "can have at most " + MAX_CASELESS_BYTES + " bytes with ignore_case. Search for a shorter string");
        }
        return spellings.isEmpty() && !ignoresCase
                ? Optional.empty()
                : Optional.of(new StoredTextFilter(spellings, ignoresCase));
    }

    @Override
    public String id() {
        return tokenId().toString();
    }

    @Override
    public FilterId tokenId() {
        return all.stream().map(RecordFilter::tokenId).reduce(FilterId.NONE, FilterId::and);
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
            if (together == Verdict.YES || verdict == Verdict.UNCOMPARED) {
                together = verdict;
            }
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
