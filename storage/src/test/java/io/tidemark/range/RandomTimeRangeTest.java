package io.tidemark.range;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.log.IsolationLevel;
import io.tidemark.range.RandomLog.Row;
import io.tidemark.range.RandomLog.Timestamps;
import io.tidemark.range.RangeQuery.Order;
import io.tidemark.record.StoredRecord;
import io.tidemark.store.SeededTestRunner;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares reads and histograms with a plain scan of random logs. */
@Exhaustive
class RandomTimeRangeTest {
    private static final Comparator<Row> BY_PARTITION = Comparator.comparingInt(Row::partition);
    private static final List<Timestamps> TIMESTAMPS = List.of(Timestamps.values());
    private static final List<Order> ORDERS = List.of(Order.TIME, Order.PARTITION, Order.NEWEST, Order.NEWEST);
    private static final RequestDeadline PASSED = new RequestDeadline(Instant.MIN);

    @Test
    void pagesOfAnySizeEqualAScan() throws InterruptedException {
        SeededTestRunner.forEach(12, 150, seed -> {
            Timestamps timestamps = TIMESTAMPS.get((int) (seed % 4));
            RandomLog log = logOf(seed, timestamps);
            Random random = new Random(seed);
            for (int i = 0; i < 6; i++) {
                RangeQuery query = query(log, random);
                List<Row> rows = read(log, query, random, () -> {});

                assertThat(byPartition(rows, query)).isEqualTo(scan(log, query));
                if (query.order() == Order.NEWEST) {
                    assertThat(rows).isEqualTo(newestFirst(scan(log, query)));
                } else if (query.order() == Order.PARTITION) {
                    assertThat(rows).isSortedAccordingTo(BY_PARTITION);
                } else if (timestamps == Timestamps.SORTED) {
                    assertThat(rows)
                            .isSortedAccordingTo(Comparator.<Row>comparingLong(
                                            row -> row.record().timestampMs())
                                    .thenComparing(BY_PARTITION));
                }
            }
        });
    }

    @Test
    void recordsThatLiveThroughChangesBetweenPagesComeOnce() throws InterruptedException {
        SeededTestRunner.forEach(8, 100, seed -> {
            RandomLog log = logOf(seed, TIMESTAMPS.get((int) (seed % 4)));
            Random random = new Random(seed);
            RangeQuery query = query(log, random);
            List<Row> before = scan(log, query);
            int[] changes = {6};

            List<Row> rows = read(log, query, random, () -> log.change(changes[0]-- > 0 ? 40 : 0));

            Set<Row> returned = Set.copyOf(rows);
            Set<Row> after = Set.copyOf(scan(log, query));
            assertThat(byPartition(rows, query))
                    .isEqualTo(before.stream()
                            .filter(row -> after.contains(row) || returned.contains(row))
                            .toList());
        });
    }

    @Test
    void histogramEqualsAScanOrEnclosesIt() throws InterruptedException {
        SeededTestRunner.forEach(12, 150, RandomTimeRangeTest::compareHistograms);
    }

    @Test
    void newestRecordOfAKeyBeforeATimeIsThatOfAScan() throws InterruptedException {
        SeededTestRunner.forEach(4, 100, seed -> {
            RandomLog log = logOf(seed, TIMESTAMPS.get((int) (seed % 4)));
            Random random = new Random(seed);
            List<Row> all = log.scan(IsolationLevel.READ_COMMITTED);
            for (int i = 0; i < 30; i++) {
                Optional<Bytes> key = Optional.of(Bytes.utf8("key-" + random.nextInt(200)));
                Predicate<StoredRecord> hasKey = record -> record.key().equals(key);
                TimeRange before =
                        new TimeRange(Optional.empty(), Optional.of(random.nextLong(RandomLog.TIME_SPAN_MS)));
                RangeQuery query = new RangeQuery(
                        log.select(before, IsolationLevel.READ_COMMITTED),
                        Optional.of(new CountedFilter("key", hasKey, Integer.MAX_VALUE)),
                        Order.NEWEST,
                        false);

                RangePage page = value(log.tidemark.readRange(query, Optional.empty(), RangeTestTopic.limits(1)));

                List<Row> history = all.stream()
                        .filter(row -> isIn(before, row) && hasKey.test(row.record()))
                        .toList();
                assertThat(page.records().stream().map(Row::of).toList())
                        .isEqualTo(newestFirst(history).stream().limit(1).toList());
            }
        });
    }

