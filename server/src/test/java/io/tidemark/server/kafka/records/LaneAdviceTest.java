package io.tidemark.server.kafka.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.maintenance.CapturedLogMessages;
import io.tidemark.server.kafka.cluster.Broker;
import java.util.List;
import java.util.Optional;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
final class LaneAdviceTest {
    @Test
    void eachClientIdThatCouldHaveMoreLanesIsLoggedOnce() {
        assertThat(advise("kafka.example", List.of("a", "lanes=32", "a", "b\nlanes=2")))
                .satisfiesExactly(
                        line -> assertThat(line).contains("lanes=N").endsWith("32, clientId=a"),
                        line -> assertThat(line).endsWith("clientId=b?lanes=2"));
    }

    @Test
    void serverWithAnIpAddressNamesItsOwnOption() {
        assertThat(advise("10.0.0.1", List.of("lanes=32")))
                .singleElement()
                .asString()
                .contains("--advertise");
    }

    @Test
    void randomClientIdsDoNotFloodTheLog() {
        List<String> ids = IntStream.range(0, 200).mapToObj(i -> "c" + i).toList();

        assertThat(advise("kafka.example", ids)).hasSize(100);
    }

    private static List<String> advise(String host, List<String> clientIds) {
        LaneAdvice advice = new LaneAdvice();
        try (CapturedLogMessages log = new CapturedLogMessages()) {
            clientIds.forEach(id -> advice.needsMoreLanes(Optional.of(id), new Broker("c", 1, host, 9092)));
            return log.lines(Level.WARNING).stream()
                    .filter(line -> line.contains("clientId="))
                    .toList();
        }
    }
}
