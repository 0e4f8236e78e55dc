package io.tidemark.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ResultOrErrorTest {
    @Test
    void successfulResultIsPassedToChainedFunctions() {
        ResultOrError<String> answer = ResultOrError.of(6).map(n -> n * 7).then(n -> ResultOrError.of("n=" + n));

        assertThat(answer).isEqualTo(ResultOrError.of("n=42"));
    }

    @Test
    void chainedFunctionsAreSkippedAfterAnError() {
        AtomicInteger runs = new AtomicInteger();
        ResultOrError<Integer> refused = ResultOrError.failure(KafkaError.INVALID_RECORD, "no");

        ResultOrError<Integer> answer =
                refused.map(_ -> runs.incrementAndGet()).then(_ -> ResultOrError.of(runs.incrementAndGet()));

        assertThat(answer).isEqualTo(ResultOrError.failure(new KafkaErrorDetails(KafkaError.INVALID_RECORD, "no")));
        assertThat(runs).hasValue(0);
    }

    @Test
    void chainedFunctionCanTurnSuccessIntoAnError() {
        assertThat(ResultOrError.of(1).then(n -> ResultOrError.failure(KafkaError.INVALID_REQUEST, "bad " + n)))
                .isEqualTo(ResultOrError.failure(KafkaError.INVALID_REQUEST, "bad 1"));
    }
}
