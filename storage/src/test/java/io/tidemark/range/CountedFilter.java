package io.tidemark.range;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.StoredRecord;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** A filter that is spent after a number of tests, and fails if its page goes on long after that. It cannot compare unwanted records at odd offsets. */
record CountedFilter(String id, Predicate<StoredRecord> wanted, AtomicInteger testsLeft) implements RecordFilter {
    static final Uncompared.Example EXAMPLE = new Uncompared.Example("€".repeat(99), "🍵".repeat(99), "number");

    CountedFilter(String id, Predicate<StoredRecord> wanted, int tests) {
        this(id, wanted, new AtomicInteger(tests));
    }

    @Override
    public boolean matches(StoredRecord record) {
        assertThat(testsLeft.decrementAndGet()).as("the page ends soon").isGreaterThan(-20);
        return wanted.test(record);
    }

    @Override
    public Verdict test(StoredRecord record, boolean isTooLarge) {
        Verdict verdict = RecordFilter.super.test(record, isTooLarge);
        return verdict == Verdict.NO && record.offset() % 2 == 1 ? Verdict.UNCOMPARED : verdict;
    }

    @Override
    public Optional<Uncompared.Example> uncomparedIn(StoredRecord record) {
        return Optional.of(EXAMPLE);
    }

    @Override
    public boolean isSpent() {
        return testsLeft.get() <= 0;
    }
}
