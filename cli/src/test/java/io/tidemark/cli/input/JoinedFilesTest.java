package io.tidemark.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests files that were concatenated with {@code cat}. */
class JoinedFilesTest {
    private static final String MARK = "\uFEFF";
    private static final String ROW = "2024-03-09T08:15:00Z,1\n";
    private static final String OBJECT = "{\"time\":\"2024-03-09T08:15:00Z\"}";

    @TempDir
    Path directory;

    static Stream<Arguments> parts() {
        return Stream.of(
                Arguments.of("a.csv", "time,id\n" + ROW, ""),
                Arguments.of("a.csv", "time,id\n" + ROW, "--time=now"),
                Arguments.of("a.csv", "time,id\n" + ROW, "--time=now --skip-bad"),
                Arguments.of("a.csv", "time,id\n" + ROW, "--time=now --columns=time,id"),
                Arguments.of("a.csv", "time\n" + ROW, "--time=now --columns=time,id"),
                Arguments.of("a.csv", "\"time\",\"id\"\r\n" + ROW.replace("\n", "\r\n"), "--time=now"),
                Arguments.of("a.csv", " time ;id\r" + ROW.replace('\n', '\r').replace(',', ';'), "--time=now"),
                Arguments.of("a.csv", "sep=,\nOrders,\ntime,id\n" + ROW, "--time=now"),
                Arguments.of("a.tsv", ("time,id\n" + ROW).replace(',', '\t'), "--time=now"),
                Arguments.of("a.tsv", ("\"time\",\"id\"\n" + ROW).replace(',', '\t'), "--time=now"),
                Arguments.of("a.jsonl", OBJECT + "\n", ""),
                Arguments.of("a.jsonl", OBJECT + "\r", "--skip-bad"),
                Arguments.of("a.log", "2024-03-09 08:15:00 started\n  at here\n", ""));
    }

    /** The 3,000 copies of a part fill several read buffers. */
    @ParameterizedTest
    @MethodSource("parts")
    void joinedFileHasTheRecordsOfItsParts(String name, String part, String options) throws IOException {
        List<String> one = records(name, part, options);
        assertThat(one).hasSize(1);

        for (String mark : List.of("", MARK)) {
            assertThat(records(name, (mark + part).repeat(3_000), options))
                    .hasSize(3_000)
                    .containsOnly(one.get(0));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"id,time\n", "time,id,note\n", "sent,number\n", ROW})
    void markedPartWithAnotherFirstRowIsRefusedAlsoWithSkipBad(String row) {
        assertThatThrownBy(() -> records("a.csv", "time,id\n" + ROW + MARK + row + ROW, "--time=now --skip-bad"))
                .hasMessageStartingWith("line 3: a byte order mark shows that another file begins here")
                .hasMessageContaining("Split the file before this line");
    }

    @ParameterizedTest
    @ValueSource(strings = {"id,time\n", "time,id,note\n", "Time,ID\n"})
    void anotherHeaderWithoutAMarkIsABadRowAmongRowsWithTimes(String header) throws IOException {
        String table = "time,id\n" + ROW + header + ROW;

        assertThatThrownBy(() -> records("a.csv", table, "")).hasMessageStartingWith("line 3: ");
        assertThat(records("a.csv", table, "--skip-bad")).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {ROW, "\"2024-03-09T08:15:00Z\",\"1\"\n"})
    void appendedRowWithAMarkAndATimeIsARecord(String row) throws IOException {
        assertThat(records("a.csv", "time,id\n" + ROW + MARK + row, ""))
                .isEqualTo(records("a.csv", "time,id\n" + ROW + ROW, ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"id,time\n", "time,id,note\n", "1,2024-03-09T08:15:00Z\n"})
    void markedRowWithoutATimeInItsColumnIsRefused(String row) {
        assertThatThrownBy(() -> records("a.csv", "time,id\n" + ROW + MARK + row + ROW, "--skip-bad"))
                .hasMessageStartingWith("line 3: a byte order mark shows that another file begins here");
    }

    @Test
    void markedHeaderMayDifferInCase() throws IOException {
        assertThat(records("a.csv", "time,id\n" + ROW + MARK + "Time,ID\n" + ROW, "--skip-bad"))
                .hasSize(2);
    }

    @Test
    void valuesThatAreNamesOfColumnsAreStored() throws IOException {
        assertThat(records("a.csv", "time,home,away\n2024-03-09T08:15:00Z,home,away\n", ""))
                .hasSize(1);
        assertThat(records("a.csv", "home,away\nx,y\naway,home\nHome,Away\n", "--time=now"))
                .hasSize(3);
    }

    @Test
    void nameOfTheOnlyColumnIsAValueUnlessItHasAMark() throws IOException {
        assertThat(records("a.csv", "word\na\nword\n" + MARK + "word\n", "--time=now"))
                .map(record -> record.substring(record.indexOf('{')))
                .containsExactly("{\"word\":\"a\"}", "{\"word\":\"word\"}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[" + OBJECT + "]", "[" + OBJECT + "]\n", OBJECT + "\n" + OBJECT})
    void markInsideJsonIsNamed(String part) {
        assertThatThrownBy(() -> records("a.json", (MARK + part).repeat(2), ""))
                .hasMessageContaining("byte order mark");
    }

    @Test
    void markInsideAValueAndOneFieldLikeItsNameStay() throws IOException {
        assertThat(records("a.csv", "a,b\nx" + MARK + ",b\n", "--time=now"))
                .containsExactly(Samples.NOW.toEpochMilli() + " {\"a\":\"x" + MARK + "\",\"b\":\"b\"}");
        assertThat(records("a.csv", "a,b\ny,\"1\n" + MARK + "2\"\n", "--time=now"))
                .containsExactly(Samples.NOW.toEpochMilli() + " {\"a\":\"y\",\"b\":\"1\\n" + MARK + "2\"}");
    }

    private List<String> records(String name, String content, String options) throws IOException {
        List<String> records = new ArrayList<>();
        InputFile.check(
                        InputFileTest.bytes(Files.writeString(directory.resolve(name), content)),
                        Samples.options(options.isEmpty() ? List.of() : List.of(options.split(" "))),
                        Clock.fixed(Samples.NOW, ZoneOffset.UTC),
                        Optional.empty(),
                        Optional.empty(),
                        Spool.none(),
                        _ -> {})
                .read(input -> records.add(
                        input.record().timestampMs() + " " + input.value().utf8()));
        return records;
    }
}