    @Test
    void pagesOfAHistogramEncloseAScanAndEndExactWhileTheLogIsMerged() throws InterruptedException {
        SeededTestRunner.forEach(8, 150, seed -> {
            RandomLog log = logOf(seed, TIMESTAMPS.get((int) (seed % 4)));
            Random random = new Random(seed);
            for (int i = 0; i < 4; i++) {
                RangeQuery query = query(log, random);
                int buckets = 1 + random.nextInt(30);
                List<Row> rows = scan(log, query);
                Optional<String> token = Optional.empty();
                Histogram page;
                do {
                    int[] checks = {random.nextInt(random.nextBoolean() ? 3 : 200)};
                    RequestDeadline soon = RequestDeadline.whileWanted(() -> checks[0]-- > 0);
                    page = value(log.tidemark.histogram(withFilter(query, random), buckets, token, soon));
                    assertEncloses(page, rows, buckets);
                    assertThat(page.nextToken().isEmpty() || !page.nextToken().equals(token))
                            .as("the page advances")
                            .isTrue();
                    if (token.isEmpty()) {
                        log.mergeWithoutChangingRecords();
                    }
                    token = page.nextToken();
                } while (token.isPresent());

                assertThat(page.isExact()).isTrue();
            }
        });
    }

    @Test
    void pagesOfReadsAndHistogramsCountEachUncomparedRecordOnce() throws InterruptedException {
        SeededTestRunner.forEach(4, 60, seed -> {
            RandomLog log = logOf(seed, TIMESTAMPS.get((int) (seed % 4)));
            Random random = new Random(seed);
            RangeSelection selection =
                    log.select(TimeRange.between(0, RandomLog.TIME_SPAN_MS), IsolationLevel.READ_COMMITTED);
            long count = log.scan(selection.isolation()).stream()
                    .filter(row -> isIn(selection.times(), row)
                            && row.record().offset() % 2 == 1
                            && !row.record().key().orElseThrow().utf8().contains("y-1"))
                    .count();
            Uncompared expected =
                    count == 0 ? Uncompared.NONE : new Uncompared(count, Optional.of(CountedFilter.EXAMPLE));
            for (Order order : Order.values()) {
                RangeQuery query =
                        new RangeQuery(selection, Optional.of(StoredTextFilter.of(Bytes.utf8("y-1"))), order, false);
                Uncompared sum = Uncompared.NONE;
                Optional<String> token = Optional.empty();
                do {
                    RangePage page = value(log.tidemark.readRange(
                            withFilter(query, random), token, RangeTestTopic.limits(1 + random.nextInt(9))));
                    sum = sum.plus(page.uncompared());
                    token = page.nextToken();
                } while (token.isPresent());
                Histogram last;
                do {
                    last = value(log.tidemark.histogram(withFilter(query, random), 3, token, RequestDeadline.NONE));
                    token = last.nextToken();
                } while (token.isPresent());

                assertThat(List.of(sum, last.uncompared())).containsOnly(expected);
            }
        });
    }

    /** Returns the rows as a scan has them, if each partition has come in the direction of the query. */
    private static List<Row> byPartition(List<Row> rows, RangeQuery query) {
        List<Row> sorted = new ArrayList<>(rows);
        if (query.order() == Order.NEWEST) {
            Collections.reverse(sorted);
        }
        sorted.sort(BY_PARTITION);
        return sorted;
    }

    /** Takes rows from the ends of the partitions of a scan, always the one with the latest timestamp. */
    private static List<Row> newestFirst(List<Row> scan) {
        Collection<ArrayDeque<Row>> partitions = scan.stream()
                .collect(Collectors.groupingBy(Row::partition, Collectors.toCollection(ArrayDeque::new)))
                .values();
        Comparator<Row> byTime = Comparator.comparingLong(row -> row.record().timestampMs());
        List<Row> rows = new ArrayList<>();
        while (rows.size() < scan.size()) {
            rows.add(partitions.stream()
                    .filter(left -> !left.isEmpty())
                    .max(Comparator.comparing(ArrayDeque::getLast, byTime.thenComparing(BY_PARTITION.reversed())))
                    .orElseThrow()
                    .removeLast());
        }
        return rows;
    }

    /** This log has layout 2. Its oldest records share a block with a marker, and over 128 small batches follow. */
    @Test
    void histogramBeginsWithTheOldestRecordEvenIfItsBlockLooksNew() {
        compareHistograms(208_361_672);
    }

    private static void compareHistograms(long seed) {
        RandomLog log = logOf(seed, TIMESTAMPS.get((int) (seed % 4)));
        Random random = new Random(seed);
        for (int i = 0; i < 6; i++) {
            RangeSelection selection = query(log, random).selection();
            List<Row> rows = log.scan(selection.isolation());
            int buckets = 1 + random.nextInt(30);
            int[] checks = {random.nextInt(200)};

            Histogram whole = value(log.tidemark.histogram(selection, buckets, RequestDeadline.NONE));
            Histogram hurried = value(
                    log.tidemark.histogram(selection, buckets, RequestDeadline.whileWanted(() -> checks[0]-- > 0)));

            assertThat(whole.isExact()).isTrue();
            assertEncloses(whole, rows, buckets);
            assertEncloses(hurried, rows, buckets);
            selection
                    .times()
                    .fromMs()
                    .ifPresent(
                            from -> assertThat(whole.buckets().get(0).fromMs()).isEqualTo(from));
            selection
                    .times()
                    .toMs()
                    .ifPresent(to ->
                            assertThat(whole.buckets().get(buckets - 1).toMs()).isEqualTo(to));
            assertThat(whole.buckets().stream()
                            .mapToLong(Histogram.Bucket::atLeast)
                            .sum())
                    .as("records in %s", selection)
                    .isEqualTo(count(
                            rows,
                            TimeRange.between(
                                    selection
                                            .times()
                                            .fromMs()
                                            .orElse(
                                                    log.canHideOldestRecord()
                                                            ? whole.buckets()
                                                                    .get(0)
                                                                    .fromMs()
                                                            : 0L),
                                    selection.times().toMs().orElse(Long.MAX_VALUE))));
        }
    }

