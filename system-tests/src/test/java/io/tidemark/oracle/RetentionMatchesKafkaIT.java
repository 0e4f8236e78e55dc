package io.tidemark.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.oracle.ComparedLog.ListOffsetsOutcome;
import io.tidemark.store.SeededTestRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that retention by age and by size deletes the same batches in Tidemark as in a Kafka broker. Also compares the
 * maximum size of a batch.
 */
@Nightly
class RetentionMatchesKafkaIT {
    private static final AtomicInteger TOPICS = new AtomicInteger();
    private static final int SIZE_BYTES = 1_000;
    private static final long LIMIT_MS = 50_000;
    private static final int SEEDS = 6;

    private final KafkaAndTidemarkLog both = new KafkaAndTidemarkLog(stores());
    private final String topic = "retained-" + TOPICS.incrementAndGet();

    private ComparedRetentionTopic pair(String... configs) {
        Map<String, String> all = new HashMap<>();
        for (int i = 0; i < configs.length; i += 2) {
            all.put(configs[i], configs[i + 1]);
        }
        return new ComparedRetentionTopic(both, topic, all);
    }

    private long agoMs(Duration age) {
        return both.nowMs() - age.toMillis();
    }

    @Tag("D88")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retentionByAgeStopsAtTheFirstBatchThatIsNotTooOld(boolean merged) {
        ComparedRetentionTopic pair = pair("retention.ms", Long.toString(LIMIT_MS));
        for (Duration age : List.of(Duration.ofSeconds(100), Duration.ZERO, Duration.ofSeconds(90))) {
            pair.append(ComparedRetentionTopic.batch(agoMs(age), SIZE_BYTES));
            if (merged) {
                pair.merge();
            }
        }

        assertThat(pair.retain()).isEqualTo(1);
        assertThat(pair.retain()).as("second run").isEqualTo(1);
    }

    @Tag("D89")
    @Test
    void offsetsContinueAfterRetentionHasDeletedAllRecords() {
        ComparedRetentionTopic pair = pair("retention.ms", "0");
        pair.append(ComparedRetentionTopic.batch(agoMs(Duration.ofSeconds(9)), SIZE_BYTES));
        pair.append(ComparedRetentionTopic.batch(agoMs(Duration.ofSeconds(3)), SIZE_BYTES));

        assertThat(pair.retain()).isEqualTo(2);

        long nextMs = agoMs(Duration.ofMinutes(-1));
        pair.append(ComparedRetentionTopic.batch(nextMs, SIZE_BYTES));
        assertThat(pair.retain()).isEqualTo(2);
        assertThat(both.listOffset(topic, 0)).isEqualTo(ListOffsetsOutcome.of(2, nextMs));
    }

    /**
     * Runs retention on four batches of 1,000 bytes each. Tidemark and the Kafka broker must keep the same batches.
     *
     * @param limitBytes the value of {@code retention.bytes}
     * @param kept how many of the newest batches must remain
     */
    @Tag("D91")
    @ParameterizedTest
    @CsvSource({
        "4001, 4", "4000, 4", "3999, 4", "3001, 4", "3000, 3", "2000, 2", "1999, 2", "1001, 2", "1000, 1", "999, 1",
        "1, 1", "0, 0"
    })
    void retentionBySizeKeepsAtLeastTheConfiguredSize(int limitBytes, int kept) {
        ComparedRetentionTopic pair = pair("retention.ms", "-1", "retention.bytes", Integer.toString(limitBytes));
        for (int i = 0; i < 4; i++) {
            pair.append(ComparedRetentionTopic.batch(100 + i, SIZE_BYTES));
            if (i < 3) {
                pair.merge();
            }
        }

        assertThat(pair.retain()).isEqualTo(4 - kept);
        assertThat(pair.retain()).as("second run").isEqualTo(4 - kept);
    }

    /** Tidemark must delete the same batches as the broker, even if they are not merged into segments yet. */
    @Test
    void retentionMatchesKafkaForRandomBatches() {
        List<Long> cut = new ArrayList<>();
        long first = SeededTestRunner.firstSeed(1);
        for (long seed = first; seed < first + SEEDS; seed++) {
            Random random = new Random(seed);
            ComparedRetentionTopic pair = new ComparedRetentionTopic(
                    both,
                    topic + "-" + seed,
                    Map.of(
                            "retention.ms",
                            seed % 3 == 0 ? "-1" : Long.toString(LIMIT_MS),
                            "retention.bytes",
                            seed % 3 == 1 ? "-1" : Integer.toString(random.nextInt(8_000))));
            int merged = random.nextInt(12);
            for (int i = 0; i < 12; i++) {
                boolean old = random.nextInt(5) > 0;
                long timestampMs = agoMs(Duration.ofSeconds(old ? 100 + random.nextInt(50) : random.nextInt(10)));
                int sizeBytes = ComparedRetentionTopic.MIN_SIZE_BYTES
                        + random.nextInt(
                                ComparedRetentionTopic.MAX_SIZE_BYTES - ComparedRetentionTopic.MIN_SIZE_BYTES + 1);
                pair.append(ComparedRetentionTopic.batch(timestampMs, sizeBytes));
                if (i < merged) {
                    pair.merge();
                }
                if (i % 4 == 3) {
                    cut.add(pair.retain());
                }
            }
        }
        assertThat(cut).as("%d seeds from %d", SEEDS, first).anyMatch(low -> low > 0 && low < 12);
    }

    @Test
    void batchLargerThanSegmentBytesConfigIsRejected() {
        String small = both.topic("segment.bytes", "1048576");
        for (int more : List.of(-1, 0)) {
            assertThat(both.produce(small, ComparedRetentionTopic.batch(100, (1 << 20) + more))
                            .error())
                    .isEqualTo(Errors.NONE);
        }
        assertThat(both.produce(small, ComparedRetentionTopic.batch(100, (1 << 20) + 1))
                        .error())
                .isEqualTo(Errors.RECORD_LIST_TOO_LARGE);
    }

    /**
     * Returns new in-memory stores, and a way to call Tidemark on them. A subclass overrides this method to call
     * Tidemark through the Kafka port.
     */
    TestStores stores() {
        return TestStores.inMemory();
    }
}
