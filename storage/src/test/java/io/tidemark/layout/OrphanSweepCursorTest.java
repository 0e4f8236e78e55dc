package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.store.ItemValue;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class OrphanSweepCursorTest {
    private static final OrphanSweepCursor UNDER_WAY = new OrphanSweepCursor(
            Instant.ofEpochMilli(1_700_000_000_123L), 64, 128, "data/41/01hf7yate8yvvzhyftzfyfvzqz", false);
    private static final OrphanSweepCursor DONE =
            new OrphanSweepCursor(Instant.ofEpochMilli(1_700_000_000_456L), 128, 256, "segments/x", true);

    @Test
    void encodingMatchesGoldenFiles() {
        assertThat(encoded(UNDER_WAY)).isEqualTo(StoredItemExample.read("sweep-cursor.txt"));
        assertThat(encoded(DONE)).isEqualTo(StoredItemExample.read("sweep-cursor-done.txt"));
        assertThat(OrphanSweepCursor.decode(
                        StoredItemExample.read("sweep-cursor.txt").item()))
                .isEqualTo(UNDER_WAY);
        assertThat(OrphanSweepCursor.decode(
                        StoredItemExample.read("sweep-cursor-done.txt").item()))
                .isEqualTo(DONE);
    }

    @Test
    void cursorAdvancesToTheNextRangeOfKeyPrefixes() {
        OrphanSweepCursor next = UNDER_WAY.nextRange();

        assertThat(next).isEqualTo(new OrphanSweepCursor(UNDER_WAY.begunAt(), 128, 256, "", false));
        assertThat(next.listedTo("segments/y").nextRange().done()).isTrue();
    }

    @Test
    void isAtBeginningIsFalseOnceTheSweepHasMadeProgress() {
        OrphanSweepCursor begin = OrphanSweepCursor.begin(Instant.EPOCH);

        assertThat(begin.isAtBeginning()).isTrue();
        assertThat(begin.listedTo("data/00/x").isAtBeginning()).isFalse();
        assertThat(begin.narrowedTo(10).nextRange().isAtBeginning()).isFalse();
        assertThat(begin.nextRange().isAtBeginning()).isFalse();
    }

    @Test
    void decodeRejectsNewerFormatOrInvalidPrefixRange() {
        StoredItemExample golden = StoredItemExample.read("sweep-cursor.txt");

        assertThatThrownBy(() -> OrphanSweepCursor.decode(golden.with("v", ItemValue.of(ItemFormatVersion.SWAPS + 1))))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("has layout version 6");
        for (long from : new long[] {-1, 128, 1L << 40}) {
            assertThatThrownBy(() -> OrphanSweepCursor.decode(golden.with("from", ItemValue.of(from))))
                    .isInstanceOf(UnreadableItemException.class)
                    .hasMessageContaining("from");
        }
        assertThatThrownBy(() -> OrphanSweepCursor.decode(golden.with("to", ItemValue.of(257))))
                .isInstanceOf(UnreadableItemException.class);
    }

    private static StoredItemExample encoded(OrphanSweepCursor cursor) {
        return new StoredItemExample(OrphanSweepCursor.key(), cursor.encode());
    }
}
