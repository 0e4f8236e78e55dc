package io.tidemark.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class TimesTest {
    private final JsonNode cases;

    TimesTest() throws IOException {
        cases = Json.MAPPER.readTree(new File("../tests/time-cases.json"));
    }

    @Test
    void timeHasItsSharedMeaning() {
        Instant now = Instant.parse(cases.required("now").asText());

        cases.required("times")
                .forEachEntry(
                        (text, instant) -> assertThat(Times.parse(text, now).toEpochMilli())
                                .as(text)
                                .isEqualTo(Instant.parse(instant.asText()).toEpochMilli()));
    }

    @Test
    void unclearTimeIsRefused() {
        cases.required("refused_times").forEach(text -> assertRefused(text.asText()));
        cases.required("times_of_the_cli").forEachEntry((text, _) -> assertRefused(text));
    }

    private static void assertRefused(String text) {
        assertThatThrownBy(() -> Times.forApi(Times.parse(text)), "%s", text)
                .hasMessageContaining("not an unambiguous time");
    }

    @Test
    void timeWithoutAZoneIsLeftToTheZoneOfStats() {
        cases.required("local_times")
                .forEachEntry((text, local) ->
                        assertThat(Times.localText(text)).as(text).isEqualTo(Optional.ofNullable(local.textValue())));
    }

    @Test
    void durationHasItsSharedMeaning() {
        cases.required("durations")
                .forEachEntry((text, ms) ->
                        assertThat(Times.retentionMs(text)).as(text).contains(ms.asLong()));
    }

    @Test
    void unclearDurationIsRefused() {
        cases.required("refused_durations")
                .forEach(text -> assertThat(Times.retentionMs(text.asText()))
                        .as(text.asText())
                        .isEmpty());
    }

    @Test
    void nullIsAnOpenEnd() {
        Query open = Query.all().end("now").start((Instant) null).end((String) null);

        assertThat(open.firstCursor("t", false)).isEqualTo(Query.all().firstCursor("t", false));
    }
}
