package io.tidemark.server.kafka.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LanesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "lanes=8 | 8",
                "orders,lanes=25#producer-1 | 25",
                "orders_lanes=2 | 2",
                "lanes=1000 | 32",
                "lanes=0 | 1",
                "lanes=-3 | 1",
                "lanes=99999999999 | 1",
                "lanes= | 1",
                "planes=8 | 1",
                " | 1"
            })
    void clientIdGivesTheNumberOfLanes(String clientId, int lanes) {
        assertThat(Lanes.of(Optional.ofNullable(clientId)).wanted()).isEqualTo(lanes);
    }

    @Test
    void eachLaneHasItsOwnIdAndSpellingAndTheFirstIsTheServer() {
        Broker server = new Broker("c", 2, "ip-10-0-1-2.Ec2.internal", 9092, Optional.of("a"));

        List<Broker> lanes = new Lanes(32).of(server);

        assertThat(lanes).hasSize(32).startsWith(server);
        assertThat(lanes).extracting(Broker::id).doesNotHaveDuplicates();
        assertThat(lanes)
                .extracting(Broker::host)
                .doesNotHaveDuplicates()
                .isNotEmpty()
                .allMatch(server.host()::equalsIgnoreCase);
        assertThat(lanes).extracting(Broker::rack).containsOnly(server.rack());
        assertThat(new Lanes(32).id(server, 35)).isEqualTo(lanes.get(3).id());
    }

    @ParameterizedTest
    @CsvSource({"10.0.1.2, 1", "fd00::abcd, 1", "k-1, 2", "ab1, 4"})
    void hostWithFewSpellingsHasFewLanes(String host, int lanes) {
        Broker server = new Broker("c", 1, host, 9092);

        assertThat(new Lanes(8).of(server)).hasSize(lanes);
        assertThat(new Lanes(8).id(server, 4)).isEqualTo(1);
    }
}
