package io.tidemark.server.kafka.published;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectUniqueId;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Runs Apache Kafka's own client and tool tests against a Tidemark server. Each subclass selects tests in its
 * {@code tests} method. This project replaces Kafka's class
 * {@link org.apache.kafka.common.test.junit.RaftClusterInvocationContext}, so that the tests start Tidemark instead of
 * brokers.
 */
@Tag("kafka")
abstract class ApacheKafkaTestRunner {
    private static final String BROKER_OBJECT = "uses the object of a broker, which Tidemark lacks";
    private static final String MOCKS = "tests only Kafka's tool, with a mock in place of a broker";
    private static final String TAKEOVER =
            "stops one of several brokers; MultiServerGroupsIT does the same with servers of Tidemark";
    private static final String NO_LEADER =
            "stops a broker and expects partitions without a leader; here every server can serve all partitions";
    private static final String TIERED_STORAGE = "moves data to a second storage tier, which Tidemark does not have";

    // These are rows in docs/reference/kafka.md.
    private static final String SHARED_LOCK =
            "expects a released record while others of its fetch are not acknowledged";
    private static final String KNOWN_START = "expects no start offset before the first record; a queue always has one";
    private static final String NO_HALVING = "expects that repeated deliveries halve their batch";
    private static final String NO_GAPS = "expects that the consumer acknowledges a transaction marker";
    private static final String SESSION_LIMIT =
            "lowers the limit of share sessions; ShareSessionsIT tests the fixed one";

    private static final String BROKER_DEFAULT =
            "writes records of the far future to topics of Kafka Streams; a broker allows it for all topics at once";

    /**
     * Reason to skip Kafka's test of fetching an invalid offset. It is flaky because a metadata update can delay the
     * consumer's Fetch request until poll() times out.
     */
    private static final String CLIENT_WAITS = "fails at times, because the client does not send a fetch request";

    /**
     * Reason to skip Kafka's test of closing an interrupted consumer. It is flaky because the consumer can close
     * without sending LeaveGroup.
     */
    private static final String CLIENT_STAYS = "fails at times, because the client does not ask to leave its group";

    /** Maps each skipped test to the reason for skipping it. */
    private static final Map<String, String> LEFT_OUT = Map.ofEntries(
            Map.entry("testAsyncConsumerFetchInvalidOffset", CLIENT_WAITS),
            Map.entry("testAsyncConsumerCloseLeavesGroupOnInterrupt", CLIENT_STAYS),
            Map.entry("testExecuteSuccessOutputWithMockAdmin", MOCKS),
            Map.entry("testExecutePartitionErrorWithMockAdmin", MOCKS),
            Map.entry("testExecuteDuplicatePartitionsWithoutCluster", MOCKS),
            Map.entry("testUniqueProducerIds", BROKER_OBJECT),
            Map.entry("testClassicConsumerCloseOnBrokerShutdown", BROKER_OBJECT),
            Map.entry("testAsyncConsumerCloseOnBrokerShutdown", BROKER_OBJECT),
            Map.entry("shouldCountUnlimitedWindows", BROKER_DEFAULT),
            Map.entry("testGetOffsetsByEarliestLocalSpec", TIERED_STORAGE),
            Map.entry("testGetOffsetsByLatestTieredSpec", TIERED_STORAGE),
            Map.entry("testGetOffsetsByEarliestTieredSpec", TIERED_STORAGE),
            Map.entry("testClassicConsumerCoordinatorFailover", TAKEOVER),
            Map.entry("testAsyncConsumeCoordinatorFailover", TAKEOVER),
            Map.entry("testDescribeConsumerGroupWithoutLeaders", NO_LEADER),
            Map.entry("testConsumerCloseOnBrokerShutdown", BROKER_OBJECT),
            Map.entry("testLeaderRestartWithoutLeadershipChangeExplicitAcknowledgementSync", BROKER_OBJECT),
            Map.entry("testLeaderRestartWithoutLeadershipChangeExplicitAcknowledgementAsync", BROKER_OBJECT),
            Map.entry("testLeaderRestartWithoutLeadershipChangeImplicitAcknowledgement", BROKER_OBJECT),
            Map.entry("testShareConsumerAfterCoordinatorMovement", BROKER_OBJECT),
            Map.entry("testSharePartitionLagOnGroupCoordinatorMovement", BROKER_OBJECT),
            Map.entry("testSharePartitionLagOnShareCoordinatorMovement", BROKER_OBJECT),
            Map.entry("testShareGroupShareSessionCacheIsFull", SESSION_LIMIT),
            Map.entry("testExplicitOverrideAcknowledgeCorruptedMessage", SHARED_LOCK),
            Map.entry("testDescribeShareGroupOffsetsForEmptySharePartition", KNOWN_START),
            Map.entry("testFetchWithThrottledDelivery", NO_HALVING),
            Map.entry("testFetchWithThrottledDeliveryBatchesWithIncreasedDeliveryLimit", NO_HALVING),
            Map.entry("testFetchWithThrottledDeliveryBatchesWithDecreasedDeliveryLimit", NO_HALVING),
            Map.entry("testFetchWithThrottledDeliveryValidateDeliveryCount", NO_HALVING),
            Map.entry("testAlterReadCommittedToReadUncommittedIsolationLevelWithReleaseAck", NO_GAPS),
            Map.entry("testAlterReadCommittedToReadUncommittedIsolationLevelWithRejectAck", NO_GAPS),
            Map.entry("testResetOffsetsWithPartitionNoneLeader", NO_LEADER),
            Map.entry("testResetOffsetsWithOfflinePartitionNotInResetTarget", NO_LEADER));

