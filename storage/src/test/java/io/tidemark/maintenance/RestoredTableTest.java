package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.layout.LogSegment;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.topic.TopicConfig;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads earlier copies of the table against today's bucket, with the default settings. */
final class RestoredTableTest {
    private static final Duration DAY = Duration.ofDays(1);

    private CompactedTopicEnvironment log = new CompactedTopicEnvironment(1, "cleanup.policy", "delete");
    private final Map<TestEnvironment, List<StoredRecord>> backups = new LinkedHashMap<>();

    private void backUp() {
        backups.put(log.copyOfTable(), log.visibleRecords());
    }

    private void assertBackupsAreWhole(Duration maxAge) {
        backups.keySet().removeIf(copy -> copy.now().plus(maxAge).isBefore(log.now()));
        backups.forEach((copy, records) -> assertThat(log.readFrom(copy)).isEqualTo(records));
    }

    @Test
    @Exhaustive
    void tableOfTheLastDayIsWholeWhateverHasHappenedSince() throws InterruptedException {
        SeededTestRunner.forEach(2, 40, seed -> {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            log = new CompactedTopicEnvironment(seed, "cleanup.policy", "delete", TopicConfig.KEY_INDEX, "true");
            backups.clear();
            for (int step = 0; step < 100; step++) {
                switch (random.nextInt(12)) {
                    case 0 ->
                        log.deleteBefore(
                                Math.min(log.offsets().high(), log.offsets().low() + random.nextInt(9)));
                    case 1 -> log.setPolicy(random.nextBoolean() ? "delete" : "compact,delete");
                    case 2 -> log.swept();
                    default ->
                        log.append("k" + random.nextInt(9) + "=" + "v".repeat(random.nextInt(8_000)) + "@1", "k=v@2");
                }
                log.passes(Duration.ofMinutes(random.nextInt(600)));
                backUp();
                log.passes(Duration.ofSeconds(1));
                assertThat(log.runDue(StoreInterceptor.NONE).failed()).isEmpty();
                assertBackupsAreWhole(DAY);
            }
            backUp();
            log.process().topics().delete(log.topic.name());
            log.live(DAY);
            assertBackupsAreWhole(DAY);
            log.live(DAY.multipliedBy(2));
            assertThat(log.keys("")).isEmpty();
        });
    }

    /** After a trim inside a batch, the name of the first segment has an offset below the log start. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Exhaustive
    void joinsHarmNoTableOf35Days(int logStart) {
        log.append("a=v@1", "b=v@1");
        log.deleteBefore(logStart);
        log.live(DAY.multipliedBy(2));

        for (int day = 0; day < SeededTestRunner.size(50, 128); day++) {
            log.append("k=v@" + day);
            backUp();
            log.live(DAY);
            assertBackupsAreWhole(DAY.multipliedBy(35));
        }

        assertThat(log.segments()).hasSizeLessThan(10);
        assertThat(log.audit().orphanObjects()).isBetween(10L, 50L);
    }

    @Test
    void segmentsOfAJoinStay36DaysAndTheAuditKnowsThem() {
        join();
        log.passes(DAY.multipliedBy(34));

        assertThat(log.audit().text()).contains("4 of them", "are kept for a restore", "findings  none");
        assertThat(log.swept().objectsDeleted()).isZero();
        log.passes(DAY.multipliedBy(5));
        assertThat(log.audit().findings()).hasSize(4);
        assertThat(log.swept().objectsDeleted()).isEqualTo(4);
    }

    /** Both segments have the offset 0 in their names, but only the first has the deleted record. */
    @Test
    void segmentFromBeforeATrimInsideABatchGetsItsDayAndTheTrimmedOneIsKept() {
        log.append("a=v@1", "b=v@1");
        log.merge();
        String whole = log.segments().get(0).objectKey(log.partition);
        log.deleteBefore(1);
        log.live(Duration.ofHours(26));
        String trimmed = log.segments().get(0).objectKey(log.partition);

        join();
        log.live(DAY.multipliedBy(3));

        assertThat(log.keys(LogSegment.KEY_PREFIX)).contains(trimmed).doesNotContain(whole);
    }

    @Test
    void keptSegmentGetsItsDayWhenItsRecordsAreDeleted() {
        join();
        log.passes(DAY.multipliedBy(10));
        log.deleteBefore(2);

        assertThat(log.swept().objectsDeleted()).isZero();
        log.passes(DAY.minusMillis(1));
        assertThat(log.swept().objectsDeleted()).isZero();
        log.passes(Duration.ofMillis(1));
        assertThat(log.swept().objectsDeleted()).isEqualTo(2);
    }

    /** The topic is not compacted any more, so only the head says that the replaced segment has removed values. */
    @Test
    void segmentThatACompactionHasReplacedGetsOnlyItsDayAlsoAfterAChangeOfThePolicy() {
        log.append("k=secret@1", "k=v@2");
        log.merge();
        List<String> replaced = log.keys(LogSegment.KEY_PREFIX);
        log.setPolicy("compact");
        log.maintain();
        log.setPolicy("delete");
        assertThat(log.offsets().cleaned()).isEqualTo(2);
        log.passes(DAY);

        log.noteOrphans();
        assertThat(log.keys(LogSegment.KEY_PREFIX)).hasSize(2).containsAll(replaced);
        log.swept();

        assertThat(log.keys(LogSegment.KEY_PREFIX)).hasSize(1).doesNotContainAnyElementsOf(replaced);
    }

    private void join() {
        for (int day = 0; day < 4; day++) {
            log.append("k=v@1");
            log.merge();
        }
        log.live(DAY);
        log.swept();
        assertThat(log.segments()).hasSize(1);
    }
}
