package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.layout.LogSegment;
import io.tidemark.store.metered.LambdaPrices;
import io.tidemark.store.metered.ListPrices;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.topic.TopicConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the requests of an erasure's pass, and calculates the table "Erasure" of docs/reference/prices.md. */
@Exhaustive
final class ErasureCostTest {
    private static final int SEGMENTS = 4;

    /** With batches of 100 KB, a segment has almost 16 MiB. */
    private static final int BATCHES = 165;

    private static final String VALUE = "v".repeat(100_000);
    private static final double BYTES_IN_THE_MANUAL = 100e9;
    private static final int MEMORY_MB = 1_769;

    private final CompactedTopicEnvironment log =
            new CompactedTopicEnvironment(1, "cleanup.policy", "delete", TopicConfig.SEGMENT_COMPRESSION, "none");

    @ParameterizedTest
    @CsvSource({"no old segment, other, key index", "each segment, erased, key index+later merge"})
    void passCostsWhatTheManualSays(String row, String lastKeyOfEachSegment, String benchmarks) throws IOException {
        fill(lastKeyOfEachSegment);
        double scale = BYTES_IN_THE_MANUAL
                / log.segments().stream().mapToLong(LogSegment::sizeBytes).sum();
        log.erase("erased");
        log.merge();

        StoreUsage usage = countPass();

        Duration time = Duration.ZERO;
        for (String benchmark : benchmarks.split("\\+", -1)) {
            time = time.plusMillis((long) (msForOneMegabyte(benchmark) * BYTES_IN_THE_MANUAL / 1e6));
        }
        double requests = ListPrices.dollars(usage) * scale;
        double lambda = LambdaPrices.run(MEMORY_MB, time);
        assertThat(reference("prices.md"))
                .contains(String.format(
                        Locale.ROOT,
                        "| %s | %,d | %,d | $%.2f | %d minutes | $%.2f | **$%.2f** |",
                        row,
                        Math.round(usage.objectReads().gets() * scale / 1_000) * 1_000,
                        Math.round(usage.objectWrites().puts() * scale / 1_000) * 1_000,
                        requests,
                        Math.round(time.toMinutes() / 10.0) * 10,
                        lambda,
                        requests + lambda));
    }

    private void fill(String lastKeyOfEachSegment) {
        for (int segment = 0; segment < SEGMENTS; segment++) {
            for (int batch = 0; batch < BATCHES; batch++) {
                log.append("other=" + VALUE + "@1");
            }
            log.append(lastKeyOfEachSegment + "=v@1");
            log.merge();
        }
        assertThat(log.segments()).hasSize(SEGMENTS);
    }

    private StoreUsage countPass() {
        StoreUsageCounter meter = new StoreUsageCounter();
        MaintenanceReport report = new MaintenanceRunner(
                        new MeteredObjectStore(log.objects(), meter),
                        new MeteredItemStore(log.items(), meter),
                        log.environment(),
                        MaintenanceSettings.USUAL)
                .run(new MaintenanceRequest(
                        Duration.ofMinutes(5), Set.of(MaintenanceStepName.ERASE), Set.of(log.topic.name())));
        assertThat(report.failed()).isEmpty();
        return meter.reading();
    }

    /** Returns the last column of a row in the benchmark of the functions. */
    private static int msForOneMegabyte(String benchmark) throws IOException {
        Matcher row = Pattern.compile("(?m)^\\| " + benchmark + ", a MB .* (\\d+) \\|$")
                .matcher(reference("benchmarks.md"));
        assertThat(row.find()).as(benchmark).isTrue();
        return Integer.parseInt(row.group(1));
    }

    private static String reference(String page) throws IOException {
        return Files.readString(Path.of("../docs/reference", page));
    }
}
