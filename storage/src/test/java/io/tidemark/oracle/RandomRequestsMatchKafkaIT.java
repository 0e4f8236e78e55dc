package io.tidemark.oracle;

import io.tidemark.store.SeededTestRunner;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Sends random calls to Tidemark, to a Kafka broker, and to a simple model in memory. All three must give the same
 * answers. To repeat a failed test, see {@link SeededTestRunner}.
 */
class RandomRequestsMatchKafkaIT {
    @Test
    void resultsOfRandomRequestsMatchKafkaAndTheModel() throws InterruptedException {
        try (KafkaLog broker = new KafkaLog(KafkaBroker.running().connect())) {
            SeededTestRunner.forEach(
                    10, 300, seed -> new RandomRequestsCheck(seed, TestStores.inMemory(), Optional.of(broker)).run());
        }
    }
}
