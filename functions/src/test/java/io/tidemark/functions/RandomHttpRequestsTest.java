package io.tidemark.functions;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.api.suite.InMemoryApiClient;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.store.SeededTestRunner;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Sends random requests, many of them with a small mistake. No response may have a status of 500 or higher, and each
 * response must match the API description.
 *
 * <p>To repeat a failed run, pass the seed that it printed: {@code -Dtidemark.seed=SEED}. CI sets
 * {@code -Dtidemark.thorough=true}, which sends more requests.
 */
@Exhaustive
class RandomHttpRequestsTest {
    private static final int REQUESTS = SeededTestRunner.size(2_000, 20_000);
    private static final List<Integer> STATUSES = List.of(200, 201, 204, 207, 400, 404, 405, 406, 415, 416, 422);

    @Test
    void randomRequestsNeverCauseServerErrors() {
        long seed = SeededTestRunner.firstSeed(1);
        System.out.println("tidemark.seed=" + seed);
        Random random = new Random(seed);
        InMemoryApiClient api = new InMemoryApiClient(new Random(seed));
        RandomHttpRequests requests = new RandomHttpRequests(random);
        Map<Integer, Integer> statuses = new TreeMap<>();
        // Some statuses are rare, so it goes on until it has met each.
        for (int i = 0; i < (statuses.keySet().containsAll(STATUSES) ? REQUESTS : 20 * REQUESTS); i++) {
            RandomHttpRequests.GeneratedRequest sent = requests.next();
            String described = "seed %d, request %d: %s".formatted(seed, i, sent);
            try {
                ApiResponse response = sent.to(api);
                statuses.merge(response.status(), 1, Integer::sum);
                assertThat(response.status()).as(described + "\n" + response).isLessThan(500);
            } catch (RuntimeException e) {
                throw new AssertionError(described, e);
            }
        }
        System.out.println("statuses " + statuses);
        assertThat(statuses.keySet()).containsAll(STATUSES);
    }
}
