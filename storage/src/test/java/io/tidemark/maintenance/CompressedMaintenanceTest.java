package io.tidemark.maintenance;

import static io.tidemark.simulation.TestEnvironment.value;
import static io.tidemark.topic.SegmentCompression.NONE;
import static io.tidemark.topic.SegmentCompression.ZSTD;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.Frames;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.StoreLayout;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.simulation.EventLog;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.PlainObjects;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.SegmentCompression;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Which segments get compressed, and how the steps of maintenance treat them. */
final class CompressedMaintenanceTest {
    private static final Map<String, String> PLAIN = Map.of(TopicConfig.SEGMENT_COMPRESSION, "none");

    private static PartitionOffsetsAndSize status(EventLog log) {
        return value(log.process().status(List.of(log.events)).getFirst());
    }

    private static void configure(EventLog log, String name, String setting) {
        value(log.process().topics().alterConfigs(log.topic.name(), List.of(TopicConfigChange.set(name, setting))));
    }

    @ParameterizedTest
    @CsvSource({
        "orders, false, ZSTD",
        "orders, true, NONE",
        "__consumer_offsets, false, NONE",
        "tidemark-loads, false, NONE"
    })
    void newTopicIsCompressedUnlessItIsLocalOrInternal(String name, boolean isLocal, SegmentCompression expected) {
        TestEnvironment env = new TestEnvironment(1);
        TestProcess process = env.process(isLocal ? new FaultInjector().local() : new FaultInjector());

        Topic topic = value(process.topics().createInternal(new NewTopic(name, Optional.of(1), Map.of())));

        assertThat(value(env.process().topics().describe(topic.name())).config().segmentCompression())
                .isEqualTo(expected);
        assertThat(topic.config().described())
                .as("tools copy this list to Kafka")
                .noneMatch(config -> config.name().startsWith("tidemark."));
    }

    @Test
    void configChangesOnlyFutureSegments() {
        EventLog log = new EventLog(PLAIN).append(5, 10).merge();

        log.configure(ZSTD).append(5, 10).merge().configure(NONE).append(5, 10).mergeAll();

        assertThat(log.segments()).extracting(LogSegment::compression).containsExactly(NONE, ZSTD, NONE);
        assertThat(Bytes.copyOf(log.fetch(log.events, 0, 1 << 20).bytes())).isEqualTo(Bytes.concat(log.sent()));
        log.assertAudited("mixed");
    }

    @Test
    void compressedSegmentLeavesTheLayoutAndAllOtherItemsAtTheirVersions() {
        EventLog log = new EventLog().append(5, 10).merge();

        assertThat(log.items().get(StoreLayout.key())).contains(StoreLayout.encode(5));
        assertThat(log.scan().entrySet())
                .filteredOn(entry -> entry.getValue().attribute("v").equals(Optional.of(ItemValue.of(6))))
                .extracting(Map.Entry::getKey)
                .containsExactly(LogSegment.key(log.partition, 0));
    }

    @ParameterizedTest
    @EnumSource
    void joinOfBothFormsFollowsTheConfig(SegmentCompression wanted) {
        EventLog log = new EventLog();
        for (SegmentCompression form : List.of(NONE, ZSTD, ZSTD, NONE)) {
            log.configure(form).append(5, 10).merge();
        }

        LogSegment joined = log.configure(wanted).joinAndTrim().onlySegment(wanted);

        assertThat(PlainObjects.read(log.objects(), joined.objectKey(log.partition)))
                .isEqualTo(Bytes.concat(log.sent()));
        log.assertAudited("joined");
    }

    @ParameterizedTest
    @CsvSource({
        "trim, ZSTD, ZSTD", "trim, NONE, ZSTD", "trim, ZSTD, NONE",
        "erase, ZSTD, ZSTD", "erase, NONE, ZSTD", "erase, ZSTD, NONE",
        "compact, ZSTD, ZSTD", "compact, NONE, ZSTD", "compact, ZSTD, NONE"
    })
    void swapThatRemovesARecordFollowsTheConfig(String swap, SegmentCompression before, SegmentCompression wanted) {
        EventLog log = new EventLog().configure(before).append(5, 10).merge();
        log.onlySegment(before);
        log.configure(wanted);

        switch (swap) {
            case "trim" -> log.deleteBefore(log.events, 1);
            case "erase" -> value(log.process().erasures().erase(log.events, EventLog.keyOf(0), RequestDeadline.NONE));
            default -> {
                log.appendAgain(0).merge();
                configure(log, "cleanup.policy", "compact");
            }
        }
        log.mergeAll();
        log.mergeAll();

        LogSegment first = log.segments().getFirst();
        assertThat(first.compression()).isEqualTo(wanted);
        assertThat(PlainObjects.read(log.objects(), first.objectKey(log.partition))
                        .utf8())
                .contains("key-1")
                .doesNotContain("key-0");
        log.assertAudited(swap);
    }

