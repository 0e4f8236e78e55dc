package io.tidemark.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.tidemark.store.SeededTestRunner;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends random requests to Tidemark and to a simple in-memory model, and compares the responses. To repeat a failed
 * test, see {@link SeededTestRunner}.
 */
class RandomRequestsTest {
    @Test
    void responsesToRandomRequestsMatchAnInMemoryReferenceImplementation() throws InterruptedException {
        SeededTestRunner.forEach(
                10, 100, seed -> new RandomRequestsCheck(seed, TestStores.inMemory(), Optional.empty()).run());
    }

    @Test
    void randomRequestsNeverGetWrongResultsDespiteStoreFailures() throws InterruptedException {
        AtomicInteger outages = new AtomicInteger();
        SeededTestRunner.forEach(10, 100, seed -> outages.addAndGet(new RandomRequestsWithFaultsCheck(seed).run()));
        assertThat(outages).hasPositiveValue();
    }

    /**
     * Regression test with seeds that once found a bug: Tidemark stored a batch, but returned an error to its
     * idempotent producer.
     */
    @ParameterizedTest
    @ValueSource(longs = {5007, 5012, 5139, 5242})
    void idempotentProducerGetsCorrectResponsesDespiteStoreFailures(long seed) {
        assertThatNoException().isThrownBy(() -> new RandomRequestsWithFaultsCheck(seed).run());
    }
}
