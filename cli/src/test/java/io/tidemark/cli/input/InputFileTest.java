package io.tidemark.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.common.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class InputFileTest {
    private static final Clock CLOCK = Clock.fixed(Instant.parse("2026-06-01T00:00:00Z"), ZoneOffset.UTC);
    private static final String CSV =
            "sent,id,note\n2024-03-09 08:15,00417,\"Köln, \"\"Süd\"\"\"\n2024-03-19 09:00,2,\"a\nb\"\n";
    private static final List<String> CSV_RECORDS = List.of(
            "2024-03-09T08:15:00Z 00417 {\"sent\":\"2024-03-09 08:15\",\"id\":\"00417\",\"note\":\"Köln, \\\"Süd\\\"\"}",
            "2024-03-19T09:00:00Z 2 {\"sent\":\"2024-03-19 09:00\",\"id\":\"2\",\"note\":\"a\\nb\"}");

    @TempDir
    Path directory;

    static Stream<byte[]> savedCsvFiles() throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write(CSV.getBytes(UTF_8));
        }
        Stream<String> texts = Stream.of(
                CSV,
                "\uFEFF" + CSV,
                CSV.replace("\n", "\r\n"),
                CSV.strip(),
                CSV.replaceAll(",(?! )", ", "),
                CSV.replaceAll(",(?! )", ";"),
                CSV.replaceAll(",(?! )", "\t"),
                CSV.replaceAll(",(?! )", "|"),
                "sep=,\nOrders of March\n\n" + CSV + ",,\n\n",
                "Orders of March,,\n,,\n" + CSV,
                CSV.replace("sent,id,", " sent , id,"),
                CSV.replace("note\n", "note,\n").replace("\"\n", "\",\n"));
        return Stream.concat(
                texts.map(text -> text.getBytes(UTF_8)),
                Stream.of(
                        packed.toByteArray(),
                        ("\uFEFF" + CSV).getBytes(StandardCharsets.UTF_16LE),
                        CSV.getBytes(StandardCharsets.UTF_16)));
    }

    @ParameterizedTest
    @MethodSource("savedCsvFiles")
    void csvAsPeopleSaveItGivesTheSameRecords(byte[] content) throws IOException {
        InputFile file = check(Files.write(directory.resolve("a.csv"), content), "--key", " ID");

        assertThat(records(file)).isEqualTo(CSV_RECORDS);
        assertThat(file.summary().hashes().all())
                .isEqualTo(check(write("b.txt", CSV), "--key", "id")
                        .summary()
                        .hashes()
                        .all());
    }

    @Test
    void otherEncodingNeedsItsName() throws IOException {
        Path file = Files.write(directory.resolve("a.csv"), CSV.getBytes(StandardCharsets.ISO_8859_1));

        assertThatThrownBy(() -> check(file)).hasMessageContaining("line 2").hasMessageContaining("--encoding");
        assertThat(records(check(file, "--encoding", "windows-1252", "--key", "id")))
                .isEqualTo(CSV_RECORDS);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2024-03-09T08:15:02.120+0100   |                                  | 2024-03-09T07:15:02.120Z
            2024-03-09T08:15:02.123456789Z |                                  | 2024-03-09T08:15:02.123Z
            2024-03-09 08:15:02+01         |                                  | 2024-03-09T07:15:02Z
            2024-03-09 08:15:02 UTC        | --zone=Asia/Tokyo                | 2024-03-09T08:15:02Z
            09/Mar/2024:08:15:02 +0100     |                                  | 2024-03-09T07:15:02Z
            Sat, 09 Mar 2024 08:15:02 GMT  |                                  | 2024-03-09T08:15:02Z
            2024-03-09 08:15:02,120        | --zone=Europe/Berlin             | 2024-03-09T07:15:02.120Z
            2024/03/09 08:15               |                                  | 2024-03-09T08:15:00Z
            Sat Mar 09 08:15:02 2024       |                                  | 2024-03-09T08:15:02Z
            Mar 9 2024                     |                                  | 2024-03-09T00:00:00Z
            March 9, 2024 12:15 AM         |                                  | 2024-03-09T00:15:00Z
            2024-03-09                     | --zone=+02:00                    | 2024-03-08T22:00:00Z
            2024-07-09 08:15:02 CEST       | --zone=Europe/Berlin             | 2024-07-09T06:15:02Z
            2024-07-09 08:15:02 BST        | --zone=Europe/London             | 2024-07-09T07:15:02Z
            2024-07-09 08:15:02 SGT        | --zone=Asia/Singapore            | 2024-07-09T00:15:02Z
            2024-07-09 08:15:02 BRT        | --zone=America/Sao_Paulo         | 2024-07-09T11:15:02Z
            2018-01-09 08:15:02 BRST       | --zone=America/Sao_Paulo         | 2018-01-09T10:15:02Z
            2010-07-09 08:15:02 MSD        | --zone=Europe/Moscow             | 2010-07-09T04:15:02Z
            2021-07-09 08:15:02 CDT        | --zone=America/Mexico_City       | 2021-07-09T13:15:02Z
            Mar  9 08:15:02                | --year=2024                      | 2024-03-09T08:15:02Z
            3/19/2024 8:15 PM              |                                  | 2024-03-19T20:15:00Z
            19.03.2024                     |                                  | 2024-03-19T00:00:00Z
            3/9/2024 8:15                  | --time-format=M/d/yyyy H:mm      | 2024-03-09T08:15:00Z
            240309                         | --time-format=yyMMdd             | 2024-03-09T00:00:00Z
            1709968502                     |                                  | 2024-03-09T07:15:02Z
            1709968502.12                  |                                  | 2024-03-09T07:15:02.120Z
            1709968502120                  |                                  | 2024-03-09T07:15:02.120Z
            1709968502120999999            |                                  | 2024-03-09T07:15:02.120Z
            """)
    void timeIsReadInFieldsAndInLogLines(String time, String option, Instant expected) throws IOException {
        String[] options = option == null ? new String[0] : new String[] {option};

        for (Path file : List.of(write("a.jsonl", "{\"time\":\"" + time + "\"}"), write("a.log", time + " GET /"))) {
            assertThat(check(file, options).summary().minTimestampMs())
                    .as("%s", file)
                    .isEqualTo(expected.toEpochMilli());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "SGT, Asia/Singapore, 2024-03-09T00:15:00Z",
        "SGT, UTC, 2024-03-09T00:15:00Z",
        "BRT, UTC, 2024-03-09T11:15:00Z",
        "AMT, Asia/Yerevan, 2024-03-09T04:15:00Z",
        "AMT, America/Manaus, 2024-03-09T12:15:00Z",
        "CET, UTC, 2024-03-09T07:15:00Z"
    })
    void patternReadsAbbreviationsThatJavaLacks(String name, String zone, Instant expected) throws IOException {
        Path file = write("a.log", "09.03.2024 08:15 " + name + " started");

        assertThat(check(file, "--time-format=d.M.y H:m z", "--zone=" + zone)
                        .summary()
                        .minTimestampMs())
                .isEqualTo(expected.toEpochMilli());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a.csv   | t,v~2024-07-09 08:15 SGT,1                | such as --zone Asia/Singapore
            a.csv   | t,v~2024-02-30,1                          | line 2: the timestamp "2024-02-30" does not exist
            a.csv   | t,v~1969-12-31,1                          | before 1970
            a.csv   | t,v~2024-03-09,1~,2                       | line 3: the record has no timestamp
            a.csv   | t,v~3/9/2024 8:15,1                       | --time-format 'd/M/yyyy H:mm' or 'M/d/yyyy H:mm'
            a.csv   | t,v~3/19/2024,1~19/3/2024,2               | line 3
            a.csv   | t,v~24/03/09,1                            | --time-format
            a.csv   | t,v~2024-07-09 08:15 CEST,1               | --zone
            a.csv   | a,b~2024-03-09,x~2024-03-09,2024-03-10    | line 3: both "a" and "b" look like a timestamp
            a.csv   | phone,v~1709968502,1                      | --time
            a.csv   | ts,v~1709968502,1~1709968502000,2         | line 3: the timestamp "1709968502000" is in milliseconds
            a.csv   | ts,v~20240309081502,1                     | not a Unix time between 2001 and now
            a.csv   | t,v~2024-03-09,1~45360.34,2               | serial date number
            a.csv   | t,T~2024-03-09,1                          | the name "T" twice
            a.csv   | t,v~2024-03-09,1~2024-03-09,1,2           | line 3: the row has 3 fields
            a.csv   | t,v~2024-03-09,1~2024-03-09,"1~           | line 3: a quote is not closed
            a.csv   | 2024-03-09,1~2024-03-10,2                 | --columns
            a.csv   | t,v                                       | no records
            a.csv   | Orders of 2024-03-09~t,v                  | no records
            a.csv   | t,v~14-Nov-2205:22:10,1                   | in a recognized format
            a       | Orders~id;t~1;06 May 24 17:49:32,120      | in a recognized format
            a.log   | a=Feb 3 - 03-27-38 b~since 2015-10-21     | would be ignored
            a.log   | 2024-03-09 - 18h34m41 a~2015-10-21        | may be its time of day
            a.csv   | (2024年3月9日T081502),1                     | line 1: the first row has a timestamp
            a       | (2024年3月9日T081502) a~(2024年3月9日T081503) b, c | --format log
            a.jsonl | {"t":"2024-03-09"}~{"t":                  | line 2: this is not valid JSON
            a.json  | [{"t":"2024-03-09"},~{"t":"2024-03-09"}   | line 2: this is not valid JSON
            a.json  | {"rows":[{"t":"2024-03-09"}]}             | If the records are in "rows", specify that field with --records
            a.log   | starting~stopping                         | line 1: "starting" does not begin with a date and time
            a.log   | 2024-03-09 08:15:02 a~24/03/09 08:15 b    | line 2: "24/03/09 08:15 b" seems to begin with a date
            a.log   | 2024-03-09 8:15:2:7 a                     | --time-format
            a.log   | Mar  9 08:15:02 a                         | --year
            """)
    void unclearFileIsRefusedWithTheLineAndTheOption(String name, String content, String message) throws IOException {
        Path file = write(name, content.replace('~', '\n'));

        assertThatThrownBy(() -> check(file)).isInstanceOf(InputException.class).hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            a.csv ; 1 ; 2024-11-16 20:33:5,a~2024-11-16 21:12:54,b
            a.csv ; 1 ; a,(2024/11/16 2033)~b,2024-11-16 21:12:54
            a     ; 2 ; START RequestId: 8f507cfc~2024.11.16_20:33:5 -0300|a~2024.11.16_21:12:54 -0300|b
            a     ; 2 ; <13>03-17_21:21:01 a~<13>03-17_21:32:12 Köln, Süd~Expires: Wed, 21 Oct 2015 07:28:00 GMT
            """)
    void recordWithATimeInAnUnknownSpellingIsNotTakenForTheHeader(String name, int line, String content)
            throws IOException {
        Path file = write(name, content.replace('~', '\n'));

        assertThatThrownBy(() -> check(file))
                .isInstanceOf(InputException.class)
                .hasMessageContainingAll("line " + line + ": ", "--columns", "--format log", "--time");
    }

    @ParameterizedTest
    @ValueSource(strings = {"meter 12345678", "10.20.30.140", "00:11:22:33:44:55", "rain since 2024-03-01 08:00:00"})
    void headerWithManyDigitsBesideTheTimeNeedsNoOption(String column) throws IOException {
        Path file = write("a.csv", "Readings of 2024-03\nt," + column + "\n2024-03-09,1\n2024-03-10,2\n");

        assertThat(records(check(file))).hasSize(2).allMatch(record -> record.contains(column));
    }

    @Test
    void columnOfTheTimeWithManyDigitsInItsNameIsTakenIfTheOptionNamesIt() throws IOException {
        Path file = write("a.csv", "read_20240301,v\n2024-03-09,1\n");

        assertThatThrownBy(() -> check(file)).hasMessageContaining("--time \"read_20240301\"");
        assertThat(records(check(file, "--time=read_20240301"))).hasSize(1);
    }

    @Test
    void dateAndTimeOfDayInTwoFieldsNeedAChoice() throws IOException {
        Path file = write("a.csv", "Date,Time,v\n2024-03-09,8:15 PM,a\n");

        assertThatThrownBy(() -> check(file))
                .hasMessageContaining("line 2")
                .hasMessageContaining("--time \"Date,Time\"");
        assertThatThrownBy(() -> check(file, "--time=Time")).hasMessageContaining("--time date,time");
        assertThatThrownBy(() -> check(file, "--time=Date,Hour")).hasMessageContaining("no field \"Hour\"");
        assertThat(records(check(file, "--time=date, time")))
                .singleElement()
                .asString()
                .startsWith("2024-03-09T20:15:00Z");
        assertThat(records(check(file, "--time=Date")))
                .singleElement()
                .asString()
                .startsWith("2024-03-09T00:00:00Z");
        assertThatThrownBy(() -> check(write("b.csv", "d,t\n2024-03-09,8:15\n2024-03-09,\n"), "--time=d,t"))
                .hasMessageContaining("line 3: the record has no timestamp");
    }

    @Test
    void wholeTimeNeedsNoChoiceBesideADurationAndItsNameMayHaveAComma() throws IOException {
        Path file = write("a.csv", "\"sent, UTC\",length\n2024-03-09 08:15,3:20\n");

        assertThat(records(check(file)))
                .isEqualTo(records(check(file, "--time=sent, UTC")))
                .singleElement()
                .asString()
                .startsWith("2024-03-09T08:15:00Z");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            dd/MM/yyyy | no field matches --time-format "dd/MM/yyyy"
            d/M/YYYY   | not YYYY
            D/M/yyyy   | not DD
            %d/%m/%y   | a Java DateTimeFormatter pattern
            """)
    void timeFormatThatDoesNotFitIsNamedAsTheCause(String pattern, String message) throws IOException {
        Path file = write("a.csv", "t,v\n5/6/2024,1\n");

        assertThatThrownBy(() -> check(file, "--time-format=" + pattern)).hasMessageContaining(message);
    }

    @Test
    void logLinesWithoutATimeJoinTheRecordBefore() throws IOException {
        InputFile file = check(write("web", """
                #Fields: date time
                [2024-03-09 08:15:02] failed
                Caused by: x

                  at 2020-01-01 y

                10.0.0.1 - - [09/Mar/2024:08:15:03 +0000] "GET /"
                app 2024-03-09 08:15:04: since 2020-01-01
                """));

        assertThat(records(file))
                .containsExactly(
                        "2024-03-09T08:15:02Z - [2024-03-09 08:15:02] failed\nCaused by: x\n\n  at 2020-01-01 y",
                        "2024-03-09T08:15:03Z - 10.0.0.1 - - [09/Mar/2024:08:15:03 +0000] \"GET /\"",
                        "2024-03-09T08:15:04Z - app 2024-03-09 08:15:04: since 2020-01-01");
        assertThat(file.summary().notes()).contains("skipped header lines with #: 1", "time zone: UTC");
    }

    @Test
    void yearAdvancesInJanuaryAndOtherJumpsBackAreRefused() throws IOException {
        Path turn = write("a.log", "Dec 31 23:59:59 a\nJan  1 00:00:00 b\nDec 31 23:59:58 c\n");
        Path jump = write("b.log", "Nov 30 23:59:59 a\nFeb  1 00:00:00 b\n");

        assertThat(records(check(turn, "--year=2023")))
                .map(record -> record.substring(0, 10))
                .containsExactly("2023-12-31", "2024-01-01", "2023-12-31");
        assertThatThrownBy(() -> check(jump, "--year=2023")).hasMessageContaining("line 2");
    }

    @ParameterizedTest
    @CsvSource({"2024-10-27 02:30, 2024-10-27T00:30:00Z", "2024-03-31 02:30, 2024-03-31T00:30:00Z"})
    void timeOfAClockChangeNeedsAChoice(String time, Instant earlier) throws IOException {
        Path file = write("a.log", time + " a");
        String zone = "--zone=Europe/Berlin";

        assertThatThrownBy(() -> check(file, zone)).hasMessageContaining("--dst");
        assertThat(check(file, zone, "--dst=earlier").summary().minTimestampMs())
                .isEqualTo(earlier.toEpochMilli());
        assertThat(check(file, zone, "--dst=later").summary().minTimestampMs())
                .isEqualTo(earlier.plusSeconds(3600).toEpochMilli());
    }

    @Test
    void jsonKeepsItsNumbersInEveryForm() throws IOException {
        String object = "{\"meta\":{\"ts\":1709968502},\"id\":7,\"n\":[1.10,1e400]}";
        String pretty = object.replace(",", ",\n  ");
        List<String> expected = Collections.nCopies(2, "2024-03-09T07:15:02Z 7 " + object);

        for (String content :
                List.of(object + "\r\n\r\n" + object, "[" + pretty + ",\n" + pretty + "]", pretty + pretty)) {
            assertThat(records(check(write("a", content), "--key=id"))).isEqualTo(expected);
        }
        Path nested = write("a", "{\"a\":[1],\"b\":{\"rows\":[" + object + "," + object + "]},\"c\":{}}");
        assertThat(records(check(nested, "--key=id", "--records=b.rows"))).isEqualTo(expected);
        assertThatThrownBy(() -> check(nested, "--key=name", "--records=b.rows"))
                .hasMessageContaining("--key");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void wrongEncodingNamesItsLineWithAnyLineEnd(String end) throws IOException {
        // Rows of an odd length let some buffer end between CR and LF.
        String text = "t,v" + end + ("2024-03-09,abcd" + end).repeat(70_000) + "2024-03-09,K\u00f6ln" + end;
        Path file = Files.writeString(directory.resolve("a.csv"), text, StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> check(file)).hasMessageStartingWith("line 70002: this is not UTF-8");
    }

    @Test
    void timeOfTheRecordCountsInACsvExportWithFurtherTimes() throws IOException {
        Path file = write(
                "a.csv", "time,partition,offset,value.time\n2024-03-09 09:15:00.000+01:00,0,0,2020-01-01T00:00Z\n");

        assertThat(records(check(file))).singleElement().asString().startsWith("2024-03-09T08:15:00Z");
    }

    @Test
    void abbreviationWithSeveralMeaningsInAPatternNeedsTheZone() throws IOException {
        Path file = write("a.log", "09.03.2024 08:15 AMT started");

        assertThatThrownBy(() -> check(file, "--time-format=d.M.y H:m z", "--zone=UTC"))
                .hasMessageContaining("can mean several time zones");
    }

    @Test
    void eachCharacterOfAFieldIsEscapedAsJacksonDoes() throws IOException {
        List<String> values = IntStream.range(1, 300)
                .mapToObj(code -> "x" + (char) code + "x")
                .toList();
        // A file with so many control characters near its start would not be text.
        StringBuilder table = new StringBuilder("a,b\n" + "1,2\n".repeat(100_000));
        values.forEach(value -> table.append("1,\"" + value.replace("\"", "\"\"") + "\"\n"));

        assertThat(records(check(write("a.csv", table.toString()), "--time=now"))
                        .subList(100_000, 100_299))
                .zipSatisfy(values, (record, value) -> assertThat(record).endsWith(":" + new TextNode(value) + "}"));
    }

    @Test
    void fileThatChangesBetweenThePassesIsNoticed() throws IOException {
        InputFile file = check(write("a.log", "2024-03-09 a"));
        write("a.log", "2024-03-09 b");

        assertThatThrownBy(() -> records(file)).hasMessageContaining("was truncated or overwritten");
    }

    @Test
    void sampleLogHasOneRecordForEachLine() throws IOException {
        Path sample = Path.of("../docs/sample/debian-packages.log");

        assertThat(records(check(sample)))
                .map(record -> record.split(" ", 3)[2])
                .isEqualTo(Files.readAllLines(sample));
    }

    private Path write(String name, String content) throws IOException {
        return Files.writeString(directory.resolve(name), content);
    }

    private static InputFile check(Path file, String... arguments) {
        InputOptions options = new InputOptions();
        new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments);
        return InputFile.check(bytes(file), options, CLOCK, Optional.empty(), Optional.empty(), Spool.none(), _ -> {});
    }

    static FileBytes bytes(Path path) {
        try {
            FileChannel file = FileChannel.open(path);
            return new FileBytes(String.valueOf(path.getFileName()), file, file.size());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> records(InputFile file) {
        List<String> records = new ArrayList<>();
        file.read(input -> records.add(Instant.ofEpochMilli(input.record().timestampMs()) + " "
                + input.record().key().map(Bytes::utf8).orElse("-") + " "
                + input.record().value().orElseThrow().utf8()));
        return records;
    }
}
