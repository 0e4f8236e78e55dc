package io.tidemark.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tidemark.Exhaustive;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A refusal suggests options only if they read the whole file rightly. Today is 2026-06-01. */
@Exhaustive
class TriedAdviceTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# Time: 9 Mär 8h15~# Query_time: 2~SET timestamp=1709972100;~select 1;",
                "# User: ann~SET timestamp=1709972100;~select 1;~# User: bob~SET timestamp=1709972160;~select 2;",
                "begin~job 7 ran 2024-03-09 08:15:02~ok~begin~job 8 ran 2024-03-09 08:15:03~ok",
                "9 Mär 2024 host a 08:15:02 started~9 Mär 2024 host a 08:15:03 ready",
                "2021:03:09-08:15:02: started~2021:03:09-08:15:03: ready",
                "2021:03:09 on the host alpha 08:15:02 started",
                "[   12.345678] clock set to 2024-03-09 08:15:02~[   13.000001] ready",
                "@4000000065ec1a86 started~@4000000065ec1a87 paid on 2020-01-01 10:00:00",
                "job 7 ran 2024-03-09 08:15:02~45360.34 other job",
                "job a started~job b is due 2024-03-09 08:15:02~job c started",
                "level=info elapsed_time_ns=1500000000 msg=a",
                "job a sent bytes=1500000000",
                "job a done in 1500000000 ns",
                "job a took 00:00:05~job b took 00:00:03",
                "job a Elapsed time: 00:10:05",
                "the licence ends 2031-01-01 00:00:00"
            })
    void optionsThatWouldMisreadALogAreNotSuggested(String lines) {
        assertThat(refusal("a.log", lines))
                .contains("timestamp format is unknown", "--time-regex")
                .doesNotContain("--time-regex '", "--date");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "08:15:02 9.III.2024 started~08:15:03 9.III.2024 ready",
                "21:03:09-08:15:02 started",
                "08:15:02.123456 IP6 2001:db8::1.51234 > 2001:db8::2.443: Flags [S], seq 1",
                "08:15:02.123456 00:11:22:33:44:55 > ff:ff:ff:ff:ff:ff, ethertype ARP (0x0806)"
            })
    void clockBesideWhatMayBeADateGetsTheOptionOnlyWithItsCondition(String lines) {
        assertThat(refusal("a.log", lines))
                .contains("If the lines have no date, pass --date.")
                .doesNotContain("To parse the timestamps");
    }

    @Test
    void clockBeforeAnAddressWithItsPortNeedsOnlyADate() {
        String line = "08:15:02.123456 IP 10.0.0.1.51234 > 10.0.0.2.443: Flags [S], seq 1";

        assertThat(refusal("a.log", line)).contains("pass the --date of the first line");
        assertThat(samples().load("a.log", line, "--date=2024-03-09").times())
                .containsExactly(Instant.parse("2024-03-09T08:15:02.123Z"));
    }

    @ParameterizedTest
    @CsvSource({"elapsed_time_ns, 1503101230", "responseTime, 20120315", "time_ms, 20120315", "query_time, 120315"})
    void durationGetsNoTimeFormat(String name, String number) {
        assertThat(refusal("a.csv", name + ",v~" + number + ",1"))
                .contains("--time now")
                .doesNotContain("--time-format '");
    }

    @Test
    void listOfFieldsMarksADuration() {
        assertThat(refusal("a.jsonl", "{\"elapsed_time_ns\":1500000000,\"v\":1}"))
                .contains("\"elapsed_time_ns\" (a duration, not a timestamp), \"v\".");
    }

    @Test
    void orderOfDayAndMonthThatFailsInALaterRowIsNotSuggested() {
        assertThat(Samples.suggestions(refusal("a.csv", "day,v~5/6/91,1~5/30/91,2"), "--time-format"))
                .containsExactly("--time-format=M/d/yy");
    }

    @Test
    void slowQueriesWithShortDatesKeepTheirHeaderLines() {
        String entry = "# Time: 240309  8:15:02~# Query_time: 2~select 1;";
        String message = refusal("a.log", entry + "~" + entry);

        List<String> values = samples()
                .load(
                        "a.log",
                        (entry + "~" + entry).replace('~', '\n'),
                        Samples.suggestions(message, "--time-format").get(0))
                .values();

        assertThat(values).hasSize(2).containsOnly(entry.replace('~', '\n'));
    }

    @ParameterizedTest
    @CsvSource({
        "5/30/91, M/d/yy, 1991-05-30",
        "Thu 910530, EEE yyMMdd, 1991-05-30",
        "5/30/27, M/d/uu, 2027-05-30",
        "5/30/2091, M/d/yyyy, 2091-05-30"
    })
    void yearOfTwoDigitsIsAtMostAYearAhead(String date, String pattern, String expected) {
        assertThat(samples()
                        .load("a.log", date + " a", "--time-format=" + pattern)
                        .times())
                .containsExactly(Instant.parse(expected + "T00:00:00Z"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"6/2/27", "5/30/65"})
    void yearOfTwoDigitsThatIsFurtherAheadIsBefore1970(String date) {
        assertThat(refusal("a.log", date + " a", "--time-format=M/d/yy")).contains("before 1970");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\u001b[32m2024-03-09\u001b[0m \u001b[2m08:15:02\u001b[0m a",
                "\u001b[2K\u001b[1G\u001b[?25l2024-03-09 08:15:02 a",
                "\u001b]0;title\u0007\u001b(B\u001b[m[2024-03-09 08:15:02] a",
                "\u001b[38:5:2mINFO\u001b[0m \u001b[90m2024-03-09T09:15:02\u001b[0m+01:00 a"
            })
    void escapeSequencesArePassedOverAndKept(String line) {
        Samples.Loaded log = samples().load("out", line + "\n\u001b[0m\n" + line);

        assertThat(log.times()).hasSize(2).containsOnly(Instant.parse("2024-03-09T08:15:02Z"));
        assertThat(log.values()).containsExactly(line + "\n\u001b[0m", line);
    }

    @ParameterizedTest
    @ValueSource(strings = {"32m(\\S+ \\S+)", "^a b (\\S+ \\S+)"})
    void expressionFindsTheTimeWithOrWithoutEscapeSequences(String regex) {
        assertThat(samples()
                        .load("a.log", "a b \u001b[32m2024-03-09 08:15:02 a", "--time-regex=" + regex)
                        .times())
                .containsExactly(Instant.parse("2024-03-09T08:15:02Z"));
    }

    private String refusal(String name, String lines, String... options) {
        return String.valueOf(catchThrowableOfType(
                        InputException.class, () -> samples().load(name, lines.replace('~', '\n'), options))
                .getMessage());
    }

    private Samples samples() {
        return new Samples(directory, ZoneOffset.UTC);
    }
}
