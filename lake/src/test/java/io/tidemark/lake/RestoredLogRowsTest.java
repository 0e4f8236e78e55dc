package io.tidemark.lake;

import static io.tidemark.lake.LakeFixture.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.layout.RowRemoval;
import io.tidemark.maintenance.GapWriter;
import io.tidemark.ops.repair.Cutover;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicName;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a table on a log in which a restore has left a gap. */
class RestoredLogRowsTest {
    private static final long JUMP = 1L << 40;

    private final LakeFixture lake;
    private final Topic topic;

    RestoredLogRowsTest(@TempDir Path root) {
        lake = new LakeFixture(root);
        lake.create(ORDERS, 1, "");
        topic = TestEnvironment.value(lake.log.topics().describe(new TopicName(ORDERS)));
        lake.append(0, "a");
        lake.run();
    }

    private void dropUpTo(long end) {
        GapWriter gaps = new GapWriter(lake.world.objects(), lake.world.items(), lake.world.environment());
        gaps.mergeAll(topic, List.of(topic.partition(0)));
        gaps.dropUpTo(topic.partition(0), end);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cutoverDeletesTheRowsOfDroppedRecordsAndOfLaterPartitions(boolean isPaused) {
        lake.set(TopicConfig.TABLE_ENABLE, Boolean.toString(!isPaused));
        TestEnvironment restored = lake.world.copyOfTable();
        lake.set(TopicConfig.TABLE_ENABLE, "true");
        TestEnvironment.value(lake.log.topics().grow(topic.name(), 2, false));
        lake.append(0, "dropped", "dropped");
        lake.append(1, "dropped");
        lake.run();

        new Cutover(restored.objects(), restored.items(), restored.environment())
                .follow(Optional.of(new Cutover.Replaced(lake.world.objects(), lake.world.items())));
        TestProcess log = restored.process();
        Bytes batch = BatchWriter.write(
                List.of(LakeFixture.record(1, "b")), CompressionCodec.UNCOMPRESSED, Optional.empty(), false);
        TestEnvironment.value(TestEnvironment.produce(log, LakeFixture.partition(ORDERS, 0), batch));
        LakeReport report = new Lake(log.services(), lake.catalog(), lake.clock).run(() -> true);

        assertThat(report.failedTables()).isEmpty();
        assertThat(report.missedOffsets()).isZero();
        assertThat(lake.copied()).isEqualTo(isPaused ? List.of("0 0 a") : List.of("0 0 a", "0 4 b"));
        assertThat(log.tables().removals(log.tables().find(topic.name()).orElseThrow()))
                .hasSize(2)
                .allMatch(RowRemoval::isDone);
    }

    @ParameterizedTest
    @ValueSource(strings = {"at the end", "before a record", "trimmed"})
    void gapIsNotMissed(String position) {
        dropUpTo(JUMP);
        if (position.equals("at the end")) {
            assertThat(lake.run().missedOffsets()).isZero();
        }
        lake.append(0, "b");
        if (position.equals("trimmed")) {
            lake.world.deleteBefore(LakeFixture.partition(ORDERS, 0), JUMP);
        }

        assertThat(lake.run().missedOffsets()).isZero();
        assertThat(lake.copied()).containsExactly("0 0 a", "0 " + JUMP + " b");
    }
}
