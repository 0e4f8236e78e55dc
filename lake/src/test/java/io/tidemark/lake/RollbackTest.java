package io.tidemark.lake;

import static io.tidemark.lake.LakeFixture.ORDERS;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.store.SilencedLogger;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Changes a table with the calls that Spark's procedures use. */
@Exhaustive
class RollbackTest {
    @RegisterExtension
    static final SilencedLogger QUIET = SilencedLogger.of("io.tidemark.lake");

    private final LakeFixture lake;

    RollbackTest(@TempDir Path root) {
        lake = new LakeFixture(root);
        lake.create(ORDERS, 2, "");
    }

    /** Returns the id of the snapshot. */
    private long copy(int partition, String value) {
        lake.append(partition, value);
        assertThat(lake.run().failedTables()).isEmpty();
        return lake.table().currentSnapshot().snapshotId();
    }

    /** Leaves a snapshot without a position, as release 0.3.0 does. */
    private long copyAsLayout3(int partition, String value) throws IOException {
        long id = copy(partition, value);
        File file = new File(lake.progress(ORDERS).metadataLocation().orElseThrow());
        ObjectMapper json = new ObjectMapper();
        JsonNode metadata = json.readTree(file);
        JsonNode snapshots = metadata.path("snapshots");
        ((ObjectNode) snapshots.path(snapshots.size() - 1).path("summary"))
                .remove(List.of(CopyPosition.NEXT, CopyPosition.MISSED));
        json.writeValue(file, metadata);
        return id;
    }

    private void goTo(long snapshot) {
        lake.table().manageSnapshots().setCurrentSnapshot(snapshot).commit();
    }

    @Test
    void rowsThatARollbackRemovedAreCopiedAgainAlsoAcrossAMerge() {
        long first = copy(0, "first");
        IntStream.range(0, 10).forEach(i -> copy(i % 2, "later"));

        goTo(first);

        assertThat(lake.run().rows()).isEqualTo(10);
        lake.assertExact("after the rollback");
    }

    @Test
    @Nightly
    void removedRowsThatTheLogLacksCountAsMissed() {
        long first = copy(0, "a");
        long second = copy(0, "b");
        lake.world.deleteBefore(LakeFixture.partition(ORDERS, 0), 2);

        goTo(first);
        assertThat(lake.run().missedOffsets()).isEqualTo(1);

        goTo(second);
        lake.run();
        lake.assertExact("after the rollback is undone");
        assertThat(lake.progress(ORDERS).missedOffsets()).isZero();
    }

    @Test
    @Nightly
    void snapshotOfAnotherProgramAfterTheRollbackDoesNotHideIt() {
        long first = copy(0, "a");
        copy(1, "b");
        goTo(first);
        lake.table().newAppend().commit();

        lake.run();

        lake.assertExact("below a foreign snapshot");
    }

    @Test
    @Nightly
    void rowsThatAnotherProgramDeletesStayDeletedAlsoWithoutOurSnapshots() {
        copy(0, "a");
        lake.table().newDelete().deleteFile(lake.liveFiles().get(0)).commit();
        assertThat(lake.run().rows()).isZero();
        lake.table().expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit();

        copy(0, "b");

        assertThat(lake.copied()).containsExactly("0 1 b");
    }

    @Test
    @Nightly
    void releasesTakeTurnsWithoutADoubledRow() throws IOException {
        copyAsLayout3(0, "a");
        copy(0, "b");
        copyAsLayout3(0, "c");
        copy(0, "d");

        lake.assertExact("after both releases");
    }

    @Test
    @Nightly
    void rollbackToASnapshotWithoutAPositionIsCopiedAgain() throws IOException {
        copyAsLayout3(1, "a");
        long target = copyAsLayout3(0, "b");
        copyAsLayout3(0, "c");
        copy(1, "d");

        for (int i = 0; i < 2; i++) {
            goTo(target);
            assertThat(lake.run().rows()).isEqualTo(2);
            lake.assertExact("rollback " + i);
        }
    }

    @Test
    @Nightly
    void rollbackSurvivesAMoveOfTheDirectory(@TempDir Path other) throws IOException {
        long first = copy(0, "a");
        copy(0, "b");
        goTo(first);
        LakeFixture moved = new LakeFixture(other.resolve("moved"));
        LakeFixture.copy(lake.root, moved.root);

        new Lake(lake.log.services(), moved.catalog(), lake.clock).run(() -> true);

        assertThat(moved.copied()).isEqualTo(lake.expected);
    }
}