    private static void assertEncloses(Histogram histogram, List<Row> rows, int buckets) {
        Histogram.Bucket first = histogram.buckets().get(0);
        long from = first.fromMs();
        assertThat(histogram.buckets()).hasSize(buckets);
        for (Histogram.Bucket bucket : histogram.buckets()) {
            assertThat(bucket.fromMs()).isEqualTo(from);
            assertThat(bucket.toMs() - from - (first.toMs() - first.fromMs())).isBetween(0L, 1L);
            assertThat(count(rows, TimeRange.between(from, bucket.toMs())))
                    .isBetween(bucket.atLeast(), bucket.atMost());
            from = bucket.toMs();
        }
    }

    private static long count(List<Row> rows, TimeRange times) {
        return rows.stream().filter(row -> isIn(times, row)).count();
    }

    private static boolean isIn(TimeRange times, Row row) {
        long timestampMs = row.record().timestampMs();
        return timestampMs >= times.fromMs().orElse(Long.MIN_VALUE)
                && timestampMs < times.toMs().orElse(Long.MAX_VALUE);
    }

    private static RandomLog logOf(long seed, Timestamps timestamps) {
        RandomLog log = new RandomLog(seed, timestamps);
        log.change(250);
        return log;
    }

    private static RangeQuery query(RandomLog log, Random random) {
        long from = random.nextInt(RandomLog.TIME_SPAN_MS / 2);
        Optional<Long> start = random.nextInt(4) > 0 ? Optional.of(from) : Optional.empty();
        long to = from + random.nextInt(RandomLog.TIME_SPAN_MS / 2);
        Optional<Long> end = random.nextInt(4) > 0 ? Optional.of(to) : Optional.empty();
        IsolationLevel level = random.nextBoolean() ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
        Bytes text = Bytes.utf8(random.nextBoolean() ? "y-1" : "ue-2");
        return new RangeQuery(
                log.select(new TimeRange(start, end), level),
                random.nextInt(3) == 0 ? Optional.of(StoredTextFilter.of(text)) : Optional.empty(),
                ORDERS.get(random.nextInt(ORDERS.size())),
                false);
    }

    private static List<Row> scan(RandomLog log, RangeQuery query) {
        String text = query.filter().map(RecordFilter::id).orElse("");
        return log.scan(query.selection().isolation()).stream()
                .filter(row -> isIn(query.selection().times(), row))
                .filter(row -> Stream.of(row.record().key(), row.record().value())
                        .anyMatch(data -> data.orElseThrow().utf8().contains(text)))
                .toList();
    }

    /** Lets a filter do the search for keys. It is spent after a few records, or at once. */
    private static RangeQuery withFilter(RangeQuery query, Random random) {
        if (!query.filter().map(RecordFilter::id).equals(Optional.of("y-1"))) {
            return query;
        }
        RecordFilter filter = new CountedFilter(
                "keys", record -> record.key().orElseThrow().utf8().contains("y-1"), random.nextInt(40));
        return new RangeQuery(query.selection(), Optional.of(filter), query.order(), false);
    }

    /** Reads all pages. Some have no time at all, and must advance all the same. */
    private static List<Row> read(RandomLog log, RangeQuery query, Random random, Runnable betweenPages) {
        List<Row> rows = new ArrayList<>();
        Optional<String> token = Optional.empty();
        do {
            int limit = 1 + random.nextInt(random.nextBoolean() ? 5 : 200);
            PageLimits limits = new PageLimits(
                    limit, 110_000, RangeTestTopic::sizeOf, random.nextInt(3) == 0 ? PASSED : RequestDeadline.NONE);
            RangePage page = value(log.tidemark.readRange(withFilter(query, random), token, limits));
            assertThat(page.records()).hasSizeLessThanOrEqualTo(limit);
            assertThat(page.records().stream()
                            .mapToLong(found -> RangeTestTopic.sizeOf(found.record()))
                            .sum())
                    .isLessThanOrEqualTo(110_000);
            assertThat(page.nextToken().isEmpty() || !page.nextToken().equals(token))
                    .as("the page advances")
                    .isTrue();
            page.records().forEach(found -> rows.add(Row.of(found)));
            token = page.nextToken();
            betweenPages.run();
        } while (token.isPresent());
        return rows;
    }
}
