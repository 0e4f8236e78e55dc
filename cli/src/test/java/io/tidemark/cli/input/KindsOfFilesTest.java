package io.tidemark.cli.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import io.tidemark.Exhaustive;
import io.tidemark.cli.input.Samples.Loaded;
import io.tidemark.common.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Packed files, files with bad rows or without times, and JSON objects that contain the records. */
class KindsOfFilesTest {
    private static final String ITEMS = "[{\"time\":\"2024-03-09\"},{\"time\":\"2024-03-10\"}]";

    @TempDir
    Path directory;

    @Test
    void zstdWithSeveralFramesGivesAllRecords() {
        byte[] skipped = HexFormat.of().parseHex("502a4d180100000007");
        byte[] first = Zstd.compress("t,v\n2024-03-09,1\n".getBytes(UTF_8));
        byte[] second = Zstd.compress("2024-03-10,2\n".getBytes(UTF_8));
        byte[] frames = ByteBuffer.allocate(skipped.length + first.length + second.length)
                .put(skipped)
                .put(first)
                .put(second)
                .array();

        assertThat(load("a.csv.zst", frames).records()).hasSize(2);
        assertThatThrownBy(() -> load("a.csv.zst", Arrays.copyOf(frames, frames.length - 3)))
                .hasMessageContaining("zstd file is incomplete");
    }

    @Test
    void zipWithOneFileIsRead() throws IOException {
        byte[] zip = zip("logs/", "logs/a.csv");

        assertThat(load("a.csv.zip", zip).records()).hasSize(2);
        for (int size : List.of(10, 90)) {
            assertThatThrownBy(() -> load("a.csv.zip", Arrays.copyOf(zip, size)))
                    .hasMessageContaining("zip file is incomplete");
        }
        assertThatThrownBy(() -> load("a.zip", zip("a.csv", "b.csv"))).hasMessageContaining("zip archive with several");
    }

