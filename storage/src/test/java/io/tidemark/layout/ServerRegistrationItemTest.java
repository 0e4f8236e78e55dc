package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ServerRegistrationItemTest {
    private final StoredItemExample golden = StoredItemExample.read(4, "server.txt");

    @Test
    void encodingMatchesGoldenFile() {
        ServerRegistrationItem server = server(Optional.of("eu-central-1b"));

        assertThat(new StoredItemExample(ServerRegistrationItem.key(2), server.encode()))
                .isEqualTo(golden);
        assertThat(ServerRegistrationItem.decode(golden.key(), golden.item())).isEqualTo(server);
    }

    @Test
    void serverWithoutARackHasTheItemOfEarlierReleases() {
        ServerRegistrationItem server = server(Optional.empty());

        assertThat(server.encode()).isEqualTo(golden.without("rack"));
        assertThat(ServerRegistrationItem.decode(golden.key(), golden.without("rack")))
                .isEqualTo(server);
    }

    private static ServerRegistrationItem server(Optional<String> rack) {
        return new ServerRegistrationItem(2, "10.0.0.5", 9092, "process", 7, Optional.empty(), Optional.empty(), rack);
    }
}
