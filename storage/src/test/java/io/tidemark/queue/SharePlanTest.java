package io.tidemark.queue;

import static io.tidemark.queue.Acknowledgement.Result.APPLIED;
import static io.tidemark.queue.Acknowledgement.Result.LOCK_LOST;
import static io.tidemark.queue.Acknowledgement.Type.ACCEPT;
import static io.tidemark.queue.Acknowledgement.Type.REJECT;
import static io.tidemark.queue.Acknowledgement.Type.RELEASE;
import static io.tidemark.queue.Acknowledgement.Type.RENEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.Lease;
import io.tidemark.layout.LeaseToken;
import io.tidemark.layout.Mark;
import io.tidemark.layout.ShareItem;
import io.tidemark.layout.ShareUpdate;
import io.tidemark.topic.DroppedOffsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A lease is written as its first offset and its marks: "10 H1 - F2 X3" is held, done, free and dead. */
final class SharePlanTest {
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final Duration LOCK = Duration.ofSeconds(30);
    private static final LeaseToken OWN = new LeaseToken(1);
    private static final LeaseToken OTHER = new LeaseToken(2);
    private static final long EPOCH = 7;
    private static final long NEXT = 1_000;
    private static final List<Mark.State> STATES = List.of(Mark.State.HELD, Mark.State.FREE, Mark.State.DEAD);
    private static final String SIGNS = "HFX";

    private ShareRules rules = new ShareRules(5, 200, true, 0, false);
    private OffsetRange log = new OffsetRange(0, NEXT);

    @ParameterizedTest
    @CsvSource({
        "10 H1 H1 H1, ACCEPT,  10 12,      , APPLIED,   ''",
        "10 H1 H1 H1, ACCEPT,  10 12,    11, APPLIED,   10 H1 - H1",
        "10 H1 - H1,  ACCEPT,  10 12,    10, APPLIED,   12 H1",
        "10 H1 H1 H1, ACCEPT,  10 11,      , APPLIED,   12 H1",
        "10 H1 F1 X1, ACCEPT,  10 12,      , APPLIED,   11 F1 X1",
        "10 H1 - H1,  ACCEPT,  10 12, 10 11, APPLIED,   12 H1",
        "10 H1 F1,    ACCEPT,  10 11, 10 11, LOCK_LOST, 10 H1 F1",
        "10 F1 F1,    ACCEPT,  10 11,      , LOCK_LOST, 10 F1 F1",
        "10 H1 - H1,  RELEASE, 10 12,    11, FINISHED,  10 H1 - H1",
        "10 X1 H1,    ACCEPT,  10 11,    10, FINISHED,  10 X1 H1",
        "10 H4 H5,    RELEASE, 10 11,      , APPLIED,   10 F4 X5",
        "10 H1 H2,    REJECT,  10 11,    11, APPLIED,   10 H1 X2"
    })
    void acknowledgementChangesOnlyNamedOffsetsThatItsLockHolds(
            String before,
            Acknowledgement.Type type,
            String range,
            String named,
            Acknowledgement.Result result,
            String after) {
        SharePlan plan = plan(Map.of(OWN, lease(before, NOW_MS)));

        assertThat(plan.acknowledge(acknowledgement(type, range, Optional.ofNullable(named)), LOCK))
                .isEqualTo(result);
        assertThat(leases(plan)).isEqualTo(after);
    }

    @ParameterizedTest
    @EnumSource(Acknowledgement.Type.class)
    void oldLockDoesNotSettleANewerDelivery(Acknowledgement.Type type) {
        SharePlan plan = plan(Map.of(OTHER, lease("10 H2 H2", NOW_MS)));

        assertThat(plan.acknowledge(acknowledgement(type, "10 11", Optional.empty()), LOCK))
                .isEqualTo(LOCK_LOST);
        assertThat(plan.update().changesNothing()).isTrue();
    }

    @Test
    void renewalMovesTheDeadlineOfTheWholeLeaseEvenAfterItHasPassed() {
        SharePlan plan = plan(Map.of(OWN, lease("10 H1 H1", NOW_MS - 60_000)));

        assertThat(plan.acknowledge(acknowledgement(RENEW, "10 11", Optional.of("10")), LOCK))
                .isEqualTo(APPLIED);
        assertThat(plan.update().leases()).isEqualTo(Map.of(OWN, lease("10 H1 H1", NOW_MS + 30_000)));
    }

