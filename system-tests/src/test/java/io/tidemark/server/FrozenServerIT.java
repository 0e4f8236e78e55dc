package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.server.kafka.TopicCopier;
import io.tidemark.server.kafka.TopicCopyChecker;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.FaultProxy;
import io.tidemark.store.aws.NeedsAws;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests two server processes that share a table and a bucket. Freezes the coordinator of a group, and resumes it after
 * the other server has taken over. {@code -Dtidemark.endurance=true} runs more and longer freezes.
 */
@NeedsAws
@Nightly
final class FrozenServerIT {
    private static final boolean IS_LONG = Boolean.getBoolean("tidemark.endurance");
    private static final int ROUNDS = IS_LONG ? 10 : 1;
    private static final Duration FREEZE = Duration.ofSeconds(IS_LONG ? 60 : 20);

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void processingStaysExactlyOnceAfterFrozenCoordinatorResumes(String protocol) throws Exception {
        AwsSettings stores = AwsTestEndpoint.newStores();
        int firstPort = FreePort.find();
        int secondPort = FreePort.find();
        String addresses = "127.0.0.1:" + firstPort + ",127.0.0.1:" + secondPort;
        // The AWS emulator has only one thread. A server that freezes in the middle of a request could block that
        // thread, and with it the other server. The proxy prevents this by buffering whole requests and responses.
        try (FaultProxy proxy = new FaultProxy(stores.endpoint().orElseThrow());
                ServerProcess first = start(stores, proxy, firstPort);
                ServerProcess second = start(stores, proxy, secondPort);
                TopicCopyChecker checker = new TopicCopyChecker(addresses);
                TopicCopier one = TopicCopier.start(addresses, protocol, 0);
                TopicCopier other = TopicCopier.start(addresses, protocol, 1)) {
            List<TopicCopier> copiers = List.of(one, other);
            for (int round = 0; round < ROUNDS; round++) {
                checker.awaitCopies(200, copiers);
                boolean isFirst = ConditionWaiter.until(checker::coordinatorPort, OptionalInt::isPresent)
                                .orElseThrow()
                        == firstPort;
                ServerProcess coordinator = isFirst ? first : second;
                int otherPort = isFirst ? secondPort : firstPort;
                coordinator.signal("STOP");
                Thread.sleep(FREEZE.toMillis());
                OptionalInt _ =
                        ConditionWaiter.until(checker::coordinatorPort, port -> port.equals(OptionalInt.of(otherPort)));
                coordinator.signal("CONT");
                proxy.reset();
            }
            checker.awaitCopies(200, copiers);
            int copied = checker.finish(copiers);

            assertThat(copied).isGreaterThan(200);
        }
    }

    private static ServerProcess start(AwsSettings stores, FaultProxy proxy, int port) throws IOException {
        ServerProcess server = ServerProcess.start(
                "--port",
                "0",
                "--kafka-port",
                Integer.toString(port),
                "--advertise",
                "127.0.0.1:" + port,
                "--endpoint",
                proxy.uri().toString(),
                "--table",
                stores.table(),
                "--bucket",
                stores.bucket());
        assertThat(server.url()).isNotNull();
        return server;
    }
}