    @Test
    void segmentWithALowDirtyRatioIsCompactedExactlyAfterTheMaximumLag() {
        CompactedTopicEnvironment log = new CompactedTopicEnvironment(
                1, "max.compaction.lag.ms", "" + Duration.ofDays(3).toMillis());
        log.append("a=" + "v".repeat(9_000) + "@1", "b=old@1");
        log.merge();
        log.compact();
        log.append("b=" + "v".repeat(900) + "@" + log.now().toEpochMilli());
        log.merge();
        assertThat(log.segments()).extracting(LogSegment::compression).containsExactly(ZSTD, ZSTD);

        log.passes(Duration.ofHours(46));
        log.compact();
        assertThat(log.existingOffsets()).containsExactly(0L, 1L, 2L);

        log.passes(Duration.ofHours(2));
        log.compact();
        assertThat(log.existingOffsets()).containsExactly(0L, 2L);
    }

    @Test
    void retentionBytesCountsPlainBytesAndCorrectsTheStoredSize() {
        EventLog log = new EventLog();
        for (int day = 0; day < 3; day++) {
            log.append(10, 10).merge();
        }
        List<LogSegment> kept = log.segments().subList(1, 3);
        long keptBytes = Bytes.concat(log.sent().subList(10, 30)).size();
        configure(log, "retention.bytes", "" + keptBytes);

        log.run(MaintenanceStepName.RETENTION);

        assertThat(status(log).offsets().logStartOffset()).isEqualTo(100);
        assertThat(status(log).sizeBytes()).isEqualTo(keptBytes);
        assertThat(status(log).storedBytes())
                .isEqualTo(kept.stream()
                        .mapToLong(segment -> log.stored(segment).size())
                        .sum());
    }

    @Test
    void storedSizeHasTheObjectsOfSegmentsAndTheBatchesThatAreNotMerged() {
        EventLog log = new EventLog().append(10, 10).merge().append(10, 10).merge();
        log.configure(NONE).append(10, 10).merge().append(1, 10);

        long objectBytes = log.segments().stream()
                .mapToLong(segment -> log.stored(segment).size())
                .sum();

        assertThat(status(log).sizeBytes()).isEqualTo(Bytes.concat(log.sent()).size());
        assertThat(status(log).storedBytes())
                .isEqualTo(objectBytes + log.sent().getLast().size())
                .isLessThan(status(log).sizeBytes());
    }

    @ParameterizedTest
    @EnumSource
    void mergeThatLosesAWriteCountsItsSavingOnce(FaultInjector.Loss loss) {
        EventLog log = new EventLog().append(10, 10);
        log.passes(Duration.ofHours(25));
        log.run(MaintenanceStepName.SEAL);
        FaultInjector faults = new FaultInjector().lose(StoreCall::isHeadUpdate, 1, loss);

        log.maintain(
                faults,
                new MaintenanceRequest(
                        Duration.ofMinutes(10), Set.of(MaintenanceStepName.MERGE), Set.of(log.topic.name())));
        log.merge();
        long first = log.stored(log.onlySegment(ZSTD)).size();
        log.append(10, 10).merge();
        faults.applyLateCalls();

        assertThat(faults.triggered()).isTrue();
        assertThat(status(log).storedBytes())
                .isEqualTo(first + log.stored(log.segments().getLast()).size());
    }

    /** On S3, the sample is released before the larger upload buffer fills. */
    @ParameterizedTest
    @CsvSource({"false, 0", "true, 1048576"})
    void mergeCountsTheSampleAndThePendingFrame(boolean isLocal, int sampleBytes) {
        EventLog log = new EventLog();

        long compressed = needBytesFor20Mib(log, isLocal);
        long plain = needBytesFor20Mib(log.configure(NONE), isLocal);

        assertThat(compressed - plain)
                .isBetween((long) sampleBytes + Frames.FULL_BYTES, sampleBytes + 2L * Frames.FULL_BYTES);
    }

    private static long needBytesFor20Mib(EventLog log, boolean isLocal) {
        Topic topic = value(log.process().topics().describe(log.topic.name()));
        MaintenanceStepInput job =
                new MaintenanceStepInput(topic, log.partition, log.head(log.partition), log.now(), log.now());
        ObjectId object = ObjectId.create(log.now(), log.environment().random());
        BatchReferencePage page =
                new BatchReferencePage(0, List.of(new BatchReference.SingleBatch(object, false, 0, 20 << 20, 0, 0)));
        return MergeLimits.needBytes(new MergePlan(job, List.of(page), LogSegment.MAX_SIZE_BYTES), isLocal);
    }
}
