package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

final class ServerUsageItemTest {
    @Test
    void encodingMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read(4, "server-usage.txt");
        ServerUsageItem usage = new ServerUsageItem(
                "process", Instant.ofEpochMilli(1_700_000_000_789L), "{\"address\":\"10.0.0.5:9092\"}");

        assertThat(new StoredItemExample(ServerUsageItem.key("process"), usage.encode()))
                .isEqualTo(golden);
        assertThat(ServerUsageItem.decode(golden.key(), golden.item())).isEqualTo(usage);
    }
}
