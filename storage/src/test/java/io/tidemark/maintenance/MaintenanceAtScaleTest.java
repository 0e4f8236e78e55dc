package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.layout.LogSegment;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the table of helpers in docs/reference/limits.md, with the real maintenance in simulated time. Each partition gets a third
 * of a MB a second. A tiny batch stands for 4 MB, and segments and windows shrink with it.
 */
@Nightly
final class MaintenanceAtScaleTest {
    /** For a merge into an uncompressed segment on Lambda; see docs/reference/limits.md. */
    static final double CPU_MS_PER_MB = 45;

    /** Thirty of these are too large for the table. */
    private static final Bytes BATCH = SweepEnvironment.batch(1, 2, 3, 4, 5, 6, 7, 8, 9);

    /** The simulated time follows the stored bytes, and the tiny batch compresses far better than real records. */
    private static final Map<String, String> CONFIGS =
            Map.of("retention.ms", "-1", TopicConfig.SEGMENT_COMPRESSION, "none");

    private static final int RECORDS = 9;
    private static final double BATCH_MB = 4;
    private static final int APPENDS_PER_MINUTE = 5;
    private static final double SCALE = BATCH_MB * 1e6 / BATCH.size();

    /** The first entries are due after 14 minutes. Maintenance catches up with that, and then comes the hour. */
    private static final int MINUTES = 90;

    @ParameterizedTest
    @ValueSource(ints = {10, 100, 1_000})
    void helpersOfTheManualKeepUp(int mbPerSecond) throws IOException, InterruptedException {
        Matcher row = Pattern.compile("\\| " + mbPerSecond + " MB/s . \\d+ . (\\d+) . (\\d+);")
                .matcher(
                        Files.readString(Path.of("../docs/reference/limits.md")).replace(",", ""));
        assertThat(row.find()).isTrue();

        Result result = simulate(mbPerSecond, Integer.parseInt(row.group(1)));

        System.out.println(mbPerSecond + " MB/s: " + result);
        assertThat(result.longestWaitMinutes()).isLessThanOrEqualTo(30);
        assertThat(result.longestRun()).isLessThan(MaintenanceRunner.MAX_RUN_TIME);
        assertThat(result.largestLag()).as("the alarm").isLessThan(Duration.ofHours(1));
        assertThat(result.skipped()).isZero();
        assertThat(result.mergedShare()).isGreaterThan(0.9);
        assertThat(result.downloadsPerMergedByte()).isBetween(1.0, 1.2);
        assertThat(result.mostAtOnce()).isLessThanOrEqualTo(Integer.parseInt(row.group(2)));
    }

    @Test
    void largeLoadFallsBehindWithoutHelpers() throws InterruptedException {
        Result result = simulate(300, 0);

        assertThat(result.longestWaitMinutes()).isGreaterThan(40);
        assertThat(result.skipped()).isZero();
    }

    /** @param mergedShare what the last hour has merged, as a share of what it has appended */
    private record Result(
            long longestWaitMinutes,
            double mergedShare,
            double downloadsPerMergedByte,
            int mostAtOnce,
            double functions,
            Duration longestRun,
            Duration largestLag,
            long skipped) {}

    private static Result simulate(int mbPerSecond, int helpers) throws InterruptedException {
        SweepEnvironment env = new SweepEnvironment(3);
        List<Topic> topics = IntStream.range(0, 3)
                .mapToObj(i -> env.create("t" + i, mbPerSecond, CONFIGS))
                .toList();
        SimulatedFunctions functions = new SimulatedFunctions(
                env,
                new MergeLimits(800_000, 2, Long.MAX_VALUE, (int) (LogSegment.MAX_SIZE_BYTES / SCALE)),
                SCALE,
                CPU_MS_PER_MB);
        functions.shortestWait = Duration.ofSeconds(2);
        TestProcess writer = env.process();
        ProduceRequest request = new ProduceRequest(
                Optional.empty(),
                topics.stream()
                        .flatMap(topic -> IntStream.range(0, mbPerSecond)
                                .mapToObj(
                                        number -> new PartitionBatch(new TopicPartition(topic.name(), number), BATCH)))
                        .toList());
        Supplier<LongSummaryStatistics> mergedBatches = () -> topics.stream()
                .flatMap(topic -> IntStream.range(0, mbPerSecond).mapToObj(topic::partition))
                .mapToLong(id -> env.head(id).offsets().merged() / RECORDS)
                .summaryStatistics();
        List<LongSummaryStatistics> byMinute = new ArrayList<>();
        for (int minute = 0; minute < MINUTES; minute++) {
            functions.start(Duration.ZERO, helpers);
            for (int i = 0; i < APPENDS_PER_MINUTE; i++) {
                writer.produce(request).forEach(TestEnvironment::value);
                functions.time.advance(Duration.ofMinutes(1).dividedBy(APPENDS_PER_MINUTE));
            }
            byMinute.add(mergedBatches.get());
        }
        functions.finish();

        assertThat(functions.reports)
                .isNotEmpty()
                .allMatch(report -> report.failed().isEmpty())
                .noneMatch(report ->
                        report.lags().merge().filter(Duration::isNegative).isPresent());
        LongSummaryStatistics merged = mergedBatches.get();
        List<Duration> runs =
                functions.reports.stream().map(MaintenanceReport::elapsed).toList();
        return new Result(
                IntStream.range(0, MINUTES)
                        .mapToLong(minute -> minute + 1 - byMinute.get(minute).getMin() / APPENDS_PER_MINUTE)
                        .max()
                        .orElseThrow(),
                // Merges come in waves of ten minutes.
                IntStream.range(MINUTES - 10, MINUTES)
                                .mapToDouble(minute -> byMinute.get(minute).getAverage()
                                        - byMinute.get(minute - 60).getAverage())
                                .average()
                                .orElseThrow()
                        / (60 * APPENDS_PER_MINUTE),
                (double) functions.meter.reading().objectReads().bytes() / (merged.getSum() * BATCH.size()),
                functions.mostAtOnce,
                runs.stream().mapToLong(Duration::toSeconds).sum() / (60 * merged.getAverage() / APPENDS_PER_MINUTE),
                Collections.max(runs),
                functions.reports.stream()
                        .flatMap(report -> report.lags().oldestDue().stream())
                        .max(Duration::compareTo)
                        .orElseThrow(),
                functions.reports.stream()
                        .mapToLong(report -> report.skipped().size())
                        .sum());
    }
}
