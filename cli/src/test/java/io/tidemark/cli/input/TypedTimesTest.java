package io.tidemark.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TypedTimesTest {
    private final TypedTimes times = new TypedTimes(
            Clock.fixed(Instant.parse("2026-05-21T22:30:00Z"), ZoneId.of("Europe/Berlin")), Optional.empty(), () -> {});

    @ParameterizedTest
    @CsvSource({
        "2022, 2021-12-31T23:00:00Z",
        "1970, 1970-01-01T00:00:00Z",
        "2022-05 UTC, 2022-05-01T00:00:00Z",
        "2017-10 America/Asuncion, 2017-10-01T04:00:00Z",
        "2024-09-08 America/Santiago, 2024-09-08T04:00:00Z",
        "2024-04-26 Africa/Cairo, 2024-04-25T22:00:00Z",
        "2024-11-03 America/Havana, 2024-11-03T04:00:00Z",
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
                "2024-09-08 00:30 America/Santiago",
                "2026-10-25 02:30"
            })
    void unclearTimeIsRefusedWithExamples(String typed) {
        assertThatThrownBy(() -> times.parse(typed))
                .isInstanceOf(InputException.class)
                .hasMessageContaining(TypedTimes.EXAMPLES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-6M", "6M ago", "-1Y6M"})
    void capitalMIsRefusedAsInADuration(String typed) {
        assertThatThrownBy(() -> times.parse(typed)).hasMessageContaining("months or minutes");
    }

    /** The clocks of Santiago, Cairo or Havana skip or repeat midnight. Samoa has skipped a whole day. */
    @Test
    void dateIsTheFirstMomentOfItsDayInEachZoneWhoseClocksChangeAtMidnight() {
        Instant end = Instant.parse("2038-01-01T00:00:00Z");
        int days = 0;
        Set<ZoneRules> tried = new HashSet<>();
        for (String name : new TreeSet<>(ZoneId.getAvailableZoneIds())) {
            ZoneId zone = ZoneId.of(name);
            ZoneOffsetTransition change =
                    tried.add(zone.getRules()) ? zone.getRules().nextTransition(Instant.ofEpochSecond(200_000)) : null;
            for (;
                    change != null && change.getInstant().isBefore(end);
                    change = zone.getRules().nextTransition(change.getInstant())) {
                for (LocalDate day : new HashSet<>(List.of(
                        change.getDateTimeBefore().toLocalDate(),
                        change.getDateTimeAfter().toLocalDate()))) {
                    if (zone.getRules().getValidOffsets(day.atStartOfDay()).size() != 1) {
                        assertBeginsTheDay(day, zone);
                        days++;
                    }
                }
            }
        }
        assertThat(days).isGreaterThan(1_000);
    }

    private static void assertBeginsTheDay(LocalDate day, ZoneId zone) {
        Instant nextNoon = day.plusDays(1).atTime(12, 0).atZone(zone).toInstant();
        TypedTimes local = new TypedTimes(Clock.fixed(nextNoon, zone), Optional.empty(), () -> {});

        Instant first = local.parse(day.toString());

        assertThat(LocalDate.ofInstant(first, zone)).as("%s in %s", day, zone).isAfterOrEqualTo(day);
        for (long secondsBefore : List.of(1, 1_800, 3_600)) {
            assertThat(LocalDate.ofInstant(first.minusSeconds(secondsBefore), zone))
                    .as("%s in %s", day, zone)
                    .isBefore(day);
        }
        assertThat(local.parse("yesterday")).isEqualTo(first);
    }

    @ParameterizedTest
    @CsvSource({
        "2024-05-01 16:00 CEST, 17:00 CEST, 2024-05-01T15:00:00Z",
        "2024-05-01 16:00 UTC, 7:00 PM CEST, 2024-05-01T17:00:00Z",
        "2024-01-10 16:00 Asia/Tokyo, 17:00 CET, 2024-01-10T16:00:00Z",
        "2024-05-01 16:00 Asia/Tokyo, 5:00 PM, 2024-05-01T08:00:00Z",
        "2024-05-01 16:00 CEST, 17:00, 2024-05-01T15:00:00Z"
    })
    void endTakesTheZoneOfTheStartUnlessItHasAnAbbreviation(String start, String end, Instant expected) {
        assertThat(times.parse(end, times.parse(start, times.now())).toInstant())
                .isEqualTo(expected);
    }

    @Test
    void abbreviationOfAnotherZoneIsRefusedWithTheCause() {
        assertThatThrownBy(() -> times.parse("2026-05-20 16:00 PDT")).hasMessageContaining("several time zones");
    }
}
