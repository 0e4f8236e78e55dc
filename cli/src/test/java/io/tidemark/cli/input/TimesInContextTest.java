package io.tidemark.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.input.Samples.Loaded;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Times whose meaning depends on other lines, fields or text. The machine is in Berlin. */
class TimesInContextTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            01:50 02:10 02:50 02:10 02:50 03:10          | -10 10 50 70 110 130
            03:10 02:50 02:10 02:50 02:10 01:50          | 130 110 70 50 10 -10
            02:10 02:50 02:10 02:50                      | 10 50 70 110
            01:50 02:30 02:20                            | -10 30 80
            01:58 02:59 02:00 02:59 02:01                | -2 59 60 59 61
            01:50 02:10 02:05 02:50 02:10 02:07 03:10    | -10 10 5 50 70 67 130
            """)
    void repeatedHourFollowsTheOrderOfTheLinesWhateverDstSays(String local, String minutesAfterMidnightUtc) {
        List<Instant> expected = Stream.of(minutesAfterMidnightUtc.split(" ", -1))
                .map(minutes -> Instant.parse("2024-10-27T00:00:00Z").plusSeconds(60 * Long.parseLong(minutes)))
                .toList();

        for (String option : List.of("--zone=Europe/Berlin", "--dst=earlier", "--dst=later")) {
            Loaded log = load("a.log", night(local), option);
            assertThat(log.times()).as(option).isEqualTo(expected);
            assertThat(log.summary().maxTimestampMs())
                    .isEqualTo(expected.stream()
                            .mapToLong(Instant::toEpochMilli)
                            .max()
                            .orElseThrow());
            assertThat(load("a.csv", "time\n" + night(local), option).times()).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "01:50 02:10 02:50 03:10",
                "02:50 02:10",
                "05:00 01:00 02:50 02:10 04:00",
                "01:00 02:55 02:30 02:05 04:00"
            })
    void repeatedHourNeedsDstIfTheOrderDoesNotDecide(String local) {
        assertThatThrownBy(() -> load("a.log", night(local))).hasMessageContaining("--dst");
        assertThat(load("a.log", night(local), "--dst=earlier").times())
                .isNotEmpty()
                .noneMatch(time -> time.toString().startsWith("2024-10-27T01"));
        assertThat(load("a.log", night(local), "--dst=later").times())
                .isNotEmpty()
                .noneMatch(time -> time.toString().startsWith("2024-10-27T00"));
    }

    /** A later load knows the loaded records by their times, so each release must find the same times in a file. */
    @ParameterizedTest
    @CsvSource({
        "2024-09-08, --zone=America/Santiago, 2024-09-08T03:00:00Z, 2024-09-08T04:00:00Z",
        "2024-11-03, --zone=America/Havana, 2024-11-03T04:00:00Z, 2024-11-03T05:00:00Z"
    })
    void dateWhoseMidnightIsSkippedOrRepeatedNeedsDst(String date, String zone, Instant earlier, Instant later) {
        String content = "day,n\n" + date + ",1\n";

        assertThatThrownBy(() -> load("a.csv", content, zone)).hasMessageContaining("--dst");
        assertThat(load("a.csv", content, zone, "--dst=earlier").times()).containsExactly(earlier);
        assertThat(load("a.csv", content, zone, "--dst=later").times()).containsExactly(later);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a.log | #Fields: date time~2024-03-09 08:15:02 a                     |
            a.log | #Time Format: Local~#Fields: date time~2024-03-09 09:15:02 a |
            a.log | #Fields: date time~2024-03-09 17:15:02 a                     | --zone=Asia/Tokyo
            a.log | 2024-03-09 08:15:02 utc a                                    |
            a.log | 2024-03-09 09:15:02 MEZ a                                    |
            a.log | CET 2024-03-09 09:15:02 a                                    |
            a.log | 20240309T081502Z a                                           | --time-format=yyyyMMdd'T'HHmmss'Z'
            a.log | 2024-03-09 09:15:02 CAT food                                 | --ignore-beside-time
            a.csv | Time (UTC),v~2024-03-09 08:15:02,1                           |
            a.csv | sent_utc,v~2024-03-09 08:15:02,1                             |
            a.csv | t,tz~2024-03-09 11:15:02,+03:00                              | --time=t,tz
            a.csv | t,tz~2024-03-09 09:15:02,Europe/Paris                        |
            a.csv | t,shown~2024-03-09T08:15:02Z,2024-03-09 09:15 Europe/Berlin  |
            """)
    void zoneThatTheFileStatesIsUsed(String name, String content, String option) {
        String[] options = option == null ? new String[0] : new String[] {option};

        assertThat(load(name, content.replace('~', '\n'), options).times())
                .containsExactly(Instant.parse("2024-03-09T08:15:02Z"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '^', quoteCharacter = '`', textBlock = """
            a.log ^ 2024-03-09 08:15:02 -12 started                  ^                            ^ "-12", which may be its time zone
            a.log ^ [2024-03-09 08:15:02 +3] a                       ^                            ^ "+3", which may be its time zone
            a.log ^ [2024-03-09 08:15:02] [UTC] a                    ^                            ^ "UTC", which may be its time zone
            a.log ^ 2024-03-09 08:15:02 | +03:00 | a                 ^                            ^ "+03:00", which may be its time zone
            a.log ^ PST 2024-03-09 08:15:02 a                        ^                            ^ "PST", which may be its time zone
            a.log ^ 2024-03-09 08:15:02 Pacific Standard Time a      ^                            ^ which may be its time zone
            a.log ^ 2024-03-09 08:15:02 QST a                        ^                            ^ "QST", which may be its time zone
            a.log ^ 2024-03-09 08:15:02 Europe/Atlantis a            ^                            ^ Europe/Atlantis
            a.log ^ 2024-03-09 08:15:02 EAT a                        ^ --skip-bad                 ^ such as --zone Africa/
            a.log ^ 2024-03-09 08:15:02,7,a~2024-03-09 08:15:03,120,b ^                           ^ line 2
            a.log ^ a 2024-03-09 08:15:02 PM                         ^ --time-regex=a (\\S+ \\S+) ^ followed by "PM"
            a.log ^ a 1709972102120                                  ^ --time-regex=(\\d{10})     ^ followed by "120"
            a.log ^ 09.03.2024 08:15 IST a                           ^ --time-format=d.M.y H:m z  ^ several time zones
            a.log ^ 2024-03-09 08:15:02 a~08:15:03 b                 ^                            ^ line 2: "08:15:03 b" seems to have a time
            a.log ^ w | 2024-03-09 8:16:40Z a~17 bytes~w | 2024-03-09 9:3:17Z b ^                 ^ line 3
            a.log ^ w | 2024-03-09 8:16:40AM a~w | 2024-03-09 9:3:17AM b ^                        ^ line 2
            a.log ^ WARN 22/Apr/2023:8:5:19 a~WARN 22/Apr/2023:9:11:13 b ^                        ^ line 1
            a.log ^ Mar  9 08:15:02 a~Okt  9 08:15:03 b              ^ --year=2024                ^ line 2
            a.log ^ Jan  5 08:15:02 a~Dec 20 08:15:03 b              ^ --year=2024                ^ its year is ambiguous
            a.json ^ {"generated_at":"2024-03-09T09:00Z","rows":[["2024-03-09T08:15Z",1]]} ^      ^ "rows"
            a.log ^ x y 2024-03-09 08:15:02~x y 2024-03-09 08:15:03~2024-03-09 08:15:04 ^        ^ --time-regex
            a.log ^ level=info ts=2024-03-09T08:15:02Z~level=info ts=soon ^                       ^ line 2
            a.csv ^ t,tz~2024-03-09 11:15:02,+03:00                  ^                            ^ --time "t,tz"
            a.csv ^ t,half~2024-03-09 11:15:02,PM                    ^                            ^ --time "t,half"
            a.csv ^ day,hour~2024-03-09,8                            ^                            ^ --time "day,hour"
            a.csv ^ Time (PST),v~2024-03-09 11:15:02,1               ^                            ^ contains PST. Specify the time zone with --zone
            a.csv ^ t,v~2024-03-09 08:15:02,1~2024-03-09 08:15:02 XYZ,2 ^                         ^ "XYZ", which is not a known time zone
            a.csv ^ t,v~3/19/2024,1~19/3/2024,2                      ^ --skip-bad                 ^ line 3
            """)
    void textThatCouldChangeATimeIsADoubt(String name, String content, String option, String message) {
        String[] options = option == null ? new String[0] : new String[] {option};

        assertThatThrownBy(() -> load(name, content.replace('~', '\n'), options))
                .isInstanceOf(InputException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({
        "elapsed_time_ns, 1500000000",
        "responseTimeMicros, 1500000000",
        "time_ms, 1500000000",
        "uptime, 1500000000",
        "http.timeout, 1500000000000",
        "TimeTaken, 1500000000"
    })
    void fieldThatNamesADurationIsNoTime(String name, String number) {
        assertThatThrownBy(() -> load("a.csv", name + ",v\n" + number + ",1\n"))
                .hasMessageContaining("no field has a timestamp");
        assertThat(load("a.csv", name + ",at\n" + number + ",2024-03-09T08:15:02Z\n")
                        .times())
                .containsExactly(Instant.parse("2024-03-09T08:15:02Z"));
    }

    @ParameterizedTest
    @CsvSource({"time_ns, 1709972102000000000", "startTimeMs, 1709972102000", "backup_time, 1709972102"})
    void numberWhoseUnitFitsItsNameIsATime(String name, String number) {
        assertThat(load("a.csv", name + ",v\n" + number + ",1\n").times())
                .containsExactly(Instant.parse("2024-03-09T08:15:02Z"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--zone=Europe/Berlin", "--time-format=yyyy-MM-dd,HH:mm:ss"})
    void commaThatSeparatesTheDateBeginsNoFraction(String option) {
        String rows = "2024-03-09,09:15:02,5\n2024-03-09,09:15:02,120\n2024-03-09,09:15:02,120,a\n";

        assertThat(load("a.log", rows, option).times()).hasSize(3).containsOnly(Instant.parse("2024-03-09T08:15:02Z"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-03-09          | 1000 visitors                 | 987 visitors
            2026-03-09          | 1000 visitors                 |
            2026-03-09          | backup of 0 files took 00:00  | backup of 1 files took 00:01
            2026-03-09          | 0815 parts~0816 parts         | 7 parts
            2026-03-09 08:15:02 | +10 credits                   | login
            2026-03-09 08:15:02 | +10 credits~-12 credits       |
            2026-03-09 08:15:02 | +05 credits                   | login
            2026-03-09 08:15:02 | +10 credits~+10 credits       |
            2026-03-09 08:15:02 | -12 degrees in Oslo           | -11 degrees
            2026-03-09 08:15:02 | +10 EUR~-12 EUR               |
            2026-03-09 08:15:09 | CAT 1~IBM 2~GE 3~CAT 4~IBM 5  | GE 6
            2026-03-09 08:15:09 | MSFT 101.5                    | MSFT 101.6
            2026-03-09 08:15:09 | CAT 101.5~WEST 7~QST 1        | IBM 7
            2026-03-09 08:15:09 | Asia/Tokyo selected           | login
            """)
    void textThatIsNoZoneOrTimeOfDayInNearlyAllLinesIsAMessage(String time, String first, String last) {
        List<String> lines = Stream.concat(Stream.of(first.split("~", -1)), Stream.ofNullable(last))
                .map(message -> time + " " + message)
                .toList();

        Loaded log = load("a.log", String.join("\n", lines));

        assertThat(log.values()).isEqualTo(lines);
        assertThat(log.times()).containsOnly(load("b.log", time + " a").times().get(0));
    }

    @ParameterizedTest
    @CsvSource({
        "2026-03-09 08:15:02 +10 a, 2026-03-09 08:15:02 a",
        "2026-03-09 08:15:02 +03 a, 2026-03-09 08:15:02 QST a",
        "2026-03-09 08:15:02 +10 postgres started, 2026-03-09 08:15:02 +10 credits",
        "2026-03-09 1415 a, 2026-03-09 a",
        "2026-03-09 web1 08:15 a, 2026-03-09 a"
    })
    void textThatMayBeAZoneOrTimeOfDayInNearlyAllLinesIsADoubt(String usual, String first) {
        assertThatThrownBy(() -> load("a.log", first + "\n" + (usual + "\n").repeat(19)))
                .hasMessageContaining("--ignore-beside-time");
    }

    @ParameterizedTest
    @ValueSource(strings = {"+03", "Europe/Moscow"})
    void zoneOfMostLinesIsRead(String zone) {
        String lines = ("2024-03-09 11:15:02 " + zone + " INFO a\n").repeat(3) + "2024-03-09 09:15:02 INFO b\n";

        assertThat(load("a.log", lines).times()).hasSize(4).containsOnly(Instant.parse("2024-03-09T08:15:02Z"));
    }

    @ParameterizedTest
    @CsvSource({
        "+03, 2, 2",
        "-05, 2, 2000",
        "+10, 3, 1",
        "PST, 3, 1",
        "PST, 2, 2",
        "Asia/Tokyo, 2, 3",
        "| +03:00 |, 3, 1"
    })
    void zoneThatSomeLinesRepeatIsADoubt(String zone, int linesWith, int linesWithout) {
        String lines = "2024-03-09 09:15:02 b\n".repeat(linesWithout)
                + ("2024-03-09 09:15:02 " + zone + " a\n").repeat(linesWith);

        assertThatThrownBy(() -> load("a.log", lines)).hasMessageContaining("--ignore-beside-time");
        assertThat(load("a.log", lines, "--ignore-beside-time").times())
                .hasSize(linesWith + linesWithout)
                .containsOnly(Instant.parse("2024-03-09T08:15:02Z"));
    }

    @Test
    void zoneOfFewLinesIsReadWithTheOptionThatTheDoubtNames() {
        String lines = "2024-03-09 09:15:02 b\n".repeat(5) + "2024-03-09 11:15:02 +03 a\n".repeat(2);

        assertThatThrownBy(() -> load("a.log", lines)).hasMessageContaining("--other-times split");
        assertThat(load("a.log", lines, "--other-times=split").times())
                .hasSize(7)
                .containsOnly(Instant.parse("2024-03-09T08:15:02Z"));
    }

    @Test
    void oneTimeInAUsualPositionDoesNotHideManyInAnother() {
        String content = "2024-03-09 08:15:00 started\n" + "job 7 ran 2024-03-09 08:15:02\n".repeat(5);

        assertThatThrownBy(() -> load("a.log", content)).hasMessageContainingAll("line 2", "--time-regex");
        assertThat(load("a.log", content, "--other-times=join").records()).hasSize(1);
    }

    @Test
    void summarySaysWhatBecameOfLinesWithoutTheirOwnRecord() {
        Loaded log = load("a.log", "# a\nbanner\n\n2024-03-09 08:15:02 a\nDate: 21 Oct 2015 07:28\n");

        assertThat(log.values()).containsExactly("banner\n\n2024-03-09 08:15:02 a\nDate: 21 Oct 2015 07:28");
        assertThat(log.summary().notes())
                .contains(
                        "lines before the first timestamp, joined to the first record: 1",
                        "lines with a timestamp in a different position or format, joined to the previous record: 1"
                                + " (first on line 5)",
                        "skipped header lines with #: 1");
    }

    @Test
    void recordWithMoreThanAThousandLinesNeedsAnOption() {
        String content = "2024-03-09 08:15:02 threads:\n" + "\tat a\n".repeat(1_001);

        assertThatThrownBy(() -> load("a.log", content)).hasMessageContaining("--other-times join");
        assertThat(load("a.log", content, "--other-times=join").values()).containsExactly(content.strip());
    }

    @Test
    void bannerBelowALongHeaderIsLoadedOrNamed() {
        String start = "# a\n".repeat(1_500) + "banner\n";

        assertThat(load("a.log", start + "2024-03-09 08:15:02 a\n").values())
                .containsExactly("banner\n2024-03-09 08:15:02 a");
        assertThatThrownBy(() -> load("a.log", start)).hasMessageContaining("line 1501: \"banner\"");
    }

    private static String night(String times) {
        return Stream.of(times.split(" ", -1))
                .map(time -> "2024-10-27 " + time + "\n")
                .collect(Collectors.joining());
    }

    private Loaded load(String name, String content, String... options) {
        return new Samples(directory, ZoneId.of("Europe/Berlin")).load(name, content, options);
    }
}
