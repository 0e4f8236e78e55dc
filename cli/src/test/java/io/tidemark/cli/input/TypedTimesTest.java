package io.tidemark.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TypedTimesTest {
    private final TypedTimes times =
            new TypedTimes(Clock.fixed(Instant.parse("2026-05-21T22:30:00Z"), ZoneId.of("Europe/Berlin")));

    @ParameterizedTest
    @CsvSource({
        "2022, 2021-12-31T23:00:00Z",
        "1970, 1970-01-01T00:00:00Z",
        "2022-05 UTC, 2022-05-01T00:00:00Z",
        "2017-10 America/Asuncion, 2017-10-01T04:00:00Z",
        "2026-05-20, 2026-05-19T22:00:00Z",
        "2026-05-20 UTC, 2026-05-20T00:00:00Z",
        "2026-05-20 16:00, 2026-05-20T14:00:00Z",
        "2026-05-20 16:00 +0100, 2026-05-20T15:00:00Z",
        "2026-05-20 16:00 Asia/Tokyo, 2026-05-20T07:00:00Z",
        "2026-05-20t16:00:01.5z, 2026-05-20T16:00:01.500Z",
        "2026-05-20 16:00 asia/tokyo, 2026-05-20T07:00:00Z",
        "16:30, 2026-05-22T14:30:00Z",
        "4:30 pm utc, 2026-05-21T16:30:00Z",
        "Yesterday, 2026-05-20T22:00:00Z",
        "yesterday 09:30, 2026-05-21T07:30:00Z",
        "-1h, 2026-05-21T21:30:00Z",
        "-1d2h30m, 2026-05-20T20:00:00Z",
        "90s ago, 2026-05-21T22:28:30Z",
        "2 days ago, 2026-05-19T22:30:00Z",
        "an hour ago, 2026-05-21T21:30:00Z",
        "1 Week and 5 mins ago, 2026-05-14T22:25:00Z",
        "-10 seconds, 2026-05-21T22:29:50Z",
        "1 month ago, 2026-04-21T22:30:00Z",
        "999999999 years 999999999 years ago, 1970-01-01T00:00:00Z",
        "-999999999w, 1970-01-01T00:00:00Z",
        "NOW, 2026-05-21T22:30:00Z",
        "1779235200, 2026-05-20T00:00:00Z",
        "1779235200000000, 2026-05-20T00:00:00Z"
    })
    void timeIsReadAsPeopleTypeIt(String typed, Instant expected) {
        assertThat(times.parse(typed)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "20260520",
                "4711",
                "1969",
                "2022-13",
                "1h",
                "2 days",
                "2 dogs ago",
                "05/06/2026",
                "2026-02-30",
                "25:00",
                "1969-01-01",
                "16:00 Mars/Base",
                "2026-10-25 02:30"
            })
    void unclearTimeIsRefusedWithExamples(String typed) {
        assertThatThrownBy(() -> times.parse(typed))
                .isInstanceOf(InputException.class)
                .hasMessageContaining(TypedTimes.EXAMPLES);
    }

    @Test
    void abbreviationOfAnotherZoneIsRefusedWithTheCause() {
        assertThatThrownBy(() -> times.parse("2026-05-20 16:00 PDT")).hasMessageContaining("several zones");
    }
}