    @Test
    void leaseThatNobodyWorksOnIsDueAtOnce() {
        SharePlan plan = plan(Map.of(OWN, lease("10 H1 H1", NOW_MS)));

        plan.acknowledge(acknowledgement(RELEASE, "10 11", Optional.of("10")), LOCK);
        assertThat(plan.hasWork()).isFalse();
        plan.acknowledge(acknowledgement(ACCEPT, "10 11", Optional.empty()), LOCK);
        assertThat(plan.hasWork()).isTrue();
    }

    @Test
    void rejectionWithoutDeadLettersFinishesTheRecord() {
        rules = new ShareRules(5, 200, false, 0, false);
        SharePlan plan = plan(Map.of(OWN, lease("10 H1", NOW_MS)));

        plan.acknowledge(acknowledgement(REJECT, "10 10", Optional.empty()), LOCK);

        assertThat(leases(plan)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"-2001, true", "-2000, false", "7200000, false", "7200001, true"})
    void leaseIsDueTwoSecondsAfterItsDeadlineOrIfThatIsImpossiblyFar(long aheadMs, boolean isDue) {
        assertThat(plan(Map.of(OTHER, lease("10 H1", NOW_MS + aheadMs))).acquire(1, LOCK, false))
                .hasSize(isDue ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({
        "10 H1 - F1,  5, 10 H2 - H2,           3",
        "10 H1 H1 H1, 2, 10 H2 H2 | 12 F1,     0",
        "10 F0 F0,    2, 10 H1 H1,             0",
        "10 H5 X1 H1, 5, 10 X5 X1 H2,          4",
        "10 H3 H3,    5, 10 H4 | 11 F3,        0",
        "10 H1 H4 H1, 5, 10 H2 | 11 F4 F1,     0"
    })
    void takerGetsWhatItWantsButLastDeliveriesAlone(String before, int wanted, String after, int claimed) {
        log = new OffsetRange(0, NEXT + 100);
        SharePlan plan = plan(Map.of(OTHER, lease(before, NOW_MS - 60_000)));

        plan.acquire(wanted, LOCK, false);

        assertThat(leases(plan)).isEqualTo(after);
        assertThat(plan.update().leases()).doesNotContainKey(OTHER);
        assertThat(claimed(plan)).isEqualTo(claimed);
    }

    @Test
    void takerKeepsTheRestIfTheItemHasNoRoomForAnotherLease() {
        log = new OffsetRange(0, NEXT + 100);
        Map<LeaseToken, Lease> full = new HashMap<>(Map.of(OWN, lease("10 F1 F1", Lease.DUE)));
        for (int i = 1; i < ShareItem.MAX_LEASES; i++) {
            full.put(new LeaseToken(100 + i), lease((100 + i) + " H1", NOW_MS));
        }
        SharePlan plan = plan(full);

        plan.acquire(1, LOCK, false);

        assertThat(leases(plan)).startsWith("10 H2 F1 | 101 H1");
        assertThat(plan.acquire(1, LOCK, false)).isEmpty();
    }

    @Test
    void planAfterAConflictClaimsAndLeavesDueLeasesToOthers() {
        log = new OffsetRange(0, NEXT + 3);
        SharePlan plan = plan(Map.of(OTHER, lease("10 F1", Lease.DUE)));

        plan.acquire(5, LOCK, true);

        assertThat(leases(plan)).isEqualTo("10 F1");
        assertThat(claimed(plan)).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"100, 500, 98", "200, 150, 150", "1, 500, 0"})
    void claimsTogetherEndAtTheSpanAndAtTheEndOfTheLog(int maxSpan, int available, int claimed) {
        rules = new ShareRules(5, maxSpan, true, 0, false);
        log = new OffsetRange(0, NEXT + available);
        SharePlan plan = plan(Map.of(OTHER, lease("10 H1 H1", NOW_MS)));

        plan.acquire(80, LOCK, false);
        plan.acquire(80, LOCK, false);

        assertThat(claimed(plan)).isEqualTo(claimed);
    }

    @ParameterizedTest
    @CsvSource({"0, 990, 1020, 1020, 0", "0, 1001, 1020, 1000, 0", "1010, 0, 0, 1010, 10", "1010, 1005, 1020, 1020, 10"
    })
    void jumpPassesOnlyDeletedOffsetsAndAnEmptyRangeThatItStandsIn(
            long logStart, long emptyFrom, long emptyTo, long start, long skipped) {
        log = new OffsetRange(logStart, NEXT + 100);
        SharePlan plan = plan(Map.of());

        plan.jumpOver(new OffsetRange(emptyFrom, emptyTo));

        assertThat(plan.update().start()).isEqualTo(start);
        assertThat(plan.update().skipped()).isEqualTo(skipped);
    }

    @ParameterizedTest
    @CsvSource({"NO_RECORD, 11 X1 F1 H1", "NOT_SENT, 10 F1 X1 F1 H1", "COPIED, 10 H2 - F1 H1"})
    void correctionChangesOnlyTheMarksThatItIsAbout(Correction.Reason reason, String after) {
        SharePlan plan = plan(Map.of(OWN, lease("10 H2 X1 F1 H1", NOW_MS)));

        plan.correct(new Correction(OWN, reason, List.of(10L, 11L, 12L)));
        plan.correct(new Correction(OTHER, reason, List.of(13L)));

        assertThat(leases(plan)).isEqualTo(after);
    }

    @ParameterizedTest
    @CsvSource({
        "10 H1,    RELEASE, 10 10, 10000",
        "10 H2 H3, RELEASE, 10 11, 40000",
        "10 H9,    RELEASE, 10 10, 900000",
        "10 F2 H4, ACCEPT,  10 11, 20000",
        "10 H4 F3, ACCEPT,  10 10, 0",
        "10 H1 F0, RELEASE, 10 10, 10000",
        "10 H2 H2, ABANDON, 10 11, 0",
        "10 F1 H2, ABANDON, 10 11, 10000"
    })
    void settledLeaseWaitsForTheRecordThatHasFailedMostOftenUnderItsLock(
            String before, Acknowledgement.Type type, String range, long waitMs) {
        rules = new ShareRules(10, 200, true, 10_000, false);
        SharePlan plan = plan(Map.of(OWN, lease(before, NOW_MS)));

        plan.acknowledge(acknowledgement(type, range, Optional.empty()), LOCK);

        assertThat(plan.untilDue().orElse(Duration.ZERO)).hasMillis(waitMs);
        assertThat(plan.hasWork()).isEqualTo(waitMs == 0);
    }

    @Test
    void waitBeginsOnceTheDeadLetterOfANeighbourIsWritten() {
        rules = new ShareRules(5, 200, true, 10_000, false);
        SharePlan plan = plan(Map.of(OWN, lease("10 F2 X1", NOW_MS)));

        plan.correct(new Correction(OWN, Correction.Reason.COPIED, List.of(11L)));

        assertThat(plan.update().leases()).isEqualTo(Map.of(OWN, lease("10 F2", NOW_MS + 20_000)));
    }

    @Test
    void expiredLockIsDeliveredAgainWithoutAWait() {
        rules = new ShareRules(5, 200, true, 600_000, false);
        SharePlan plan = plan(Map.of(OTHER, lease("10 H1 H1", NOW_MS - 3_000)));

        plan.acquire(1, LOCK, false);

        assertThat(leases(plan)).isEqualTo("10 H2 | 11 F1");
        assertThat(plan.acquirable()).isEqualTo(1);
        assertThat(plan.events()).isEqualTo(Map.of(QueueEvent.EXPIRED, 2L));
    }

    @ParameterizedTest
    @CsvSource({"NO_RECORD, 10 H1 H1 H1, 0", "COPIED, 10 X1 X1 X1, 1"})
    void correctionCountsDeletedOffsetsAsSkipped(Correction.Reason reason, String before, long deadLetters) {
        log = new OffsetRange(12, NEXT);
        SharePlan plan = plan(Map.of(OWN, lease(before, NOW_MS)));

        plan.correct(new Correction(OWN, reason, List.of(10L, 11L, 12L)));

        assertThat(plan.update().skipped()).isEqualTo(2);
        assertThat(plan.events().getOrDefault(QueueEvent.DEAD_LETTER, 0L)).isEqualTo(deadLetters);
    }

    @ParameterizedTest
    @CsvSource({
        "10 F1 - F1 - - - F1, 5, 10 F1 - F1 | 16 F1,  4",
        "10 F1 - F1 - - - F1, 1, 10 F1 - F1 - - - F1, 1",
        "10 H1 - F1 - - - F1, 5, 10 H1 - F1 - - - F1, 1"
    })
    void claimThatLacksRoomCutsTheWidestGapOutOfAWaitingLease(String before, int wanted, String after, int claimed) {
        rules = new ShareRules(5, 8, true, 0, false);
        log = new OffsetRange(0, NEXT + 100);
        SharePlan plan = plan(Map.of(OTHER, lease(before, NOW_MS + 5_000)));

        plan.acquire(wanted, LOCK, false);

        assertThat(leases(plan)).isEqualTo(after);
        assertThat(claimed(plan)).isEqualTo(claimed);
        assertThat(plan.update().leases().values())
                .extracting(Lease::deadlineMs)
                .containsOnly(NOW_MS + 5_000);
    }

    @Test
    void itemThatIsShortOfLeasesJoinsTheNearestRefusedOnesUnderNewTokens() {
        Map<LeaseToken, Lease> full =
                new HashMap<>(Map.of(OWN, lease("0 F0", Lease.DUE), OTHER, lease("2 F1", Lease.DUE)));
        full.put(new LeaseToken(3), lease("3 F1", NOW_MS + 5_000));
        full.put(new LeaseToken(4), lease("4 F0", Lease.DUE));
        full.put(new LeaseToken(5), lease("5 F0", Lease.DUE));
        for (int i = 10; full.size() < 91; i++) {
            full.put(new LeaseToken(i), lease(4 * i + " F0", Lease.DUE));
        }
        SharePlan plan = plan(full);

        plan.joinRefused(offset -> offset != 5);

        assertThat(leases(plan)).startsWith("0 F0 - F1 | 3 F1 | 4 F0 | 5 F0 | 40 F0 | 44 F0");
        assertThat(plan.update().leases()).hasSize(90).doesNotContainKeys(OWN, OTHER);
    }

    private SharePlan plan(Map<LeaseToken, Lease> leases) {
        ShareItem item = new ShareItem(1, EPOCH, NEXT, leases, leases.size(), ShareItem.spanOf(leases.values()), 0, 0);
        return new SharePlan(item, log, DroppedOffsets.NONE, rules, NOW_MS, new Random(1));
    }

    private static Acknowledgement acknowledgement(Acknowledgement.Type type, String range, Optional<String> named) {
        List<Long> ends = numbers(range);
        return new Acknowledgement(
                new RecordLock(0, EPOCH, OWN, ends.get(0), ends.get(1)),
                type,
                named.map(text -> Set.copyOf(numbers(text))));
    }

    private static List<Long> numbers(String text) {
        return Arrays.stream(text.split(" ")).map(Long::valueOf).toList();
    }

    private static Lease lease(String text, long deadlineMs) {
        List<String> words = List.of(text.split(" "));
        List<Mark> marks = words.stream()
                .skip(1)
                .map(word -> word.equals("-")
                        ? Mark.DONE
                        : new Mark(STATES.get(SIGNS.indexOf(word.charAt(0))), Integer.parseInt(word.substring(1))))
                .toList();
        return new Lease(Long.parseLong(words.get(0)), deadlineMs, marks);
    }

    private static String leases(SharePlan plan) {
        return plan.update().leases().values().stream()
                .sorted(Comparator.comparingLong(Lease::first))
                .map(lease -> lease.first()
                        + lease.marks().stream().map(SharePlanTest::text).collect(Collectors.joining(" ", " ", "")))
                .collect(Collectors.joining(" | "));
    }

    private static String text(Mark mark) {
        return mark.is(Mark.State.DONE) ? "-" : "" + SIGNS.charAt(STATES.indexOf(mark.state())) + mark.deliveries();
    }

    private static int claimed(SharePlan plan) {
        return plan.update().claims().stream()
                .mapToInt(ShareUpdate.Claim::offsets)
                .sum();
    }
}