    private static byte[] zip(String... names) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (String name : names) {
                zip.putNextEntry(new ZipEntry(name));
                zip.write((name.endsWith("/") ? "" : "t,v\n2024-03-09,1\n2024-03-10,2\n").getBytes(UTF_8));
            }
        }
        return bytes.toByteArray();
    }

    /** The second file has more than one buffer of bytes before the second member. */
    @ParameterizedTest
    @ValueSource(ints = {1, 100_000})
    void gzipWithADamagedLaterMemberIsRefused(int randomBytes) throws IOException {
        byte[] noise = new byte[randomBytes];
        new Random(1).nextBytes(noise);
        byte[] first = gzip("t,v\n2024-03-09,x" + HexFormat.of().formatHex(noise) + "\n");
        byte[] second = gzip("2024-03-10,y\n");
        List<byte[]> damaged = new ArrayList<>();
        for (int length : new int[] {1, 2, 9, 10, second.length - 9, second.length - 1}) {
            damaged.add(join(first, Arrays.copyOf(second, length)));
        }
        damaged.add(join(first, "\n".getBytes(UTF_8), second));
        damaged.add(join(first, new byte[200_000], second));
        damaged.add(join(first, "2024-03-10,y\n".getBytes(UTF_8)));

        assertThat(load("a.csv.gz", join(first, gzip(""), second)).records()).hasSize(2);
        assertThat(load("a.csv.gz", join(first, second, new byte[200_000], "\r\n".getBytes(UTF_8)))
                        .records())
                .hasSize(2);
        assertThat(damaged)
                .allSatisfy(content -> assertThatThrownBy(() -> load("a.csv.gz", content))
                        .hasMessageContaining("gzip file is incomplete or damaged"));
    }

    @ParameterizedTest
    @CsvSource({"a.jsonl, %s", "a.json, [%s]"})
    void numbersThatOnlyPythonWritesStayAsTheyAre(String name, String frame) {
        String record = "{\"t\":\"2024-03-09T08:15:00Z\",\"a\":NaN,\"b\":[Infinity,-Infinity]}";

        assertThat(load(name, frame.formatted(record)).values()).containsExactly(record);
    }

    private static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write(text.getBytes(UTF_8));
        }
        return packed.toByteArray();
    }

    private static byte[] join(byte[]... parts) {
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        List.of(parts).forEach(joined::writeBytes);
        return joined.toByteArray();
    }

    @ParameterizedTest
    @CsvSource({"a.log, x, longer than 16 MiB", "a.csv, ',', million delimiters"})
    @Exhaustive
    void smallFileThatUnpacksToAHugeRecordIsRefused(String name, String filling, String message) {
        byte[] packed = Zstd.compress(("t,v\n2024-03-09,1\n" + filling.repeat(17 << 20)).getBytes(UTF_8));

        assertThatThrownBy(() -> load(name, packed)).hasMessageContaining(message);
    }

    /** Each begins like bzip2, xz, lzma, lzip, lzop, lz4, compress, snappy, 7z, RAR, Excel, Parquet, Avro and so on. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "425a6839314159265359",
                "fd377a585a00",
                "5d0000",
                "4c5a495001",
                "894c5a4f",
                "04224d18",
                "1f9d",
                "ff060000734e61507059",
                "377abcaf271c",
                "526172211a07",
                "d0cf11e0",
                "5041523115",
                "4f626a01",
                "53514c69746520666f726d6174203300",
                "255044462d312e340a",
                "4c504b5348485248",
                "456c6646696c6500",
                "612e6c6f670000"
            })
    void fileThatIsNotTextIsRefusedWithAnyOptionsAndAlsoInsideZstd(String signature) {
        byte[] noise = new byte[500];
        new Random(signature.hashCode()).nextBytes(noise);
        byte[] archive = join(HexFormat.of().parseHex(signature), noise);

        for (byte[] content : List.of(archive, Zstd.compress(archive), Zstd.compress(Zstd.compress(archive)))) {
            for (String option : List.of("--format=log", "--skip-bad", "--encoding=ISO-8859-1")) {
                assertThatThrownBy(() -> load("a", content, "--time=now", option))
                        .hasMessageContaining("text, gzip, zstd or zip");
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a.csv   | t,v~2024-03-09,1~soon,2~2024-03-10,3                                   | 3
            a.csv   | t,v~2024-03-09,1~2024-03-09,2,2~2024-03-10,3                           | 3
            a.csv   | t,v~2024-03-09,1~2024-03-09,"2~2024-03-10,"3~3"                        | 3
            a.csv   | t,v~2024-03-09,"1~1"~2024-03-09,"2"2~2024-03-10,3                      | 4
            a.csv   | t,v~2024-03-09,1~2024-03-09,"2~2024-03-10,3                            | 3
            a.csv   | t,v~2024-03-09,1~2024-03-10,3~Total,4                                  | 4
            a.jsonl | {"t":"2024-03-09"}~{"t":~{"t":"2024-03-10"}                            | 2
            a.jsonl | {"t":"2024-03-09"}~{"v":1}~{"t":"2024-03-10"}                          | 2
            a.json  | [{"t":"2024-03-09"},~null,~{"t":"2024-03-10"}]                         | 2
            a.log   | 2024-03-09 a~2024-02-30 b~  of b~2024-03-10 c                          | 2
            """)
    void badRowRefusesTheFileUnlessItIsSkippedAndNamed(String name, String rows, int line) {
        String content = rows.replace('~', '\n');

        Loaded loaded = load(name, content, "--skip-bad");

        assertThatThrownBy(() -> load(name, content)).hasMessageContainingAll("line " + line, "--skip-bad");
        assertThat(loaded.times())
                .containsExactly(Instant.parse("2024-03-09T00:00:00Z"), Instant.parse("2024-03-10T00:00:00Z"));
        assertThat(loaded.values()).isNotEmpty().noneMatch(value -> value.contains("of b"));
        assertThat(loaded.summary().badRows())
                .satisfiesExactly(
                        count -> assertThat(count).isEqualTo("skipped bad rows: 1"),
                        row -> assertThat(row).startsWith("  line " + line + ": "));
        assertThat(loaded.summary().notes()).noneMatch(note -> note.contains("empty rows"));
    }

    @Test
    void firstRowAndRowWithUndecodableBytesAreSkippedToo() {
        byte[] content = "{\"t\n{\"t\":\"2024-03-09\"}\n{\"t\":\"2024-03-09\",\"v\":\"ö\"}\n".getBytes(ISO_8859_1);

        Loaded loaded = load("a", content, "--skip-bad");

        assertThat(loaded.values()).containsExactly("{\"t\":\"2024-03-09\"}");
        assertThat(loaded.summary().badRows().get(2)).contains("line 3", "--encoding");
    }

    @Test
    void reportOfManyBadRowsCountsAllAndHasALimit() {
        List<String> report = load(
                        "a.csv", "t,v\n2024-03-09,1\n" + "soon,2\n2024-03-09,1\n".repeat(1_500), "--skip-bad")
                .summary()
                .badRows();

        assertThat(report).hasSize(12).startsWith("skipped bad rows: 1500");
        assertThat(report.get(11)).startsWith("  also lines 23, 25, ").endsWith("2001, and 500 more");
    }

    @Test
    void badRowsThatFollowEachOtherAreOneRange() {
        String good = "2024-03-09,1\n";
        String content = "t,v\n" + good + "soon,2\n".repeat(1_500) + "\"a\"b,2\nsoon,2\n" + good + "soon,2\n";

        assertThat(load("a.csv", content, "--skip-bad").summary().badRows()).endsWith("  also lines 13-1504, 1506");
    }

    @Test
    void rowOfUnitsIsRefusedWithTheOptionThatLeavesItOut() {
        String content = "time,depth\nUTC,m\n2024-03-09T10:00:00Z,1\n2024-03-09T11:00:00Z,2\n";

        assertThatThrownBy(() -> load("a.csv", content)).hasMessageContaining("row of units, skip it with --skip-bad");
        assertThat(load("a.csv", content, "--skip-bad").values()).hasSize(2);
        assertThat(load("a.csv", content, "--skip-bad", "--time=time").values()).hasSize(2);
    }

    @Test
    void fileWithOnlyBadRowsIsRefusedWithTheFirst() {
        assertThatThrownBy(() -> load("a.csv", "t,v\n2024-02-30,1\n", "--skip-bad"))
                .hasMessageContaining("line 2: the timestamp \"2024-02-30\" does not exist");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a.csv | city,zip~Oslo,0150~Lisbon,1100
            a     | {"city":"Oslo"}~{"city":"Lisbon"}
            a     | Oslo~Lisbon
            """)
    void fileWithoutTimesGetsTheTimeOfTheLoadAndKeepsItsFingerprint(String name, String rows) {
        String content = rows.replace('~', '\n');
        Instant later = Samples.NOW.plusSeconds(60);

        Loaded first = load(name, content, "--time=now");
        Loaded second = samples().load(name, content.getBytes(UTF_8), List.of("--time=now"), later);

        assertThatThrownBy(() -> load(name, content)).hasMessageContaining("--time now");
        assertThat(first.times()).containsExactly(Samples.NOW, Samples.NOW);
        assertThat(second.times()).containsExactly(later, later);
        assertThat(second.summary().hashes().all())
                .isEqualTo(first.summary().hashes().all());
    }

    @Test
    void fieldNamedNowIsStillAField() {
        assertThat(load("a.csv", "now,v\n2024-03-09,1\n", "--time=now").times())
                .containsExactly(Instant.parse("2024-03-09T00:00:00Z"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"generated_at\":\"2024-04-01\",\"data\":{\"items\":%s}}",
                "{\n\"tags\":[{\"a\":1}],\n\"data\":{\"items\":%s},\n\"at\":\"2024-04-01\"\n}\n",
                "{\"exported\":\"2024-04-01\",\"data\":{\"items\":%s}}\n{\"exported\":\"2024-04-02\",\"data\":{\"items\":[]}}"
            })
    void objectAroundTheRecordsAsksForRecords(String envelope) {
        String content = envelope.formatted(ITEMS);

        assertThatThrownBy(() -> load("a.json", content))
                .hasMessageContaining("\"data.items\", specify that field with --records");
        assertThat(load("a.json", content, "--records=data.items").records()).hasSize(2);
    }

    @Test
    void objectAroundMoreRecordsThanOneMayHaveAsksForRecords() {
        String content = "{\"at\":\"2024-04-01\",\"items\":[" + "{\"time\":\"2024-03-09\"},".repeat(800_000) + "{}]}";

        assertThatThrownBy(() -> load("a.json", content)).hasMessageContaining("--records");
    }

    @Test
    void recordsWithTheirOwnListsOfEventsStayRecords() {
        String order = "{\"ordered\":\"2024-04-01\",\"history\":" + ITEMS + "}\n";

        assertThat(load("a.jsonl", order + order).records()).hasSize(2);
        assertThat(load("a.jsonl", order, "--time=ordered").records()).hasSize(1);
    }

    @Test
    void cloudTrailFileGivesOneRecordForEachEvent() {
        String event = "{\"eventVersion\":\"1.09\",\"userIdentity\":{\"creationDate\":\"2024-03-09T07:00:00Z\"},"
                + "\"eventTime\":\"2024-03-09T08:15:02Z\",\"eventSource\":\"s3.amazonaws.com\"}";

        Loaded trail = load("trail.json", "{\"Records\":[" + event + "," + event + "]}");

        assertThat(trail.values()).containsExactly(event, event);
        assertThat(trail.times()).containsOnly(Instant.parse("2024-03-09T08:15:02Z"));
    }

    @Test
    void logfmtGivesKeys() {
        Loaded log = load("a", "ts=2024-03-09T08:15:02Z user=\"ann \\\"a\\\"\" msg=a\n", "--key=user");

        assertThat(log.records().get(0).record().key()).contains(Bytes.utf8("ann \"a\""));
    }

    private Loaded load(String name, String content, String... options) {
        return samples().load(name, content, options);
    }

    private Loaded load(String name, byte[] content, String... options) {
        return samples().load(name, content, List.of(options), Samples.NOW);
    }

    private Samples samples() {
        return new Samples(directory, ZoneOffset.UTC);
    }
}
