package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.store.ItemStore;
import io.tidemark.store.embedded.EmbeddedStore;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RestoreItemsTest {
    private final ItemStore items = EmbeddedStore.inMemory().items();

    @Test
    void pauseMatchesGoldenFile() {
        MaintenancePause pause = new MaintenancePause("orders-log", Instant.ofEpochMilli(1_700_259_200_000L));
        StoredItemExample golden = StoredItemExample.read("maintenance-pause.txt");

        assertThat(new StoredItemExample(MaintenancePause.KEY, pause.encode())).isEqualTo(golden);
        assertThat(MaintenancePause.decode(golden.item())).isEqualTo(pause);
    }

    @Test
    void idWithAnAdoptionMatchesGoldenFileAndOneWithoutHasNoTime() {
        Instant adoption = Instant.ofEpochMilli(1_700_000_000_789L);
        StoredItemExample golden = StoredItemExample.read("table-id-adopted.txt");
        assertThat(new StoredItemExample(TableIdItem.KEY, TableIdItem.encode("t", adoption)))
                .isEqualTo(golden);

        items.put(golden.key(), golden.item(), List.of());
        assertThat(TableIdItem.read(items)).contains("t");
        assertThat(TableIdItem.readAdoption(items)).contains(adoption);
        items.put(golden.key(), TableIdItem.encode("t"), List.of());
        assertThat(TableIdItem.readAdoption(items)).isEmpty();
    }
}
