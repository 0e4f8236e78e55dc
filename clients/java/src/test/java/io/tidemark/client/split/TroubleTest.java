package io.tidemark.client.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.split.SplitApi.Trouble;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TroubleTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        PARTITION_DAMAGED | Other words.                                  | 500 | DAMAGE
        PARTITION_DAMAGED | Other words.                                  | 503 | DAMAGE
        ''                | Partition 3 cannot be read at offset 7. Why.  | 500 | DAMAGE
        ''                | Partition 3 cannot be read: an object is gone | 503 | DAMAGE
        A_LATER_NAME      | Partition 3 cannot be read: not yet           | 503 | TEMPORARY
        ''                | The store could not be reached.               | 503 | TEMPORARY
        ''                | Too Many Requests                             | 429 | THROTTLED
        UNKNOWN_FIELD     | The body has the unknown field "split_bytes"  | 400 | OLDER_API
        ''                | The page token is damaged                     | 400 | FINAL
        """)
    void nameDecidesAndTheSentenceCountsOnlyWithoutOne(String name, String message, int status, Trouble expected) {
        assertThat(Trouble.of(new IllegalStateException(message), status, name, status == 429 || status == 503))
                .isEqualTo(expected);
    }
}
