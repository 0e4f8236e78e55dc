package io.tidemark.server.kafka.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cluster.ServerRegistry.Identity;
import io.tidemark.cluster.ServerRegistry.Server;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecentIdentitiesTest {
    @Test
    void identityIsForgottenSomeTimeAfterItsServerWasLastSeen() {
        Identity identity = new Identity("login", "certificate");
        List<Server> registered =
                List.of(new Server(1, "host", 9092, "process", 0, Optional.of(identity), Optional.empty()));
        long kept = RecentIdentities.KEPT.toNanos();
        RecentIdentities recent = new RecentIdentities();

        assertThat(recent.observe(registered, 0)).containsExactly(identity);
        assertThat(recent.observe(registered, kept)).containsExactly(identity);
        assertThat(recent.observe(List.of(), 2 * kept - 1)).containsExactly(identity);
        assertThat(recent.observe(List.of(), 2 * kept)).isEmpty();
    }
}
