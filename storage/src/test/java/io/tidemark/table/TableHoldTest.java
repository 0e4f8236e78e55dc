package io.tidemark.table;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.TableColumns;
import io.tidemark.topic.TableProgress;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs only scheduled maintenance, so each test also shows that a held partition stays in the queue. */
final class TableHoldTest {
    private static final TopicName ORDERS = new TopicName("orders");
    private static final TopicPartition PARTITION = new TopicPartition(ORDERS, 0);
    private static final Duration HOUR = Duration.ofHours(1);

    private final TestEnvironment env = new TestEnvironment(1);
    private final TestProcess log = env.process();

    /** Each of them removes the first of two records with one key, within a day. */
    enum Cleanup {
        BY_TIME,
        BY_SIZE,
        COMPACTION;

        Map<String, String> configs() {
            return switch (this) {
                case BY_TIME -> Map.of("retention.ms", "1000");
                case BY_SIZE -> Map.of("retention.ms", "-1", "retention.bytes", "0");
                case COMPACTION -> Map.of("cleanup.policy", "compact");
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void recordsStayUntilTheTableHasThem(Cleanup cleanup) {
        createWithTwoRecords(cleanup);

        assertThat(maintainAfter(Duration.ofDays(2)).heldForTables()).isEqualTo(1);
        assertThat(offsets()).containsExactly(0L, 1L);
        assertThat(heldPartitions()).isEqualTo(1);

        report(2);
        assertThat(heldPartitions()).isZero();
        assertThat(maintainAfter(HOUR).heldForTables()).isZero();
        assertThat(offsets()).doesNotContain(0L);
        env.assertAudited("after the hold");
    }

    @ParameterizedTest
    @EnumSource
    void holdEndsAfterSevenDays(Cleanup cleanup) {
        createWithTwoRecords(cleanup);

        maintainAfter(Duration.ofDays(7).minusMinutes(1));
        assertThat(offsets()).containsExactly(0L, 1L);

        maintainAfter(Duration.ofMinutes(11));
        assertThat(offsets()).doesNotContain(0L);
        assertThat(heldPartitions()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void configSetsTheLongestHold(Cleanup cleanup) {
        createWithTwoRecords(cleanup);

        set(TopicConfig.TABLE_MAX_HOLD_MS, "-1");
        maintainAfter(Duration.ofDays(400));
        assertThat(offsets()).containsExactly(0L, 1L);

        set(TopicConfig.TABLE_MAX_HOLD_MS, "0");
        maintainAfter(HOUR);
        assertThat(offsets()).doesNotContain(0L);
    }

    @ParameterizedTest
    @EnumSource
    void pauseEndsTheHold(Cleanup cleanup) {
        createWithTwoRecords(cleanup);
        report(0);
        maintainAfter(Duration.ofDays(2));

        set(TopicConfig.TABLE_ENABLE, "false");

        assertThat(heldPartitions()).isZero();
        maintainAfter(HOUR);
        assertThat(offsets()).doesNotContain(0L);
    }

    @ParameterizedTest
    @EnumSource
    void copiedRecordsGoWhileLaterOnesAreHeld(Cleanup cleanup) {
        createWithTwoRecords(cleanup);
        maintainAfter(Duration.ofDays(2));
        append(env.now());
        append(env.now());
        maintainAfter(Duration.ofDays(2));

        report(3);
        maintainAfter(HOUR);
        assertThat(offsets()).doesNotContain(0L).contains(2L, 3L);

        report(4);
        maintainAfter(HOUR);
        assertThat(offsets()).doesNotContain(2L);
    }

    @Test
    void deleteRecordsDoesNotWait() {
        createWithTwoRecords(Cleanup.BY_TIME);

        env.deleteBefore(PARTITION, 1);

        assertThat(offsets()).containsExactly(1L);
    }

    @Test
    void recordThatArrivesOlderThanRetentionAndHoldIsHeld() {
        create(Map.of());
        append(env.now().minus(Duration.ofDays(100)));

        maintainAfter(Duration.ofDays(6));

        assertThat(offsets()).containsExactly(0L);
    }

    @Test
    void holdBySizeCountsFromTheAppendThatExceededTheSize() {
        create(Map.of("retention.ms", "-1", "retention.bytes", "1"));
        append(env.now());
        maintainAfter(Duration.ofDays(30));
        assertThat(heldPartitions()).as("lag alone is no hold").isZero();
        append(env.now());

        maintainAfter(Duration.ofDays(6));
        assertThat(offsets()).containsExactly(0L, 1L);

        maintainAfter(Duration.ofDays(2));
        assertThat(offsets()).containsExactly(1L);
    }

    @Test
    void offsetsOfAnEarlierTopicsTableReleaseNothing() {
        create(Map.of());
        report(100);
        value(log.topics().delete(ORDERS));
        createWithTwoRecords(Cleanup.BY_TIME);

        maintainAfter(HOUR);

        assertThat(offsets()).containsExactly(0L, 1L);
        assertThat(heldPartitions()).isEqualTo(1);
    }

    private void create(Map<String, String> configs) {
        env.create(ORDERS.value(), 1, configs);
        set(TopicConfig.TABLE_ENABLE, "true");
    }

    private void createWithTwoRecords(Cleanup cleanup) {
        create(cleanup.configs());
        append(env.now());
        append(env.now());
    }

    private void set(String name, String value) {
        value(log.topics().alterConfigs(ORDERS, List.of(TopicConfigChange.set(name, value))));
    }

    private void append(Instant time) {
        Optional<Bytes> text = Optional.of(Bytes.utf8("a"));
        NewRecord record = new NewRecord(time.toEpochMilli(), text, text, List.of());
        value(TestEnvironment.produce(log, PARTITION, BatchWriter.plain(List.of(record), Optional.empty())));
    }

    private void report(long next) {
        log.tables()
                .report(
                        log.tables().jobs().get(0).table(),
                        new TableProgress(
                                Optional.of("metadata"), List.of(next), TableColumns.NONE, 0, Optional.empty()));
    }

    private MaintenanceReport maintainAfter(Duration time) {
        env.passes(time);
        MaintenanceReport report = env.runDue(StoreInterceptor.NONE);
        assertThat(report.failed()).isEmpty();
        return report;
    }

    private int heldPartitions() {
        return log.tableAdmin().describe(ORDERS).orElseThrow().heldPartitions();
    }

    private List<Long> offsets() {
        long start =
                value(env.process().status(List.of(PARTITION)).get(0)).offsets().logStartOffset();
        return env.fetch(PARTITION, start, 1 << 20).batches().stream()
                .flatMap(batch -> batch.records().stream())
                .map(StoredRecord::offset)
                .toList();
    }
}
