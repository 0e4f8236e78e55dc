package io.tidemark.functions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.api.TestDependencies;
import io.tidemark.common.Bytes;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.record.NewRecord;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicName;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MaintenanceHandlerTest {
    private static final TopicName TOPIC = new TopicName("logs");

    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final TestProcess tidemark = tidemark(Clock.systemUTC());
    private final MaintenanceHandler later = handler(tidemark(Clock.offset(Clock.systemUTC(), Duration.ofDays(2))));

    @Test
    void scheduledMaintenanceVisitsOnlyPartitionsWithPendingWork() {
        produce();

        Map<String, Object> report = later.handleRequest(Map.of(), FixedLambdaContext.with(Duration.ofMinutes(1)));
        assertThat(report).containsEntry("partitions_visited", 1).containsEntry("failed", List.of());
        assertThat(report.get("done")).asString().contains("seal=1", "merge=1");
        assertThat((Long) report.get("oldest_due_seconds"))
                .isGreaterThan(Duration.ofHours(47).toSeconds());

        Map<String, Object> scheduled = Map.of("detail-type", "Scheduled Event", "source", "aws.events");
        assertThat(later.handleRequest(scheduled, FixedLambdaContext.with(Duration.ofMinutes(1))))
                .containsEntry("partitions_visited", 0)
                .doesNotContainKey("oldest_due_seconds");
    }

    @Test
    void maintenanceHandlesOnlyTheRequestedTopicsAndSteps() {
        produce();

        Map<String, Object> report = later.handleRequest(
                Map.of("topics", List.of("logs"), "steps", List.of("seal")),
                FixedLambdaContext.with(Duration.ofMinutes(1)));
        assertThat(report).containsEntry("partitions_visited", 2);
        assertThat(report.get("done")).asString().contains("seal=1", "merge=0");
    }

    @Test
    void unknownFieldGivesAWarningAndMaintenanceRuns() {
        produce();

        Map<String, Object> report =
                later.handleRequest(Map.of("topcis", List.of("logs")), FixedLambdaContext.with(Duration.ofMinutes(1)));

        assertThat(report).containsEntry("partitions_visited", 1);
        assertThat(report.get("warning")).asString().contains("ignored: topcis");
    }

    @Test
    void errorMessageNamesTheUnknownStepOrTopic() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> later.handleRequest(
                        Map.of("steps", List.of("polish")), FixedLambdaContext.with(Duration.ofMinutes(1))))
                .withMessageContaining("polish")
                .withMessageContaining("merge");
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        later.handleRequest(Map.of("topics", "logs"), FixedLambdaContext.with(Duration.ofMinutes(1))))
                .withMessageContaining("topics");
        assertThatThrownBy(() -> later.handleRequest(
                        Map.of("topics", List.of("nothing")), FixedLambdaContext.with(Duration.ofMinutes(1))))
                .returns(
                        "io.tidemark.functions.MaintenanceFailedException",
                        failure -> failure.getClass().getName())
                .hasMessageContaining("\"topic_name\":\"nothing\"");
    }

    private void produce() {
        tidemark.topics().create(new NewTopic("logs", Optional.of(2), Map.of("retention.ms", "-1")));
        NewRecord line = new NewRecord(1_000, Optional.empty(), Optional.of(Bytes.utf8("line")), List.of());
        tidemark.produceRecords(new ProduceRecordsRequest(
                TOPIC,
                List.of(new ProduceRecordsRequest.RecordWithPartition(Optional.of(0), line)),
                Optional.empty(),
                Optional.empty()));
    }

    private TestProcess tidemark(Clock clock) {
        return new TestProcess(
                store.objects(), store.items(), new RuntimeEnvironment(clock, new Random(1), _ -> {}, Runnable::run));
    }

    private static MaintenanceHandler handler(TestProcess tidemark) {
        return new MaintenanceHandler(TestDependencies.of(tidemark, "test", Clock.systemUTC()));
    }
}
