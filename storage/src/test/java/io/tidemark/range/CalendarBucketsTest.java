package io.tidemark.range;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.CountedCpu;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CalendarBucketsTest {
    private static final long DAY_MS = 86_400_000;

    private final RangeTestTopic log = new RangeTestTopic(1);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        YEARS   | Europe/Berlin       | 2020-06-01T00:00Z | 2020-12-31T23:00Z | 2020-01-01T00:00+01:00 | 8784H 8760H
        YEARS   | Asia/Tokyo          | 1970-06-01T00:00Z | 1971-06-01T00:00Z | 1970-01-01T00:00Z      | 8751H 8760H
        MONTHS  | Europe/Berlin       | 2024-02-10T00:00Z | 2024-03-31T21:59Z | 2024-02-01T00:00+01:00 | 696H 743H
        WEEKS   | UTC                 | 2023-01-01T00:00Z | 2023-01-02T00:00Z | 2022-12-26T00:00Z      | 168H 168H
        DAYS    | America/Sao_Paulo   | 2018-11-04T12:00Z | 2018-11-05T12:00Z | 2018-11-04T01:00-02:00 | 23H 24H
        DAYS    | America/Havana      | 2022-11-06T05:30Z | 2022-11-07T12:00Z | 2022-11-06T00:00-04:00 | 25H 24H
        DAYS    | America/St_Johns    | 2006-10-28T12:00Z | 2006-10-29T03:00Z | 2006-10-28T00:00-02:30 | 24H 25H
        DAYS    | Pacific/Apia        | 2011-12-30T09:00Z | 2011-12-30T10:00Z | 2011-12-29T00:00-10:00 | 24H 24H
        HOURS   | Europe/Berlin       | 2022-10-30T00:30Z | 2022-10-30T01:30Z | 2022-10-30T02:00+02:00 | 1H 1H
        HOURS   | Australia/Lord_Howe | 2022-04-02T15:00Z | 2022-04-02T15:30Z | 2022-04-03T01:30+10:30 | 30M 1H
        HOURS   | Pacific/Chatham     | 2022-04-02T13:30Z | 2022-04-02T14:00Z | 2022-04-03T03:00+13:45 | 45M 15M
        MINUTES | Europe/Berlin       | 2022-03-27T00:59Z | 2022-03-27T01:00Z | 2022-03-27T01:59+01:00 | 1M 1M
        """)
    void twoRecordsGetTheBucketsOfTheirCalendar(
            ChronoUnit unit, ZoneId zone, String first, String second, String start, String widths) {
        log.append(0, 1, millis(first), millis(second));

        List<Histogram.Bucket> buckets = value(
                        count(new TimeRange(Optional.empty(), Optional.empty()), unit, zone.getId(), Optional.empty()))
                .buckets();

        assertThat(buckets.get(0).fromMs()).isEqualTo(millis(start));
        assertThat(buckets).map(Histogram.Bucket::atLeast).containsExactly(1L, 1L);
        assertThat(buckets)
                .map(bucket -> Duration.ofMillis(bucket.toMs() - bucket.fromMs())
                        .toString()
                        .substring(2))
                .containsExactly(widths.split(" ", -1));
    }

    @Test
    void countGoesOnOverPagesOnlyInItsOwnZone() {
        log.append(0, 1, LongStream.range(0, 90).map(day -> day * DAY_MS).toArray());
        TimeRange times = TimeRange.between(DAY_MS, 80 * DAY_MS);
        Histogram page = new Histogram(List.of(), Optional.empty(), Uncompared.NONE);
        int pages = 0;
        do {
            Optional<String> token = page.nextToken();
            page = value(CountedCpu.secondPerLook(1).call(() -> count(times, ChronoUnit.MONTHS, "UTC", token)));
            if (pages++ > 0) {
                assertThat(count(times, ChronoUnit.MONTHS, "Asia/Tokyo", token))
                        .asString()
                        .contains("another query");
            }
        } while (page.nextToken().isPresent());

        assertThat(pages).isGreaterThan(3);
        assertThat(page.buckets()).map(Histogram.Bucket::atLeast).containsExactly(30L, 28L, 21L);
    }

    @ParameterizedTest
    @CsvSource({
        "MINUTES, 0, 60000000, 1000",
        "DAYS, 5, 5, 1",
        "YEARS, 9223372036854775806, 9223372036854775807, 1",
        "HOURS, 9223372036854775806, 9223372036854775807, 1"
    })
    void rangeAtALimitIsCounted(ChronoUnit unit, long fromMs, long toMs, int buckets) {
        assertThat(value(count(TimeRange.between(fromMs, toMs), unit, "Europe/Berlin", Optional.empty()))
                        .buckets())
                .hasSize(buckets);
    }

    @ParameterizedTest
    @CsvSource({"MINUTES, 60000001, larger unit", "MINUTES, 9223372036854775807, larger unit"})
    void tooManyBucketsAreRefused(ChronoUnit unit, long toMs, String advice) {
        assertThat(count(TimeRange.between(0, toMs), unit, "UTC", Optional.empty()))
                .asString()
                .contains(advice);
    }

    private ResultOrError<Histogram> count(TimeRange times, ChronoUnit unit, String zone, Optional<String> token) {
        RangeQuery query =
                new RangeQuery(log.select(times), Optional.empty(), RangeQuery.Order.PARTITION, /* follows= */ false);
        TimeBuckets buckets = unit.isDateBased()
                ? new CalendarBuckets(unit, ZoneId.of(zone))
                : new ClockBuckets(unit.getDuration().toMillis(), ZoneId.of(zone));
        return log.reader.ranges().histogram(query, buckets, token, RequestDeadline.NONE, _ -> {});
    }

    private static long millis(String time) {
        return OffsetDateTime.parse(time).toInstant().toEpochMilli();
    }
}
