package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.simulation.StoreInterceptor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Tests {@link LogIterator}, including logs in which a page is missing because of a concurrent merge or damaged data.
 */
@Isolated("captures the log")
final class LogIteratorTest {
    private static final int PAGE = ConcurrentChangeEnvironment.PAGE;

    private final ConcurrentChangeEnvironment env = new ConcurrentChangeEnvironment();

    /**
     * Appends a page of expired records, a page of new records, and a tail of expired records. Retention may delete
     * only the first page, because it must stop at the new records.
     */
    private MaintenanceStepInput appendThreeParts() {
        env.append(ConcurrentChangeEnvironment.CONTESTED, PAGE, 11);
        env.append(ConcurrentChangeEnvironment.CONTESTED, PAGE, 0);
        env.append(ConcurrentChangeEnvironment.CONTESTED, 3, 11);
        return env.job();
    }

    private void anotherRunMerges(MaintenanceStepInput seen) {
        Instant later = env.now().plus(MaintenanceSettings.MAX);
        MaintenanceStepInput job =
                new MaintenanceStepInput(seen.topic(), seen.partition(), seen.head(), later, Instant.MAX);
        assertThat(new SinglePartitionMerge(env).run(job)).isInstanceOf(MaintenanceStepResult.Done.class);
    }

    @Test
    void retentionThrowsAndDeletesNothingIfPagesWereMergedConcurrently() {
        MaintenanceStepInput seen = appendThreeParts();
        anotherRunMerges(seen);

        assertThatThrownBy(() -> new RetentionStep(env.items(), env.objects()).run(seen))
                .isInstanceOf(StalePartitionHeadException.class);
        assertThat(env.head().offsets().low()).isZero();

        new RetentionStep(env.items(), env.objects()).run(env.job());
        assertThat(env.head().offsets().low())
                .as("the merged segment has new records")
                .isZero();
        env.assertConsistent("after the step");
    }

    @Test
    void timeIndexRebuildThrowsIfPagesWereMergedConcurrently() {
        MaintenanceStepInput seen = appendThreeParts();
        anotherRunMerges(seen);

        assertThatThrownBy(() -> new TimeIndexBuilder(env.items(), seen.partition(), seen.head())
                        .extendTo(seen.head(), () -> false))
                .isInstanceOf(StalePartitionHeadException.class);
        env.assertConsistent("after the step");
    }

    @Test
    void retentionReportsMissingPageAndDeletesNothing() {
        appendThreeParts();
        env.items().delete(BatchReferencePage.key(env.contested, PAGE), List.of());
        env.passes(Duration.ofMinutes(25));

        MaintenanceReport report;
        try (CapturedLogMessages log = new CapturedLogMessages()) {
            report = env.runDue(StoreInterceptor.NONE);
            assertThat(log.lines(Level.SEVERE)).isNotEmpty().allMatch(line -> line.contains("partition=1"));
        }

        assertThat(report.failed())
                .filteredOn(failed -> failed.step()
                        .filter(MaintenanceStepName.RETENTION::equals)
                        .isPresent())
                .singleElement()
                .satisfies(failed -> assertThat(failed.reason()).contains("offset " + PAGE));
        assertThat(env.head().offsets().low()).isZero();
    }

    /** Most callers need only the first page or segment. So the first call of {@code next()} must not read ahead. */
    @Test
    void firstCallOfNextReadsOnlyOneItem() {
        LogWithStoreCallCounter log = new LogWithStoreCallCounter(150, 150);
        for (int part : List.of(0, 7, 150, 151, 299)) {
            long from = LogWithStoreCallCounter.begin(part) + 3;

            long returned = log.costOf(() -> assertThat(parts(log, from).next().beginOffset())
                            .isEqualTo(LogWithStoreCallCounter.begin(part)))
                    .itemReads()
                    .returned();

            assertThat(returned).as("part %d", part).isEqualTo(1);
        }
    }

    @Test
    void iteratorReadsEachSegmentAndPageOnlyOnce() {
        LogWithStoreCallCounter log = new LogWithStoreCallCounter(150, 150);
        for (int part : List.of(0, 1, 99, 149, 150, 151, 298, 299)) {
            for (long from :
                    List.of(LogWithStoreCallCounter.begin(part), LogWithStoreCallCounter.begin(part + 1) - 1)) {
                List<Long> begins = new ArrayList<>();

                long returned = log.costOf(
                                () -> parts(log, from).forEachRemaining(found -> begins.add(found.beginOffset())))
                        .itemReads()
                        .returned();

                assertThat(begins).as("from %d", from).isEqualTo(LogWithStoreCallCounter.begins(part, 300));
                assertThat(returned).as("from %d", from).isEqualTo(300 - part);
            }
        }
    }

    private static LogIterator<SegmentOrPage> parts(LogWithStoreCallCounter log, long from) {
        return LogIterator.of(log.items(), log.env.partition, log.head(), from);
    }
}
