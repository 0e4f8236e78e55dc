package io.tidemark.range;

import io.tidemark.common.Bytes;
import io.tidemark.common.TwoWaySearch;
import io.tidemark.record.StoredRecord;
import java.util.List;
import java.util.function.Predicate;

/** Selects the records whose stored key or value contains a text. Thread-safe. */
public final class StoredTextFilter implements RecordFilter {
    private final FilterId id;
    private final List<Predicate<Bytes>> searches;

    /**
     * @param spellings a record may have any of them, but a page token is bound only to the first. Without one, each
     *     record is selected.
     * @param ignoresCase whether they are UTF-8 whose capital and small letters count as equal
     */
    public StoredTextFilter(List<Bytes> spellings, boolean ignoresCase) {
        this.id = new FilterId(List.of(), ignoresCase, spellings.isEmpty() ? Bytes.EMPTY : spellings.getFirst());
        this.searches = spellings.stream()
                .<Predicate<Bytes>>map(text -> ignoresCase ? new CaselessText(text)::occursIn : new TwoWaySearch(text))
                .toList();
    }

    public static RecordFilter of(Bytes text) {
        return new StoredTextFilter(List.of(text), /* ignoresCase= */ false);
    }

    @Override
    public String id() {
        return id.text().utf8();
    }

    @Override
    public FilterId tokenId() {
        return id;
    }

    @Override
    public boolean matches(StoredRecord record) {
        for (int i = 0; i < searches.size(); i++) {
            if (record.key().filter(searches.get(i)).isPresent()
                    || record.value().filter(searches.get(i)).isPresent()) {
                return true;
            }
        }
        return searches.isEmpty();
    }

    @Override
    public Verdict test(StoredRecord record, boolean isTooLarge) {
        return searches.isEmpty() ? Verdict.YES : RecordFilter.super.test(record, isTooLarge);
    }

    @Override
    public boolean isSpent() {
        return false;
    }
}
