package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.cli.input.InputException;
import io.tidemark.cli.input.TypedTimes;
import java.io.File;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

/**
 * Tests the CLI's time parser with the shared file of cases. The clients and the web UI test their own parsers with the
 * same file.
 */
final class SharedTimeCasesTest {
    private final TopicOptions.Retention durations = new TopicOptions.Retention();
    private final JsonNode cases;
    private final TypedTimes times;

    SharedTimeCasesTest() throws IOException {
        cases = new ObjectMapper().readTree(new File("../clients/tests/time-cases.json"));
        Clock clock = Clock.fixed(Instant.parse(cases.required("now").asText()), ZoneOffset.UTC);
        times = new TypedTimes(clock, Optional.empty(), () -> {});
    }

    @ParameterizedTest
    @ValueSource(strings = {"times", "times_of_the_cli"})
    void timeHasItsSharedMeaning(String part) {
        cases.required(part)
                .forEachEntry((text, instant) ->
                        assertThat(times.parse(text)).as(text).isEqualTo(instant.asText()));
    }

    @Test
    void unclearTimeIsRefused() {
        cases.required("refused_times")
                .forEach(text -> assertThatThrownBy(() -> times.parse(text.asText()), "%s", text)
                        .isInstanceOf(InputException.class));
    }

    @Test
    void durationHasItsSharedMeaning() {
        cases.required("durations")
                .forEachEntry((text, ms) ->
                        assertThat(durations.convert(text)).as(text).hasMillis(ms.asLong()));
    }

    @Test
    void unclearDurationIsRefused() {
        cases.required("refused_durations")
                .forEach(text -> assertThatThrownBy(() -> durations.convert(text.asText()), "%s", text)
                        .isInstanceOf(TypeConversionException.class));
    }
}
