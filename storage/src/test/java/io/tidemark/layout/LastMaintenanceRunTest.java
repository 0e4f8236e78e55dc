package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.store.ItemValue;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class LastMaintenanceRunTest {
    @Test
    void encodingMatchesGoldenFile() {
        Instant start = Instant.ofEpochMilli(1_700_000_000_789L);
        StoredItemExample golden = StoredItemExample.read("last-run-that-pauses.txt");

        assertThat(new StoredItemExample(LastMaintenanceRun.key(), LastMaintenanceRun.encode(start)))
                .isEqualTo(golden);
        assertThat(LastMaintenanceRun.decode(golden.item())).isEqualTo(start);
        StoredItemExample released = StoredItemExample.read("last-run.txt");
        assertThat(new StoredItemExample(golden.key(), golden.without("pauses")))
                .isEqualTo(released);
        assertThat(LastMaintenanceRun.decode(released.item())).isEqualTo(start);
    }

    @Test
    void storedItemInNewerFormatVersionIsRejected() {
        assertThatThrownBy(() -> LastMaintenanceRun.decode(
                        StoredItemExample.read("last-run.txt").with("v", ItemValue.of(ItemFormatVersion.CURRENT + 1))))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("has layout version 3");
    }
}
