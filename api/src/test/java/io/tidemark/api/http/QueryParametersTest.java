package io.tidemark.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QueryParametersTest {
    private static final List<String> ALLOWED = List.of("n", "when");

    @Test
    void queryParametersArePercentDecodedButPlusSignIsKept() {
        QueryParameters query = QueryParameters.parse("when=2026-01-01T00:00:00+02:00&n=%31", ALLOWED);
        assertThat(query.text("when")).contains("2026-01-01T00:00:00+02:00");
        assertThat(query.number("n", 0, 5)).contains(1L);
    }

    @Test
    void errorForMissingQueryParameterContainsItsName() {
        QueryParameters query = QueryParameters.parse("", ALLOWED);
        assertThat(query.text("n")).isEmpty();
        assertThatThrownBy(() -> query.required("n")).hasMessage("The query parameter n is missing.");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "n=1&n=1  | more than once",
                "x=1      | \"x\" is unknown. The allowed parameters are n, when.",
                "%6&n=1   | badly encoded",
                "n=%FF    | badly encoded",
                "=        | \"\" is unknown."
            })
    void invalidQueryIsRejected(String raw, String message) {
        assertThatThrownBy(() -> QueryParameters.parse(raw, ALLOWED))
                .isInstanceOf(HttpErrorException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "6", "", "1.0", "1e0", "+1", " 1", "0x1", "٣", "9223372036854775808"})
    void invalidNumberInQueryIsRejected(String text) {
        QueryParameters query = QueryParameters.parse("n=" + text, ALLOWED);
        assertThatThrownBy(() -> query.number("n", 0, 5)).hasMessageContaining("must be a whole number from 0 to 5");
    }

    @ParameterizedTest
    @CsvSource({"0,0", "5,5", "05,5"})
    void validNumberInQueryIsAccepted(String text, long number) {
        assertThat(QueryParameters.parse("n=" + text, ALLOWED).number("n", 0, 5))
                .contains(number);
    }

    @Test
    void errorForInvalidQueryParameterListsTheAllowedValues() {
        QueryParameters query = QueryParameters.parse("n=c", ALLOWED);
        assertThatThrownBy(() -> query.choice("n", Map.of("b", 2, "a", 1)))
                .hasMessageContaining("must be one of a, b.");
    }

    @Test
    void longClientInputIsShortenedInErrorMessage() {
        assertThatThrownBy(() -> QueryParameters.parse("x".repeat(5_000), ALLOWED))
                .hasMessageContaining("x".repeat(80) + "…")
                .message()
                .hasSizeLessThan(200);
    }
}
