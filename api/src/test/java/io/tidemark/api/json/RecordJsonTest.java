package io.tidemark.api.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Exhaustive
class RecordJsonTest {
    private static final List<Optional<RecordDataFormat>> FORMATS = List.of(
            Optional.empty(),
            Optional.of(RecordDataFormat.BINARY),
            Optional.of(RecordDataFormat.STRING),
            Optional.of(RecordDataFormat.JSON));

    /** An estimate that is too low would make a page fail on every try. */
    @ParameterizedTest
    @ValueSource(strings = {"", "a", "\"", "\\", "\0", "\n", "\u007f", "ä", "😀", "[\n\"\\\"\"]"})
    void estimatesAreNeverBelowTheSizeInALambdaResponse(String piece) {
        for (int repeats : List.of(1, 1_000)) {
            String text = piece.repeat(repeats);
            Optional<Bytes> data = Optional.of(Bytes.utf8(text)).filter(bytes -> !bytes.isEmpty());
            for (int headerCount : List.of(0, 100)) {
                List<RecordHeader> headers =
                        Collections.nCopies(headerCount, new RecordHeader(text, Optional.of(Bytes.utf8(text))));
                requireEstimates(new StoredRecord(Long.MAX_VALUE, Long.MIN_VALUE, data, data, headers));
            }
        }
    }

    private static void requireEstimates(StoredRecord record) {
        for (Optional<RecordDataFormat> format : FORMATS) {
            long size = new RecordJson(format, format, Optional.empty(), true).carriedSize(record);
            assertThat(RecordJson.maxCarriedSize(record)).isGreaterThanOrEqualTo(size);
            assertThat(RecordJson.surelyFits(record, size - 1)).isFalse();
        }
    }
}
