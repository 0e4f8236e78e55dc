package io.tidemark.client.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.split.SplitApi.Trouble;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TroubleTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        PARTITION_DAMAGED | Other words.                                  | false | DAMAGE
        PARTITION_DAMAGED | Other words.                                  | true  | DAMAGE
        ''                | Partition 3 cannot be read at offset 7. Why.  | false | DAMAGE
        ''                | Partition 3 cannot be read: an object is gone | true  | DAMAGE
        A_LATER_NAME      | Partition 3 cannot be read: not yet           | true  | TEMPORARY
        ''                | The store could not be reached.               | true  | TEMPORARY
        UNKNOWN_FIELD     | The body has the unknown field "split_bytes"  | false | OLDER_API
        ''                | The page token is damaged                     | false | FINAL
        """)
    void nameDecidesAndTheSentenceCountsOnlyWithoutOne(
            String name, String message, boolean isTemporary, Trouble expected) {
        assertThat(Trouble.of(new IllegalStateException(message), name, isTemporary))
                .isEqualTo(expected);
    }
}
