package io.tidemark.client.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.split.SplitScheduler.Trouble;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TroubleTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        PARTITION_DAMAGED | 500 | DAMAGE
        PARTITION_DAMAGED | 503 | DAMAGE
        A_LATER_NAME      | 503 | TEMPORARY
        ''                | 503 | TEMPORARY
        ''                | 429 | THROTTLED
        UNKNOWN_FIELD     | 400 | FINAL
        """)
    void nameDecidesAndThenTheStatus(String name, int status, Trouble expected) {
        assertThat(Trouble.of(status, name, status == 429 || status == 503)).isEqualTo(expected);
    }
}
