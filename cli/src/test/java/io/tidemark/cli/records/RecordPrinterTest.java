package io.tidemark.cli.records;

import static io.tidemark.client.page.Payload.NONE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.MissingNode;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.cli.client.Output;
import io.tidemark.client.page.Payload;
import io.tidemark.client.page.ReadRecord;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.zone.ZoneOffsetTransition;
import java.util.AbstractList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordPrinterTest {
    /** Monrovia's offset had seconds until 1972, and Lord Howe's clocks change by half an hour. */
    @ParameterizedTest
    @ValueSource(strings = {"UTC", "America/St_Johns", "Europe/Berlin", "Africa/Monrovia", "Australia/Lord_Howe"})
    void timesAroundChangesOfTheClockAndAtTheLimitsEqualThoseOfAFormatter(String name) {
        ZoneId zone = ZoneId.of(name);
        DateTimeFormatter expected = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSxxx", Locale.ROOT)
                .withZone(zone);
        LongStream changes = zone.getRules().getTransitions().stream()
                .mapToLong(ZoneOffsetTransition::toEpochSecond)
                .filter(seconds -> seconds > 7_200);
        Random random = new Random(1);
        List<Long> times = LongStream.concat(
                        changes.map(seconds -> 1_000 * (seconds - 120)), LongStream.of(0, Long.MAX_VALUE - 240_000))
                .flatMap(fromMs -> random.longs(50, fromMs, fromMs + 240_000).sorted())
                .boxed()
                .toList();
        ByteArrayOutputStream csv = new ByteArrayOutputStream();

        new RecordPrinter(new Output(csv), RecordPrinter.Format.CSV, List.of(), LogFormats.DEFAULT, zone, false)
                .print(times.stream()
                        .map(ms -> new ReadRecord(0, 0, ms, "CreateTime", NONE, NONE, NONE, MissingNode.getInstance()))
                        .toList());

        assertThat(csv.toString(UTF_8).lines().skip(1).toList())
                .isEqualTo(times.stream()
                        .map(ms -> expected.format(Instant.ofEpochMilli(ms)) + ",0,0,,")
                        .toList());
    }

    @Test
    void numberWithAnyDecimalMarkIsNoFormula() {
        assertThat(List.of("-9,35", "-1.200,50", "+1,200.50", "-.5", "-5.", "-1e3"))
                .allMatch(number -> CsvCell.withoutFormula(number).equals(number));
        assertThat(List.of("-", "-,", "-1,A1", "-1,2+3", "=1,2"))
                .allMatch(text -> CsvCell.withoutFormula(text).equals("'" + text));
    }

    @Test
    void jsonLinesOfALongTailAreNotHeldAllAtOnce() {
        Payload value = Payload.of("x".repeat(1 << 20));
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        AtomicInteger printedBeforeLast = new AtomicInteger();
        List<ReadRecord> records = new AbstractList<>() {
            @Override
            public ReadRecord get(int offset) {
                printedBeforeLast.set(json.size());
                return new ReadRecord(0, offset, 0, "CreateTime", NONE, value, NONE, MissingNode.getInstance());
            }

            @Override
            public int size() {
                return 20;
            }
        };

        new RecordPrinter(
                        new Output(json),
                        RecordPrinter.Format.JSONL,
                        List.of(),
                        LogFormats.DEFAULT,
                        ZoneOffset.UTC,
                        false)
                .print(records);

        assertThat(printedBeforeLast).hasValueGreaterThan(18 << 20);
        assertThat(json.toString(UTF_8)).hasLineCount(20);
    }
}
