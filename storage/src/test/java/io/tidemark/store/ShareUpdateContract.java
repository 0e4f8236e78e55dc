package io.tidemark.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.Lease;
import io.tidemark.layout.LeaseToken;
import io.tidemark.layout.Mark;
import io.tidemark.layout.QueueBoard;
import io.tidemark.layout.ShareItem;
import io.tidemark.layout.ShareUpdate;
import io.tidemark.layout.ShareUpdate.Claim;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Contract tests for every {@link ItemStore}: the updates of a queue, which change entries of two maps at once. */
public interface ShareUpdateContract extends ItemStoreTestMethods {
    LeaseToken FIRST = new LeaseToken(0xfbffffffffffL);
    LeaseToken SECOND = new LeaseToken(2);
    LeaseToken THIRD = new LeaseToken(3);
    long DEADLINE_MS = 1_700_000_030_001L;
    long NOW_MS = 1_700_000_000_001L;
    long END = 100;
    int MAX_SPAN = 30;

    /** Has handed out the offsets 5 to 9. */
    ShareItem BUSY = share(10, Map.of(FIRST, claimed(5, 5)));

    @Test
    default void claimsFromOneOldItemGetOffsetsThatFollowEachOther() {
        givenShare(BUSY);

        assertApplies(
                claim(BUSY, new Claim(SECOND, 3, DEADLINE_MS)),
                share(13, Map.of(FIRST, claimed(5, 5), SECOND, claimed(10, 3))));
        assertApplies(
                claim(BUSY, new Claim(THIRD, 4, DEADLINE_MS)),
                share(17, Map.of(FIRST, claimed(5, 5), SECOND, claimed(10, 3), THIRD, claimed(13, 4))));
    }

    @Test
    default void oneUpdateFinishesALeaseAndClaimsForTwoWorkers() {
        givenShare(BUSY);
        List<Claim> claims = List.of(new Claim(SECOND, 3, DEADLINE_MS), new Claim(THIRD, 4, DEADLINE_MS));

        assertApplies(
                new ShareUpdate(BUSY, Map.of(), claims, 10, 0, END, MAX_SPAN, NOW_MS),
                share(17, Map.of(SECOND, claimed(10, 3), THIRD, claimed(13, 4))));
    }

    @Test
    default void claimBeyondTheEndFails() {
        assertFailsOn(share(END - 2, Map.of()), claim(BUSY, new Claim(SECOND, 3, DEADLINE_MS)));
    }

    @Test
    default void claimAboveTheSpanFails() {
        assertFailsOn(
                share(50, Map.of(FIRST, claimed(5, MAX_SPAN - 2))), claim(BUSY, new Claim(SECOND, 3, DEADLINE_MS)));
    }

    @Test
    default void claimAboveTheNumberOfLeasesFails() {
        ShareItem full = new ShareItem(1, 2, 10, Map.of(), ShareItem.MAX_LEASES, 0, 0, NOW_MS);

        assertFailsOn(full, claim(BUSY, new Claim(SECOND, 3, DEADLINE_MS)));
    }

    @Test
    default void jumpAppliesOnlyIfNextHasNotMoved() {
        List<Claim> claims = List.of(new Claim(SECOND, 3, DEADLINE_MS));
        ShareUpdate jump = new ShareUpdate(BUSY, BUSY.leases(), claims, 40, 25, END, MAX_SPAN, NOW_MS);

        assertFailsOn(share(11, BUSY.leases()), jump);
        givenShare(BUSY);
        assertApplies(
                jump, new ShareItem(1, 2, 43, Map.of(FIRST, claimed(5, 5), SECOND, claimed(40, 3)), 2, 8, 25, NOW_MS));
    }

    @Test
    default void onlyOneOfTwoTakersGetsALease() {
        givenShare(BUSY);
        Map<LeaseToken, Lease> split = Map.of(SECOND, claimed(5, 2), THIRD, claimed(7, 3));

        assertApplies(change(BUSY, split), share(10, split));
        assertFailsOn(share(10, split), change(BUSY, Map.of(new LeaseToken(4), claimed(5, 5))));
    }

    @Test
    default void changeOfALeaseFailsAfterAnotherChangeOfIt() {
        givenShare(BUSY);
        Map<LeaseToken, Lease> shorter = Map.of(FIRST, claimed(7, 3));

        assertApplies(change(BUSY, shorter), share(10, shorter));
        assertFailsOn(share(10, shorter), change(BUSY, Map.of()));
    }

    @Test
    default void oneUpdateChangesTheMostLeases() {
        ShareUpdate update = largestUpdate();
        givenShare(update.seen());

        assertApplies(update, share(END, update.leases()));
    }

    @Test
    default void updateFailsAfterASeek() {
        assertFailsOn(ShareItem.startingAt(0, 1, 3, NOW_MS), claim(BUSY, new Claim(SECOND, 3, DEADLINE_MS)));
    }

    @Test
    default void updateDoesNotBringBackADeletedShareItem() {
        assertThat(items().update(
                                key("Q#g"),
                                claim(BUSY, new Claim(SECOND, 3, DEADLINE_MS)).encode()))
                .isEqualTo(ItemStoreTestMethods.conditionFailedOnMissingItem());
    }

    @Test
    default void boardWithoutWorkIsStoredWithEmptyBytes() {
        Item board = new QueueBoard(NOW_MS, 1_000, List.of()).encode();

        given(key("g"), board);

        assertStored(key("g"), board);
    }

    /** A lease that shrinks needs the most text: a condition and two actions. */
    static ShareUpdate largestUpdate() {
        Map<LeaseToken, Lease> before = new HashMap<>();
        Map<LeaseToken, Lease> after = new HashMap<>();
        for (int i = 0; i < ShareUpdate.MAX_LEASES; i++) {
            before.put(new LeaseToken(i), claimed(2L * i, 2));
            after.put(new LeaseToken(i), claimed(2L * i + 1, 1));
        }
        return change(share(END, before), after);
    }

    private static Lease claimed(long first, int offsets) {
        return new Lease(first, DEADLINE_MS, Collections.nCopies(offsets, Mark.CLAIMED));
    }

    private static ShareItem share(long next, Map<LeaseToken, Lease> leases) {
        return new ShareItem(1, 2, next, leases, leases.size(), ShareItem.spanOf(leases.values()), 0, NOW_MS);
    }

    private static ShareUpdate claim(ShareItem seen, Claim claim) {
        return new ShareUpdate(seen, seen.leases(), List.of(claim), seen.next(), 0, END, MAX_SPAN, NOW_MS);
    }

    private static ShareUpdate change(ShareItem seen, Map<LeaseToken, Lease> leases) {
        return new ShareUpdate(seen, leases, List.of(), seen.next(), 0, END, MAX_SPAN, NOW_MS);
    }

    private void givenShare(ShareItem stored) {
        given(key("Q#g"), stored.encode());
    }

    private void assertApplies(ShareUpdate update, ShareItem expected) {
        assertThat(items().update(key("Q#g"), update.encode()))
                .isEqualTo(ItemStoreTestMethods.applied(expected.encode()));
    }

    private void assertFailsOn(ShareItem stored, ShareUpdate update) {
        givenShare(stored);
        assertThat(items().update(key("Q#g"), update.encode()))
                .isEqualTo(ItemStoreTestMethods.conditionFailed(stored.encode()));
    }
}
