package io.tidemark.oracle;

import io.tidemark.Nightly;
import io.tidemark.store.SeededTestRunner;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Sends random requests to Tidemark, a Kafka broker and an in-memory model. All three must return the same responses.
 * To repeat a failed test, see {@link SeededTestRunner}.
 */
@Nightly
class RandomRequestsMatchKafkaIT {
    @Test
    void resultsOfRandomRequestsMatchKafkaAndTheModel() throws InterruptedException {
        try (KafkaLog broker = new KafkaLog(KafkaBroker.running().connect())) {
            SeededTestRunner.forEach(
                    4, 300, seed -> new RandomRequestsCheck(seed, TestStores.inMemory(), Optional.of(broker)).run());
        }
    }

    /** The seeds decide whether maintenance writes plain, compressed or mixed segments. */
    @Test
    void resultsFromSegmentsOfEachFormMatchKafka() throws InterruptedException {
        try (KafkaLog broker = new KafkaLog(KafkaBroker.running().connect())) {
            SeededTestRunner.forEach(3, 30, seed -> {
                // The broker may still be deleting the topic that the other test has for a seed.
                long own = -seed;
                new RandomRequestsCheck(
                                own,
                                TestStores.inMemory(),
                                Optional.of(broker),
                                (stores, clock) -> LogWithRandomMaintenance.over(stores, clock, own))
                        .run();
            });
        }
    }
}
