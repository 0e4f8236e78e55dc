package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.junit.jupiter.api.Test;

/** librdkafka 2.0 asks only three times for the coordinator of a transaction's offsets, and then hangs. */
final class FindCoordinatorIT {
    @Test
    void firstRequestAfterAStartWaitsUntilTheGroupsAreLoaded() throws IOException {
        try (TestServer server = new TestServer()) {
            assertThat(find(server, new FindCoordinatorRequestData().setKey("a"), 2))
                    .containsOnlyKeys(Errors.NONE);

            server.restart();

            assertThat(find(server, new FindCoordinatorRequestData().setCoordinatorKeys(List.of("a", "b")), 4))
                    .containsOnlyKeys(Errors.NONE);
        }
    }

    private static Map<Errors, Integer> find(TestServer server, FindCoordinatorRequestData request, int version)
            throws IOException {
        try (RawClient client = new RawClient(server.port())) {
            return client.call(new FindCoordinatorRequest.Builder(request).build((short) version))
                    .errorCounts();
        }
    }
}
