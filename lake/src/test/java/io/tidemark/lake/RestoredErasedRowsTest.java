package io.tidemark.lake;

import static io.tidemark.lake.LakeFixture.ORDERS;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.Sha256;
import io.tidemark.layout.RowRemoval;
import io.tidemark.ops.repair.Cutover;
import io.tidemark.ops.repair.ErasurePlan;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.BaseTable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restores a log whose Iceberg table has rows of ann and bob. No table runs between the backup and the restore, so the
 * table has the rows as a backup of its files would.
 */
class RestoredErasedRowsTest {
    private static final Bytes ANN = Bytes.utf8("ann");
    private static final TopicName NAME = new TopicName(ORDERS);

    private final LakeFixture lake;

    RestoredErasedRowsTest(@TempDir Path root) {
        lake = new LakeFixture(root);
        lake.create(ORDERS, 1, "");
        lake.append(ORDERS, 0, List.of(record("ann", "old"), record("bob", "other")));
        lake.run();
    }

    @ParameterizedTest
    @ValueSource(strings = {"table", "dropped table", "table of a deleted topic", "trimmed topic", "new topic"})
    void cutoverRemovesTheRestoredRowsOfAnErasedKeyAndNoLaterOnes(String erasedFrom) {
        TestEnvironment restored = lake.world.copyOfTable();
        switch (erasedFrom) {
            case "table" -> eraseRows("", 2);
            case "dropped table" -> {
                lake.drop(ORDERS);
                eraseRows("", 2);
            }
            case "table of a deleted topic" -> lake.log.tableAdmin().erase(NAME, Optional.empty(), ANN, "", List.of());
            case "trimmed topic" -> {
                lake.world.deleteBefore(LakeFixture.partition(ORDERS, 0), 2);
                lake.log.erasures().eraseFromBackups(topic(), ANN, List.of(2L));
            }
            default -> {
                value(lake.log.topics().delete(NAME));
                lake.world.create(ORDERS, 1, Map.of());
                lake.log.erasures().eraseFromBackups(topic(), ANN, List.of(0L));
            }
        }

        assertThat(cutOver(restored).isComplete()).isTrue();
        TestProcess log = restored.process();
        Bytes later = BatchWriter.plain(List.of(record("ann", "later")), Optional.empty());
        value(TestEnvironment.produce(log, LakeFixture.partition(ORDERS, 0), later));
        runTables(restored);

        assertThat(valuesIn(ORDERS)).containsExactlyInAnyOrder("other", "later");
        assertThat(log.tables().removals(log.tables().find(NAME).orElseThrow()))
                .isNotEmpty()
                .allMatch(RowRemoval::isDone);
    }

    @Test
    void erasureFromOnlyAPartitionLeavesTheRows() {
        TestEnvironment restored = lake.world.copyOfTable();
        value(lake.log.erasures().erase(LakeFixture.partition(ORDERS, 0), ANN, RequestDeadline.NONE));

        cutOver(restored);
        runTables(restored);

        assertThat(valuesIn(ORDERS)).containsExactlyInAnyOrder("old", "other");
    }

    @Test
    void erasureWithAnOriginRemovesOnlyTheDeadLettersOfThatTopic() {
        lake.append(ORDERS, 0, List.of(deadLetter("from users", "users"), deadLetter("from jobs", "jobs")));
        lake.run();
        TestEnvironment restored = lake.world.copyOfTable();
        eraseRows("users", 4);

        cutOver(restored);
        runTables(restored);

        assertThat(valuesIn(ORDERS)).containsExactlyInAnyOrder("old", "other", "from jobs");
    }

    @Test
    void erasureFromATopicRemovesTheRowsOfItsDeadLettersOnly() {
        lake.create("dlq.packers", 1, "");
        lake.create("orders.mail.dead", 1, "");
        lake.append("dlq.packers", 0, List.of(deadLetter("ours", ORDERS), deadLetter("theirs", "invoices")));
        lake.append("orders.mail.dead", 0, List.of(record("ann", "ours"), record("bob", "other")));
        lake.run();
        TestEnvironment restored = lake.world.copyOfTable();
        lake.log.erasures().eraseFromBackups(topic(), ANN, List.of(2L));

        cutOver(restored);
        runTables(restored);

        assertThat(valuesIn("dlq_packers")).containsExactly("theirs");
        assertThat(valuesIn("orders_mail_dead")).containsExactly("other");
    }

    @Test
    void removalRequestWithoutAnErasureRecordIsReported() {
        TestEnvironment before = lake.world.copyOfTable();
        // This is all that release 0.12.0 stores.
        lake.log.tables().request(RowRemoval.of(topic().partition(0), Sha256.of(ANN.asByteBuffer()), 0, 2));
        lake.world.passes(Duration.ofMinutes(1));
        TestEnvironment after = lake.world.copyOfTable();

        assertThat(cutOver(before).unrecorded()).containsExactly(NAME);
        assertThat(cutOver(after).unrecorded()).isEmpty();
    }

    private Topic topic() {
        return value(lake.log.topics().describe(NAME));
    }

    private void eraseRows(String origin, long end) {
        lake.log.tableAdmin().erase(NAME, Optional.of(topic()), ANN, origin, List.of(end));
    }

    private ErasurePlan cutOver(TestEnvironment restored) {
        return new Cutover(restored.objects(), restored.items(), restored.environment())
                .follow(Optional.of(new Cutover.Replaced(lake.world.objects(), lake.world.items())))
                .erasures();
    }

    private void runTables(TestEnvironment restored) {
        LakeReport report = new Lake(restored.process().services(), lake.catalog(), lake.clock).run(() -> true);
        assertThat(report.failedTables()).isEmpty();
    }

    /** Leaves out tombstones. */
    private List<Object> valuesIn(String table) {
        List<Object> values = new ArrayList<>();
        LakeFixture.forEachRow(
                new BaseTable(lake.catalog().open(table), table, _ -> {}),
                row -> Optional.ofNullable(row.getField("kafka_value")).ifPresent(values::add));
        return values;
    }

    private static NewRecord record(String key, String value, RecordHeader... headers) {
        return new NewRecord(1, Optional.of(Bytes.utf8(key)), Optional.of(Bytes.utf8(value)), List.of(headers));
    }

    private static NewRecord deadLetter(String value, String origin) {
        return record("ann", value, new RecordHeader("__dlq.errors.topic", Optional.of(Bytes.utf8(origin))));
    }
}
