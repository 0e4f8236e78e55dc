package io.tidemark.lake;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.json.TimestampParser;
import io.tidemark.cli.input.InputException;
import io.tidemark.cli.input.Samples;
import io.tidemark.topic.TableColumns;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One table of times for {@code load --zone}, for HTTP, and for a timestamp column with and without that zone. */
@Exhaustive
final class TimesOfAllReadersTest {
    private static final String ZONE = "Europe/Berlin";

    /** The last three fields are {@code =} for the result of load. A dash is a refusal. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # text                         | load                     | column with zone | without | HTTP
            2026-05-20T16:00:00Z           | 2026-05-20T16:00:00Z     | = | = | =
            2026-05-20 16:00Z              | 2026-05-20T16:00:00Z     | = | = | =
            2026-05-20T16:00:01.25+03:00   | 2026-05-20T13:00:01.250Z | = | = | =
            2026-05-20 16:00:00-03         | 2026-05-20T19:00:00Z     | = | = | =
            2026-05-20 16:00:00 +0530      | 2026-05-20T10:30:00Z     | = | = | =
            2026-05-20T16:00:00.123456789Z | 2026-05-20T16:00:00.123Z | = | = | =
            1779292800000                  | 2026-05-20T16:00:00Z     | = | = | =
            2026-05-20 16:00:00 UTC        | 2026-05-20T16:00:00Z     | = | = | -
            2026-05-20 16:00               | 2026-05-20T14:00:00Z     | = | - | -
            2026-01-20T16:00:05            | 2026-01-20T15:00:05Z     | = | - | -
            2026-05-20 16:00:00,250        | 2026-05-20T14:00:00.250Z | = | - | -
            2026/05/20 16:00:00            | 2026-05-20T14:00:00Z     | = | - | -
            2026-05-20 7:05                | 2026-05-20T05:05:00Z     | = | - | -
            2026/5/3 7:05:09               | 2026-05-03T05:05:09Z     | = | - | -
            2026.05.20 16:00:00            | 2026-05-20T14:00:00Z     | = | - | -
            ' 2026-05-20 16:00 '           | 2026-05-20T14:00:00Z     | = | - | -
            2026-05-20 4:00 PM             | 2026-05-20T14:00:00Z     | = | - | -
            2026-05-20 12:30:00 am         | 2026-05-19T22:30:00Z     | = | - | -
            2026-05-20 12:30 PM            | 2026-05-20T10:30:00Z     | = | - | -
            2026-05-20                     | 2026-05-19T22:00:00Z     | = | - | 2026-05-20T00:00:00Z
            2025-10-26 02:30+01:00         | 2025-10-26T01:30:00Z     | = | = | =
            2025-10-26 02:30               | -                        | - | - | -
            2026-03-29 02:30               | -                        | - | - | -
            2026-02-30T00:00:00Z           | -                        | - | - | -
            2026-05-20T25:00:00Z           | -                        | - | - | -
            20/May/2026:16:00:00 +0000     | 2026-05-20T16:00:00Z     | - | - | -
            1969-12-31T00:00:00Z           | -                        | 1969-12-31T00:00:00Z | 1969-12-31T00:00:00Z | -
            1779292800                     | 2026-05-20T16:00:00Z     | -                        | -                        | -
            """)
    void textMeansTheListedMoment(
            String text, String load, String withZone, String without, String http, @TempDir Path directory) {
        assertThat(Stream.of(
                                load(text, directory),
                                column("timestamp(" + ZONE + ")", text),
                                column("timestamp", text),
                                http(text))
                        .map(time -> time.map(Instant::toString).orElse("-")))
                .containsExactlyElementsOf(Stream.of(load, withZone, without, http)
                        .map(cell -> cell.equals("=") ? load : cell)
                        .toList());
    }

    private static Optional<Instant> load(String text, Path directory) {
        try {
            return Optional.of(new Samples(directory, ZoneOffset.UTC)
                    .load("a.csv", "time,id\n\"" + text + "\",1\n", "--zone", ZONE)
                    .times()
                    .get(0));
        } catch (InputException _) {
            return Optional.empty();
        }
    }

    private static Optional<Instant> column(String type, String text) {
        return ColumnValues.convert(
                        value(TableColumns.parse("a " + type)).list().get(0), text)
                .map(micros -> Instant.ofEpochMilli((Long) micros / 1000));
    }

    private static Optional<Instant> http(String text) {
        try {
            return TimestampParser.parse(text).map(Instant::ofEpochMilli);
        } catch (HttpErrorException _) {
            return Optional.empty();
        }
    }
}