    static Stream<List<DiscoverySelector>> classes(String... names) {
        return Arrays.stream(names).map(name -> List.of(selectClass(name)));
    }

    /** Tests that fail run a second time, as in Kafka's own build: some of them depend on the speed of the machine. */
    @ParameterizedTest
    @MethodSource("tests")
    void apacheKafkaTestsPassAgainstTidemark(List<DiscoverySelector> tests) {
        TestExecutionSummary all = run(tests);
        assertThat(all.getTestsFoundCount()).isPositive();
        assertThat(all.getTestsSkippedCount() + all.getTestsAbortedCount()).isZero();
        if (all.getFailures().isEmpty()) {
            return;
        }
        System.out.println("These tests failed, and run once more: " + failures(all));

        TestExecutionSummary again = run(all.getFailures().stream()
                .map(failure -> selectUniqueId(failure.getTestIdentifier().getUniqueId()))
                .toList());

        assertThat(failures(again)).isEmpty();
        assertThat(again.getTestsSucceededCount()).isEqualTo(all.getTestsFailedCount());
    }

    private static TestExecutionSummary run(List<? extends DiscoverySelector> tests) {
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(tests)
                .filters((PostDiscoveryFilter) ApacheKafkaTestRunner::filter)
                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                .build();
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        // Disable the build's JUnit listeners, because they expect only the tests of this project.
        Launcher launcher = LauncherFactory.create(LauncherConfig.builder()
                .enableTestExecutionListenerAutoRegistration(false)
                .enableLauncherSessionListenerAutoRegistration(false)
                .build());
        launcher.execute(request, listener);
        return listener.getSummary();
    }

    private static List<String> failures(TestExecutionSummary summary) {
        return summary.getFailures().stream()
                .map(failure -> failure.getTestIdentifier().getDisplayName() + ": " + failure.getException())
                .toList();
    }

    private static FilterResult filter(TestDescriptor test) {
        boolean isLeftOut = test.getSource().stream()
                .flatMap(source -> source instanceof org.junit.platform.engine.support.descriptor.MethodSource method
                        ? Stream.of(method)
                        : Stream.empty())
                .anyMatch(method -> LEFT_OUT.containsKey(method.getMethodName()));
        return FilterResult.includedIf(!isLeftOut);
    }
}
