package io.tidemark.server.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.produce.pacing.EarlyFlushCause;
import io.tidemark.simulation.ManualClock;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;

final class EarlyClientsTest {
    private final EarlyClients clients = new EarlyClients(new ManualClock(0));

    @Test
    void busyClientStaysFirstAmongManyIdsAndASilentOneIsForgotten() {
        for (int i = 0; i < 100; i++) {
            add("silent");
        }
        for (int i = 0; i < 2 * EarlyClients.MAX_CLIENTS; i++) {
            add("job-" + i);
            if (i % 100 == 0) {
                add("busy");
            }
        }

        assertThat(clients.top()).hasSize(EarlyClient.MAX_REPORTED);
        assertThat(clients.top().get(0))
                .extracting(client -> client.key().clientId(), EarlyClient::requests)
                .containsExactly("busy", 10L);
    }

    @Test
    void longIdIsCutBetweenCharacters() {
        String start = "x".repeat(EarlyClients.MAX_ID_CHARACTERS - 1);
        add(start + "y".repeat(30_000));
        add(start + Character.toString(0x1F30A));

        assertThat(clients.top()).extracting(client -> client.key().clientId()).containsExactly(start + "y", start);
    }

    private void add(String clientId) {
        clients.add(clientId, InetAddress.getLoopbackAddress(), EarlyFlushCause.PROMPT);
    }
}
