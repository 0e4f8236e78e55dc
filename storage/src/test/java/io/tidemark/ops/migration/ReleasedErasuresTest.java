package io.tidemark.ops.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.layout.ErasureRequests;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.ops.migration.release.JavaApi;
import io.tidemark.record.StoredBatch;
import io.tidemark.simulation.ManualClock;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Goes on with the erasures and the repair of release 0.10.0. The expected values are those in {@code WriteRelease0100}. */
final class ReleasedErasuresTest {
    @AutoClose
    private final EmbeddedStore store;

    private final ManualClock clock;
    private final TestProcess log;

    ReleasedErasuresTest(@TempDir Path directory) throws IOException {
        ReleasedSample.ofRelease("0.10.0", directory);
        store = EmbeddedStore.open(directory.resolve("erasures"));
        clock = new ManualClock(Long.parseLong(Files.readString(directory.resolve("erasures-time.txt"))));
        log = new TestProcess(
                store.objects(), store.items(), new RuntimeEnvironment(clock, new Random(10), _ -> {}, Runnable::run));
    }

    @ParameterizedTest
    @CsvSource({
        "waiting, WAITING, ann0 bob0 ann1 bob1 ann2 bob2 tombstone",
        "interrupted, WAITING, bob0 ann1 bob1 ann2 bob2 tombstone",
        "erased, ERASED, bob0 bob1 bob2 tombstone"
    })
    void requestOfTheReleaseEndsWithOnlyTheOtherKeyLeft(String topic, ErasureRequests.State state, String before) {
        assertThat(requests(topic))
                .extracting(ErasureRequests.ErasureRequest::state)
                .containsExactly(state);
        assertThat(values(topic)).containsExactly(before.split(" "));

        maintainForDays(3);

        assertThat(values(topic)).containsExactly("bob0", "bob1", "bob2");
        assertThat(requests(topic)).isEmpty();
    }

    @Test
    void gapOfARepairStaysAGapAndIsNoFinding() {
        assertThat(values("repaired")).containsExactly("ann0", "bob0", "ann2", "bob2");

        maintainForDays(3);

        assertThat(values("repaired")).containsExactly("ann0", "bob0", "ann2", "bob2");
        assertThat(new DataIntegrityAudit(store.objects(), store.items(), clock, Runnable::run)
                        .run(TestAudits.EVERYTHING)
                        .findings())
                .isEmpty();
    }

    private void maintainForDays(int days) {
        for (int day = 0; day < days; day++) {
            clock.advance(Duration.ofHours(25));
            assertThat(log.maintain(MaintenanceRequest.due(Duration.ofMinutes(1)))
                            .failed())
                    .isEmpty();
        }
    }

    private List<ErasureRequests.ErasureRequest> requests(String name) {
        Topic topic = JavaApi.value(log.topics().describe(new TopicName(name)));
        return ErasureRequests.read(store.items(), topic.partition(0)).requests();
    }

    private List<String> values(String topic) {
        return new JavaApi(log)
                .fetch(topic, 0, 0, false).batches().stream()
                        .flatMap(bytes -> StoredBatch.at(0, Bytes.wrap(bytes)).records().stream())
                        .map(record -> record.value().map(Bytes::utf8).orElse("tombstone"))
                        .toList();
    }
}
