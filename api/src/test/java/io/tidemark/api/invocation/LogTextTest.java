package io.tidemark.api.invocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.http.StrictJsonMapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LogTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "a b",
                "a\r\nINFO forged",
                "\" user=admin",
                "\\",
                "\033[2J",
                "\u0085\u2028\u202e",
                "$1 {0} %s"
            })
    void anyTextStaysOneValueThatReadsBackAsJson(String text) {
        String logged = LogText.of(text);

        assertThat(logged).matches("\"[ -~&&[^\"=]]*\"");
        assertThat(StrictJsonMapper.read(logged).asText()).isEqualTo(text);
    }

    @Test
    void longTextIsCut() {
        assertThat(LogText.of("a".repeat(30_000))).isEqualTo("a".repeat(2_048) + "...");
    }
}
