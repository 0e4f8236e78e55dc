package io.tidemark.client.split;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestPaceTest {
    private static final long NOW_MS = 10_000;

    @ParameterizedTest
    @CsvSource({
        // width, failures in a round, status 429, width after them
        " 250,   1, false,  250",
        " 250,   5, false,  250",
        " 250,   6, false,  125",
        " 250, 250, false,  125",
        "1000,  20, false, 1000",
        "1000,  21, false,  500",
        "  50,   1, false,   50",
        "  50,   2, false,   25",
        "  49,   1, false,   24",
        "   4,   1, false,    2",
        " 250,   1,  true,  125",
        " 250,   9,  true,  125"
    })
    void moreThanOneFailureInFiftyOrAThrottleHalvesOnceAndPauses(
            int width, int failures, boolean isThrottled, int expected) {
        RequestPace pace = new RequestPace(width, 0);
        int[] started = IntStream.range(0, width).map(_ -> pace.start(0)).toArray();

        IntStream.range(0, failures).forEach(i -> pace.failed(started[i], isThrottled, NOW_MS));

        assertThat(pace.width()).isEqualTo(expected);
        assertThat(pace.nextStartMs() > NOW_MS).as("pauses").isEqualTo(expected < width);
    }

    @Test
    void failuresOfEarlierRoundsDoNotAddUp() {
        RequestPace pace = new RequestPace(250, 0);

        for (int request = 0; request < 4 * 250; request++) {
            int started = pace.start(0);
            if (request % 50 == 0) {
                pace.failed(started, /* isThrottled= */ false, NOW_MS);
            } else {
                pace.answered();
            }
        }

        assertThat(pace.width()).isEqualTo(250);
    }
}
