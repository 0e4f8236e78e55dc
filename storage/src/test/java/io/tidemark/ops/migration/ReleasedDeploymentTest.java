package io.tidemark.ops.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.layout.BucketMark;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.TableIdItem;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.ops.copy.LogCopy;
import io.tidemark.ops.migration.release.JavaApi;
import io.tidemark.record.StoredBatch;
import io.tidemark.simulation.ManualClock;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoredObject;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.sweep.BucketOwnership;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goes on with the marks, notes and claims of a deployment of release 0.9.0, and with its unfinished copies. The expected values
 * are those in {@code WriteRelease090}.
 */
final class ReleasedDeploymentTest {
    private static final String TABLE = "orders-log";
    private static final Duration DAY = Duration.ofDays(1);

    @AutoClose
    private final EmbeddedStore store;

    private final Path directory;
    private final ManualClock clock;
    private final RuntimeEnvironment environment;

    ReleasedDeploymentTest(@TempDir Path directory) throws IOException {
        ReleasedSample.ofRelease("0.9.0", directory);
        this.directory = directory;
        store = EmbeddedStore.open(directory.resolve("deployment"));
        clock = new ManualClock(Long.parseLong(Files.readString(directory.resolve("deployment-time.txt"))));
        environment = new RuntimeEnvironment(clock, new Random(9), _ -> {}, Runnable::run);
    }

    @Test
    void bucketStillBelongsToItsTableAndToNoOther() {
        Optional<String> id = TableIdItem.read(store.items());

        maintainAfter(Duration.ZERO);

        assertThat(TableIdItem.read(store.items())).isPresent().isEqualTo(id);
        assertThat(keys(BucketMark.KEY_PREFIX)).containsExactly(BucketMark.key(1));
        assertThat(new BucketOwnership(store.objects(), table("restored")).otherOwner())
                .contains("the table " + TABLE);
    }

    @Test
    void claimedPartitionWaitsUntilItsClaimEnds() {
        Topic topic = JavaApi.value(log().topics().describe(new TopicName("claimed")));
        // Appends add such entries. Only the claim hides this one.
        PartitionMaintenanceTask due =
                PartitionMaintenanceTask.exactly(topic.name(), topic.partition(0), clock.instant());
        store.items().put(due.key(), due.encode(), List.of());

        assertThat(maintainAfter(Duration.ofMinutes(14)).done()).doesNotContainKey(MaintenanceStepName.SEAL);
        assertThat(maintainAfter(Duration.ofMinutes(3)).done()).containsKey(MaintenanceStepName.SEAL);
    }

    /** Without the notes, each object would stay a day longer. */
    @Test
    void orphansGoAtTheTimesThatTheirNotesGive() {
        List<String> batches = keys(ObjectId.KEY_PREFIX);
        List<String> segments = keys(LogSegment.KEY_PREFIX).stream()
                .filter(key -> key.endsWith(".log"))
                .toList();
        assertThat(List.of(batches.size(), segments.size())).containsExactly(5, 5);

        assertThat(maintainAfter(DAY.minusMinutes(2)).swept()).isEmpty();
        maintainAfter(Duration.ofMinutes(1));
        assertThat(keys("")).filteredOn(batches::contains).hasSize(1);
        maintainAfter(DAY.multipliedBy(34));
        assertThat(keys("")).containsAll(segments);
        maintainAfter(DAY);

        assertThat(keys("")).filteredOn(segments::contains).hasSize(1);
        assertRecordsAreIn(log());
        assertThat(new DataIntegrityAudit(store.objects(), table(TABLE), clock, Runnable::run)
                        .run(TestAudits.EVERYTHING)
                        .findings())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"copy-in-items, CONTENT, 0", "copy-in-topics, TOPICS, 1"})
    void unfinishedCopyStopsMaintenanceAndIsFinished(String name, UnfinishedCopy.Phase phase, int topics) {
        try (EmbeddedStore target = EmbeddedStore.open(directory.resolve(name))) {
            TestProcess copied = new TestProcess(target.objects(), target.items(), environment);
            assertThat(target.items().get(UnfinishedCopy.KEY).map(UnfinishedCopy::decode))
                    .map(UnfinishedCopy::phase)
                    .contains(phase);
            assertThat(copied.topics().all()).hasSize(topics);
            clock.advance(DAY.multipliedBy(3));
            assertThat(copied.maintain(MaintenanceRequest.due(DAY)).done()).isEmpty();

            LogCopy.Summary summary = copy(store, target);

            assertThat(summary.objects()).as("the release has copied them").isZero();
            assertThat(summary.audit().findings()).isEmpty();
            assertRecordsAreIn(new TestProcess(target.objects(), target.items(), environment));
            try (EmbeddedStore next = EmbeddedStore.inMemory()) {
                assertThat(copy(target, next).nextCommands())
                        .as("what the release's copy has paused")
                        .containsExactly(
                                new LogCopy.NextCommand(List.of("subscriptions", "resume", "joined", "mail"), false));
            }
        }
    }

    private LogCopy.Summary copy(EmbeddedStore from, EmbeddedStore to) {
        return new LogCopy(
                        new LogCopy.Stores(from.objects(), from.items(), ""),
                        new LogCopy.Stores(to.objects(), to.items(), ""),
                        environment,
                        (_, _) -> _ -> {})
                .run(true, _ -> {});
    }

    static void assertRecordsAreIn(TestProcess log) {
        assertThat(values(log, "joined"))
                .containsExactly("0".repeat(5_000), "1".repeat(5_000), "2".repeat(5_000), "3".repeat(5_000));
        assertThat(values(log, "claimed")).containsExactly("0".repeat(5_000));
    }

    private static List<String> values(TestProcess log, String topic) {
        return new JavaApi(log)
                .fetch(topic, 0, 0, false).batches().stream()
                        .flatMap(bytes -> StoredBatch.at(0, Bytes.wrap(bytes)).records().stream())
                        .map(record -> record.value().orElseThrow().utf8())
                        .toList();
    }

    private MaintenanceReport maintainAfter(Duration time) {
        clock.advance(time);
        MaintenanceReport report = log().maintain(MaintenanceRequest.due(Duration.ofMinutes(1)));
        assertThat(report.failed()).isEmpty();
        return report;
    }

    private TestProcess log() {
        return new TestProcess(store.objects(), table(TABLE), environment);
    }

    private List<String> keys(String prefix) {
        return store.objects().list(prefix, "", 100).stream()
                .map(StoredObject::key)
                .toList();
    }

    private ItemStore table(String name) {
        return asTable(store.items(), name);
    }

    /** Makes the items of a directory look like a table of this name. */
    static ItemStore asTable(ItemStore items, String name) {
        return new ForwardingItemStore(items) {
            @Override
            public Optional<String> tableName() {
                return Optional.of(name);
            }

            @Override
            public boolean isDirectory() {
                return false;
            }
        };
    }
}
