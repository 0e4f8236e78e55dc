package io.tidemark.layout;

import io.tidemark.store.AttributePath;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemValue;

/**
 * What a {@link PartitionHead} stores about the last recount of its size. An attribute is not stored while it is 0.
 *
 * @param fingerprint identifies the state of the log that was counted; see {@link #fingerprintOf}
 * @param attemptMs when the last recount of a large partition began, whether or not it has succeeded
 */
public record SizeCount(long fingerprint, long attemptMs) {
    public static final SizeCount NONE = new SizeCount(0, 0);

    public static final AttributePath FINGERPRINT = AttributePath.of("counted");
    public static final AttributePath ATTEMPT = AttributePath.of("countedAt");

    /**
     * Returns a number that changes whenever records are deleted, merged or rewritten. Both offsets only grow, and each
     * swap gets a random revision. Every release changes these values, including those that know nothing of recounts.
     */
    public static long fingerprintOf(PartitionHead.Offsets offsets, SwapItem swaps) {
        return (offsets.low() + offsets.merged()) ^ swaps.revision();
    }

    /** Returns whether nothing but appends has changed the size of the log since this count. */
    public boolean isCurrent(PartitionHead.Offsets offsets, SwapItem swaps) {
        return fingerprint == fingerprintOf(offsets, swaps);
    }

    /** Returns the condition that no recount has been stored since this one. */
    public ItemCondition unchangedCondition() {
        return fingerprint == 0
                ? ItemCondition.absent(FINGERPRINT)
                : ItemCondition.equal(FINGERPRINT, ItemValue.of(fingerprint));
    }

    void encodeInto(ItemBuilder head) {
        if (fingerprint != 0) {
            head.set(FINGERPRINT, ItemValue.of(fingerprint));
        }
        if (attemptMs != 0) {
            head.set(ATTEMPT, ItemValue.of(attemptMs));
        }
    }

    static SizeCount decode(AttributeReader head) {
        return new SizeCount(head.numberOrZero(FINGERPRINT.attribute()), head.numberOrZero(ATTEMPT.attribute()));
    }
}
