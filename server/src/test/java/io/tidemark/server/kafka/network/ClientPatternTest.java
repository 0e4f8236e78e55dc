package io.tidemark.server.kafka.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.schemas.record.RegexSize;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ClientPatternTest {
    @ParameterizedTest
    @MethodSource("expandingPatterns")
    void patternThatExpandsIsRefused(String pattern) {
        assertThatThrownBy(() -> ClientPattern.of(pattern))
                .isInstanceOf(InvalidRegularExpression.class)
                .hasMessageContaining("too large");
    }

    static List<String> expandingPatterns() {
        return List.of(
                "((a{1000}){1000}){1000}",
                "(?:a{0,1000}){999,}",
                "a{1000}\\Q\\E{1000}",
                "[+-[:alpha:](?:a{1000}){1000}]",
                "(?:){1000}(?i){1000}",
                "(a)".repeat(RegexSize.MAX_GROUPS + 1),
                "(?:".repeat(1_500) + "a" + ")*b".repeat(1_500),
                "\\pL".repeat(RegexSize.MAX_GROUPS + 1),
                "a".repeat(RegexSize.MAX_STEPS + 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"(?i)\u1c80", "(?si:[\\x{1000}-\\x{2000}])", "(a"})
    void patternThatIsInvalidOrNeverCompilesIsRefused(String pattern) {
        assertThatThrownBy(() -> ClientPattern.of(pattern)).isInstanceOf(InvalidRegularExpression.class);
    }

    @Test
    void usualAndLongPatternsMatch() {
        String names =
                IntStream.range(0, 300).mapToObj(i -> i + "-orders.europe").collect(Collectors.joining("|"));

        assertThat(ClientPattern.of(names).compile())
                .accepts("299-orders.europe")
                .rejects("300-orders.europe");
        assertThat(ClientPattern.of("(?i)[a-z]{1,249}-([0-9a-f]{4}-?){8}").compile())
                .accepts("Id-" + "0aF1".repeat(8));
        assertThat(ClientPattern.of("(?:a?){1000}".repeat(3)).compile())
                .accepts("a")
                .rejects("b");
    }
}
