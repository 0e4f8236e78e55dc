package io.tidemark.server.kafka.published;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectIteration;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.tidemark.Nightly;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.streams.integration.EosIntegrationTest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.platform.engine.DiscoverySelector;

/** Runs Apache Kafka's own tests of transactions in Kafka Streams. */
@Nightly
final class ApacheKafkaExactlyOnceTestsIT extends ApacheKafkaTestRunner {
    /** Tests to skip with the classic group protocol, where they would wait 30 seconds for a session timeout. */
    private static final Set<String> WAIT_WITH_CLASSIC_PROTOCOL = Set.of(
            "shouldBeAbleToRestartAfterClose",
            "shouldCommitCorrectOffsetIfInputTopicIsTransactional",
            "shouldNotViolateEosIfOneTaskFails",
            "shouldNotViolateEosIfOneTaskFailsWithState",
            "shouldNotViolateEosIfOneTaskGetsFencedUsingIsolatedAppInstances");

    static Stream<List<DiscoverySelector>> tests() {
        return Stream.of(Arrays.stream(EosIntegrationTest.class.getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(ParameterizedTest.class))
                .map(ApacheKafkaExactlyOnceTestsIT::variants)
                .toList());
    }

    /**
     * Selects two runs of a parameterized Kafka test: one with the classic group protocol, one with the newer protocol.
     * Tests in {@link #WAIT_WITH_CLASSIC_PROTOCOL} run only with the newer protocol.
     */
    private static DiscoverySelector variants(Method test) {
        DiscoverySelector all = selectMethod(EosIntegrationTest.class, test);
        boolean hasThreads = test.getParameterCount() == 2;
        int classic = hasThreads ? 1 : 0;
        int newer = hasThreads ? 3 : 1;
        return WAIT_WITH_CLASSIC_PROTOCOL.contains(test.getName())
                ? selectIteration(all, newer)
                : selectIteration(all, classic, newer);
    }
}
