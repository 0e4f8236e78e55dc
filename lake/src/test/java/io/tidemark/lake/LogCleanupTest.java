package io.tidemark.lake;

import static io.tidemark.lake.LakeFixture.ORDERS;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.store.SilencedLogger;
import io.tidemark.topic.TopicConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs retention and compaction of the log beside its table. */
class LogCleanupTest {
    @RegisterExtension
    static final SilencedLogger QUIET = SilencedLogger.of("io.tidemark.lake");

    private final LakeFixture lake;

    LogCleanupTest(@TempDir Path root) {
        lake = new LakeFixture(root);
        lake.create(ORDERS, 1, "");
    }

    /** Appends one batch. The text {@code k=v} is a record, and {@code k} a tombstone. */
    private void append(String... records) {
        lake.append(
                ORDERS,
                0,
                Stream.of(records)
                        .map(text -> new NewRecord(
                                lake.world.clock().millis(),
                                Optional.of(Bytes.utf8(text.substring(0, 1))),
                                text.contains("=") ? Optional.of(Bytes.utf8(text)) : Optional.empty(),
                                List.of()))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"retention.ms, 1000", "retention.bytes, 0", "cleanup.policy, compact"})
    void tableThatFailsForTwoDaysGetsEachRecord(String config, String value) throws IOException {
        lake.set(config, value);
        lake.run();
        Path inTheWay = Files.writeString(lake.root.resolve("orders/data"), "not a folder");
        append("a=1", "a=2", "a");
        assertThat(lake.run().failedTables()).containsExactly(ORDERS);

        lake.maintainAfter(Duration.ofDays(2));
        Files.delete(inTheWay);

        assertThat(lake.run().missedOffsets()).isZero();
        assertThat(lake.copied()).containsExactly("0 0 a=1", "0 1 a=2", "0 2 null");
    }

    @ParameterizedTest
    @CsvSource({"true, 1, 4", "true, 1000, 4", "false, 1000, 0"})
    void compactedRecordsAreMissedOnlyIfTheTableExisted(boolean exists, long bytesPerCommit, long missed) {
        lake.set("cleanup.policy", "compact");
        if (exists) {
            lake.run();
        }
        lake.set(TopicConfig.TABLE_ENABLE, "false");
        append("a=1");
        append("a=2", "b=1", "c=1");
        append("c=2");
        append("a=3", "c");
        lake.maintainAfter(Duration.ofDays(2));
        lake.set(TopicConfig.TABLE_ENABLE, "true");

        LakeReport report = lake.process(new Lake.Limits(bytesPerCommit, 1)).run(() -> true);

        assertThat(report.missedOffsets()).isEqualTo(missed);
        assertThat(lake.copied()).containsExactly("0 2 b=1", "0 5 a=3", "0 6 null");
    }

    @Test
    void markersAndAbortedRecordsAreNotMissed() {
        lake.run();
        lake.begin(0, "a", "b").accept(false);
        lake.begin(0, "c").accept(true);

        assertThat(lake.run().missedOffsets()).isZero();
    }

    @Test
    void copyPassesSegmentsThatCompactionHasEmptied() {
        lake.set("cleanup.policy", "compact");
        lake.set("min.cleanable.dirty.ratio", "0");
        lake.set(TopicConfig.TABLE_MAX_HOLD_MS, "0");
        lake.run();
        for (int i = 0; i < 5; i++) {
            append("a=" + i);
            lake.maintainAfter(Duration.ofDays(2));
        }

        assertThat(lake.run().missedOffsets()).isEqualTo(4);
        assertThat(lake.copied()).containsExactly("0 4 a=4");
    }
}
