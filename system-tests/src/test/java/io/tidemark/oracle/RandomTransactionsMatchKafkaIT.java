package io.tidemark.oracle;

import io.tidemark.Nightly;
import io.tidemark.store.SeededTestRunner;
import org.junit.jupiter.api.Test;

/**
 * Runs random transactions in Tidemark and in a Kafka broker. Both must give the same responses. To repeat a failed
 * test, see {@link SeededTestRunner}.
 */
@Nightly
class RandomTransactionsMatchKafkaIT {
    @Test
    void randomTransactionsGetTheSameResponsesFromTidemarkAndKafka() throws InterruptedException {
        KafkaAndTidemarkLog both = new KafkaAndTidemarkLog(stores());
        SeededTestRunner.forEach(3, 12, seed -> new RandomTransactionsCheck(seed, both).run());
    }

    /** Returns new stores for Tidemark. A subclass overrides this method to run the tests over the network. */
    TestStores stores() {
        return TestStores.inMemory();
    }
}
