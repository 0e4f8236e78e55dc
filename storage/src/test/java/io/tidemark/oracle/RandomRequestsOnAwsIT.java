package io.tidemark.oracle;

import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.aws.NeedsAws;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Sends random requests to Tidemark on an AWS emulator, and compares the responses with an in-memory model. To repeat a
 * failed test, see {@link SeededTestRunner}.
 */
@NeedsAws
class RandomRequestsOnAwsIT {
    @Test
    void resultsOfRandomRequestsMatchTheModel() throws InterruptedException {
        SeededTestRunner.forEach(
                1, 3, seed -> new RandomRequestsCheck(seed, TestStores.onEndpoint(), Optional.empty()).run());
    }
}
