package io.tidemark.lake;

import static io.tidemark.simulation.TestEnvironment.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.record.StoredRecord;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.topic.TableColumns;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.StructLike;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RowConverterTest {
    private static final int ERROR = 7;

    private static StructLike row(String columns, long timestampMs, Bytes value) {
        return LakeFixture.converterOf(value(TableColumns.parse(columns)))
                .rowOf(0, new StoredRecord(0, timestampMs, Optional.empty(), Optional.of(value), List.of()));
    }

    /** Returns the error and the declared columns, with a bar between them. */
    private static String convert(String columns, String json) {
        StructLike row = row(columns, 0, Bytes.utf8(json));
        assertThat(row.get(4, String.class)).isEqualTo(json);
        return IntStream.range(ERROR, row.size())
                .mapToObj(i -> String.valueOf(row.get(i, Object.class)))
                .collect(joining("|"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            long;         7;                                  7
            long;         2.0;                                2
            long;         1e3;                                1000
            long;         "7";                                7
            long;         "+007";                             7
            long;         0e999999999;                        0
            long;         -9223372036854775808;               -9223372036854775808
            long;         9223372036854775807;                9223372036854775807
            long;         null;                               null
            long;         "";                                 null
            double;       0.1;                                0.1
            double;       "-.5E1";                            -5.0
            double;       -0.0;                               -0.0
            decimal(4,2); 12.3;                               12.30
            decimal(4,2); "-99.9900";                         -99.99
            decimal(2,2); 0;                                  0.00
            decimal(2,2); 0.05;                               0.05
            boolean;      true;                               true
            boolean;      "FALSE";                            false
            string;       "a\\u00e4\\ud83d\\ude00";           aä😀
            string;       "";                                 ''
            string;       1.50;                               1.50
            string;       true;                               true
            string;       {"b": [1.0, 1e999, "}"]};           {"b": [1.0, 1e999, "}"]}
            string;       [];                                 []
            timestamp;    1500;                               1500000
            timestamp;    "-1";                               -1000
            timestamp;    "1970-01-01T00:00:01.000002Z";      1000002
            timestamp;    "1970-01-01t00:00:01.000002000z";   1000002
            timestamp;    "1970-01-01 01:00:01+01";           1000000
            timestamp;    "1970-01-01T01:30+0130";            0
            timestamp;    "1969-12-31T22:59:59.5-01:00";      -500000
            """)
    void fieldThatFitsIsConverted(String type, String field, String expected) {
        assertThat(convert("a " + type, "{\"a\": " + field + " }")).isEqualTo("null|" + expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            long;         1.5
            long;         9223372036854775808
            long;         1e999999999
            long;         1e-999999999
            long;         1e99999999999
            long;         " 7"
            long;         "٧"
            long;         true
            long;         [1]
            double;       1e999
            double;       1e-999
            double;       "NaN"
            double;       "1d"
            double;       "0x1p3"
            decimal(4,2); 1.234
            decimal(4,2); 100
            decimal(4,2); 1e999999999
            boolean;      1
            boolean;      "yes"
            string;       "\\ud83d"
            timestamp;    "2026-02-30T00:00:00Z"
            timestamp;    "2026-01-01T00:00:00+19:00"
            timestamp;    "2026-01-01 13:00 AM UTC"
            timestamp;    "2026-01-01T24:00:00Z"
            timestamp;    "0000-12-31T00:00:00Z"
            timestamp;    1.5
            timestamp;    1790000000000000
            timestamp;    9223372036854775807
            """)
    void fieldThatDoesNotFitIsNullWithANoteAndTheOthersAreFilled(String type, String field) {
        assertThat(convert("a " + type + ", b long", "{\"a\":" + field + ",\"b\":1}"))
                .isEqualTo("a: not a " + type + "|null|1");
    }

    @Test
    void timeThatIsNotOneMomentGetsANoteWithTheCause() {
        assertThat(convert("a timestamp, b timestamp(Europe/Berlin) /a", "{\"a\":\"2025-10-26 02:30\"}"))
                .isEqualTo("a: not a timestamp without a zone, so declare one as in timestamp(UTC);"
                        + " b: not a timestamp(Europe/Berlin), because the clocks changed at that time|null|null");
    }

    @Test
    @Exhaustive
    void timesEqualThoseOfJava() {
        Random random = new Random(SeededTestRunner.firstSeed(1));
        for (int i = 0; i < 2_000; i++) {
            long step = (long) Math.pow(10, random.nextInt(9));
            long micros = random.nextLong(-60_000_000_000_000_000L, 250_000_000_000_000_000L) / step * step;
            OffsetDateTime time = Instant.ofEpochSecond(micros / 1_000_000, micros % 1_000_000 * 1000)
                    .atOffset(ZoneOffset.ofTotalSeconds(random.nextInt(-72, 73) * 900));

            assertThat(convert("a timestamp", "{\"a\":\"" + time + "\"}"))
                    .as("%s", time)
                    .isEqualTo("null|" + micros);
        }
    }

    @Test
    void pointersFindNestedFieldsAndElements() {
        String columns = "a string /to, b string /to/city, c long /list/1/n, d long /x~1y~0, e long /to/city/no,"
                + " f double /list/1/n";

        assertThat(convert(columns, "\uFEFF{\"to\":{\"city\":\"Oslo\"},\"list\":[[1],{\"n\":2}],\"x/y~\":3}"))
                .isEqualTo("null|{\"city\":\"Oslo\"}|Oslo|2|3|null|2.0");
    }

    @Test
    void missingFieldGetsANoteIfAnotherHasItsNameWithCapitals() {
        assertThat(convert("id long, city string", "{\"id\":1,\"City\":\"Oslo\"}"))
                .isEqualTo("city: the field is named City|1|null");
        assertThat(convert("city string /City", "{\"City\":\"Oslo\"}")).isEqualTo("null|Oslo");
        assertThat(convert("id long", "{\"ID\":1,\"id\":2,\"Id\":3}")).isEqualTo("null|2");
        assertThat(convert("id long", "{\"id\":null,\"ID\":1}")).isEqualTo("null|null");
    }

    @Test
    void lastOfTwoEqualNamesCounts() {
        assertThat(convert("a long, c long /b/c", "{\"a\":1,\"b\":{\"c\":1},\"a\":2,\"b\":{}}"))
                .isEqualTo("null|2|null");
    }

    @Test
    void nothingIsLeftFromTheRecordBefore() {
        RowConverter converter = LakeFixture.converterOf(value(TableColumns.parse("a long, b long")));

        List<String> rows = Stream.of("{\"a\":1,\"b\":\"x\"}", "{\"a\":2,", "{}", "5")
                .map(json -> new StoredRecord(0, 0, Optional.empty(), Optional.of(Bytes.utf8(json)), List.of()))
                .map(record -> converter.rowOf(0, record))
                .map(row -> row.get(ERROR, String.class) + "|" + row.get(ERROR + 1, Long.class))
                .toList();

        assertThat(rows).containsExactly("b: not a long|1", "kafka_value: not JSON|null", "null|null", "null|null");
        assertThat(converter.rowsWithError()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "text", "{\"a\":1", "{\"a\":1} {}", "{\"a\":1}x", "[1,", "\0\0\0\0\1{\"a\":1}"})
    void valueThatIsNoJsonGetsNoColumns(String text) {
        assertThat(convert("a long, b long /0", text)).isEqualTo("kafka_value: not JSON|null|null");
        assertThat(convert("", text)).isEqualTo("null");
    }

    @Test
    @Exhaustive
    void deepNestingAndLongNumbersGiveNotes() {
        assertThat(convert("a long", "[".repeat(5_000) + "]".repeat(5_000)))
                .isEqualTo("kafka_value: nested deeper than 1000 levels|null");
        assertThat(convert(
                        "a long, b double, c long", "{\"a\":%1$s,\"b\":%1$s,\"c\":1}".formatted("9".repeat(500_000))))
                .isEqualTo("a: not a long; b: not a double|null|null|1");
    }

    @Test
    void textWithTheReplacementCharacterStaysText() {
        assertThat(convert("", "a\uFFFD")).isEqualTo("null");
    }

    @Test
    void numberOfSecondsIsNoTimestampIn1970() {
        assertThat(convert("a timestamp, b long /a", "{\"a\":1790000000}"))
                .isEqualTo("a: not a timestamp in milliseconds, so declare a long for seconds|null|1790000000");
    }

    @Test
    void timestampBeyondMicrosecondsIsNullWithANote() {
        StructLike row = row("", Long.MAX_VALUE, Bytes.EMPTY);

        assertThat(row.get(2, Long.class)).isNull();
        assertThat(row.get(ERROR, String.class)).isEqualTo("kafka_timestamp: 9223372036854775807 is out of range");
    }

    @Test
    @Exhaustive
    void noDamagedValueThrows() {
        Random random = new Random(SeededTestRunner.firstSeed(1));
        byte[] json =
                "{\"a\":-1.5e10,\"b\":{\"c\":[true,\"2026-01-01T00:00:00+01:00\",null,\"\\u00e4\"]}}".getBytes(UTF_8);
        RowConverter converter = LakeFixture.converterOf(value(TableColumns.parse(
                "a long, d double /a, e decimal(20,1) /a, b string, f boolean /b/c/0, t timestamp /b/c/1")));

        for (int i = 0; i < 20_000; i++) {
            byte[] damaged = json.clone();
            for (int changes = random.nextInt(1, 4); changes > 0; changes--) {
                damaged[random.nextInt(json.length)] =
                        random.nextInt(8) == 0 ? (byte) random.nextInt() : json[random.nextInt(json.length)];
            }
            StructLike row = converter.rowOf(
                    0, new StoredRecord(i, 0, Optional.empty(), Optional.of(Bytes.wrap(damaged)), List.of()));

            String text = row.get(4, String.class);
            assertThat(text == null ? Bytes.copyOf(row.get(5, ByteBuffer.class)) : Bytes.utf8(text))
                    .isEqualTo(Bytes.wrap(damaged));
        }
    }
}
