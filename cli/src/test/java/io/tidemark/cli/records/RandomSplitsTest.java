package io.tidemark.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.records.ShuffledSplits.Outcome;
import io.tidemark.client.page.Page;
import io.tidemark.client.split.SplitRead.Kind;
import io.tidemark.layout.PartitionHead;
import io.tidemark.log.IsolationLevel;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.LogIterator;
import io.tidemark.range.RandomLog;
import io.tidemark.range.RandomLog.Timestamps;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicPartition;
import io.tidemark.wire.HistogramBucket;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares reads and histograms in splits of random sizes with a scan of random logs, and with the chain of pages. */
@Exhaustive
class RandomSplitsTest {
    private static final List<Kind> ORDERS = List.of(Kind.TIME, Kind.PARTITION, Kind.NEWEST);

    private record Row(int partition, long offset, long timestampMs) {}

    /** A random log with a random query. */
    private static final class Trial {
        final RandomLog log;
        final Random random;
        final ShuffledSplits api;
        final Timestamps timestamps;
        Kind order = Kind.TIME;
        IsolationLevel isolation = IsolationLevel.READ_COMMITTED;
        long fromMs;
        long toMs;
        String text = "";

        Trial(long seed) {
            timestamps = List.of(Timestamps.values()).get((int) (seed % 4));
            log = new RandomLog(seed, timestamps);
            log.change(250);
            random = new Random(seed * 31);
            api = new ShuffledSplits(log.process(), log.clock(), random);
        }

        /** Chooses another query, and returns its parameters. */
        String choose(Kind kind) {
            order = kind;
            isolation = random.nextInt(3) > 0 ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
            fromMs = random.nextInt(3) == 0 ? random.nextInt(RandomLog.TIME_SPAN_MS / 4) : -1;
            toMs = random.nextInt(3) == 0
                    ? RandomLog.TIME_SPAN_MS / 4 + random.nextInt(RandomLog.TIME_SPAN_MS / 2)
                    : kind == Kind.HISTOGRAM && random.nextBoolean() ? 200_000 : Long.MAX_VALUE;
            text = kind == Kind.HISTOGRAM || random.nextInt(3) == 0 ? "ue-" + (1 + random.nextInt(3)) : "";
            return (kind == Kind.HISTOGRAM ? "histogram?" : "records?order=" + lower(kind) + "&")
                    + "isolation_level=" + lower(isolation)
                    + (fromMs < 0 ? "" : "&from=" + Instant.ofEpochMilli(fromMs))
                    + (toMs == Long.MAX_VALUE ? "" : "&to=" + Instant.ofEpochMilli(toMs))
                    + (text.isEmpty() ? "" : "&search=" + text);
        }

        Page firstPage(String target) {
            return api.send(target + "&limit=" + (1 + random.nextInt(3)));
        }

        boolean mayMixOtherwise() {
            return order == Kind.TIME && !text.isEmpty() && timestamps != Timestamps.SORTED;
        }

        /** Returns the records of the query in the order that the manual gives. */
        List<Row> scan() {
            return inOrder(log.scan(isolation).stream()
                    .filter(row -> row.record().value().orElseThrow().utf8().contains(text))
                    .map(row -> new Row(
                            row.partition(), row.record().offset(), row.record().timestampMs()))
                    .filter(row -> row.timestampMs() >= fromMs && row.timestampMs() < toMs));
        }

        /** Mixes the partitions as the manual says. The offsets of each partition must rise. */
        List<Row> inOrder(Stream<Row> all) {
            Collection<ArrayDeque<Row>> partitions = all.collect(
                            Collectors.groupingBy(Row::partition, Collectors.toCollection(ArrayDeque::new)))
                    .values();
            boolean isBackward = order == Kind.NEWEST;
            Comparator<Row> first = Comparator.<Row>comparingLong(
                            row -> isBackward ? -row.timestampMs() : order == Kind.TIME ? row.timestampMs() : 0)
                    .thenComparingInt(Row::partition);
            List<Row> rows = new ArrayList<>();
            while (partitions.stream().anyMatch(left -> !left.isEmpty())) {
                ArrayDeque<Row> next = partitions.stream()
                        .filter(left -> !left.isEmpty())
                        .min(Comparator.comparing(left -> isBackward ? left.getLast() : left.getFirst(), first))
                        .orElseThrow();
                rows.add(isBackward ? next.removeLast() : next.removeFirst());
            }
            return rows;
        }

        void assertSame(List<Row> actual, List<Row> expected, String target) {
            assertEqual(
                    mayMixOtherwise() ? byPartition(actual) : actual,
                    mayMixOtherwise() ? byPartition(expected) : expected,
                    target);
        }
    }

    @Test
    void splitsAndTheChainEqualAScan() throws InterruptedException {
        AtomicInteger splits = new AtomicInteger();
        SeededTestRunner.forEach(8, 150, seed -> {
            Trial trial = new Trial(seed);
            for (Kind order : ORDERS) {
                String target = trial.choose(order)
                        + (order != Kind.NEWEST && trial.random.nextBoolean() ? "&follow=true" : "");
                Page first = trial.firstPage(target);
                long limit = trial.random.nextInt(3) > 0 || trial.mayMixOtherwise()
                        ? Long.MAX_VALUE
                        : 3 + trial.random.nextInt(200);

                Outcome merged = trial.api.inSplits(target, order, first, limit);

                List<Row> expected = trial.scan().stream().limit(limit).toList();
                assertThat(merged.error).isEmpty();
                assertThat(merged.lost).isEmpty();
                trial.assertSame(rows(merged), expected, target);
                trial.assertSame(rows(trial.api.chain(target, first, limit)), expected, "chain of " + target);
                if (target.contains("follow") && limit == Long.MAX_VALUE) {
                    assertThat(trial.api
                                    .send(target + "&page_token=" + merged.token)
                                    .records())
                            .isEmpty();
                }
            }
            splits.addAndGet(trial.api.splits);
        });
        assertThat(splits).hasValueGreaterThan(100);
    }

    @Test
    void recordsThatLiveThroughMaintenanceBetweenTheRequestsComeOnce() throws InterruptedException {
        SeededTestRunner.forEach(6, 150, seed -> {
            Trial trial = new Trial(seed);
            Kind order = ORDERS.get((int) (seed % 3));
            String target = trial.choose(order);
            List<Row> before = trial.scan();
            int[] changes = {8};
            trial.api.betweenRequests =
                    () -> trial.log.change(trial.random.nextInt(3) == 0 && changes[0]-- > 0 ? 40 : 0);

            Outcome merged = trial.api.inSplits(target, order, trial.firstPage(target), Long.MAX_VALUE);

            Set<Row> returned = Set.copyOf(rows(merged));
            Set<Row> after = Set.copyOf(trial.scan());
            assertThat(merged.error).isEmpty();
            assertThat(byPartition(rows(merged)))
                    .isEqualTo(byPartition(before.stream()
                            .filter(row -> after.contains(row) || returned.contains(row))
                            .toList()));
            if (!trial.log.isCompacted()) {
                assertThat(before.stream().filter(row -> !returned.contains(row) && !isLost(row, merged)))
                        .isEmpty();
            }
            assertThat(returned.stream().filter(row -> isLost(row, merged))).isEmpty();
        });
    }

    @Test
    void trimDuringTheReadIsOneLossAsInTheChain() throws InterruptedException {
        AtomicInteger losses = new AtomicInteger();
        SeededTestRunner.forEach(6, 150, seed -> {
            Trial trial = new Trial(seed);
            Kind order = ORDERS.get((int) (seed % 3));
            trial.choose(order);
            String target = "records?order=" + lower(order);
            Page first = trial.firstPage(target);
            long high = trial.log.head(trial.log.topic.partition(0)).offsets().high();
            Runnable trim = () -> trial.log.deleteBefore(new TopicPartition(trial.log.topic.name(), 0), high * 2 / 3);
            // The trim comes after the first plan, or before it.
            int[] requests = {trial.random.nextInt(2)};
            trial.api.betweenRequests = () -> {
                if (requests[0]-- == 0) {
                    trim.run();
                }
            };

            Outcome merged = trial.api.inSplits(target, order, first, Long.MAX_VALUE);

            Outcome chain = trial.api.chain(target, first, Long.MAX_VALUE);
            assertThat(merged.lost).isEqualTo(chain.lost);
            List<Row> expected = new ArrayList<>(rows(chain));
            if (order == Kind.TIME && trial.timestamps != Timestamps.SORTED) {
                // A token keeps the time of a deleted record, so the chain's mix changes with the size of its pages.
                expected.subList(first.records().size(), expected.size()).clear();
                expected.addAll(
                        trial.inOrder(rows(chain).stream().skip(first.records().size())));
            }
            assertEqual(rows(merged), expected, target);
            losses.addAndGet(merged.lost.size());
        });
        assertThat(losses).hasPositiveValue();
    }

    @Test
    void damagedBatchGivesTheRecordsAndTheErrorOfTheChain() throws InterruptedException {
        AtomicInteger errors = new AtomicInteger();
        SeededTestRunner.forEach(6, 150, seed -> {
            Trial trial = new Trial(seed);
            List<String> targets = ORDERS.stream()
                    .map(order -> "records?order=" + lower(order)
                            + (trial.timestamps == Timestamps.SORTED && trial.random.nextBoolean() ? "&search=1" : ""))
                    .toList();
            ShuffledSplits before = new ShuffledSplits(trial.log.process(), trial.log.clock(), new Random(seed));
            List<List<Row>> sound = targets.stream()
                    .map(target -> rows(before.chain(target, before.send(target), Long.MAX_VALUE)))
                    .toList();
            damageABatch(trial);
            List<Page> firsts = targets.stream()
                    .map(target -> trial.api.firstDespiteDamage(target))
                    .toList();
            for (int i = 0; i < 2 * ORDERS.size(); i++) {
                long limit = i < ORDERS.size() ? Long.MAX_VALUE : 4 + trial.random.nextInt(400);
                String target = targets.get(i % 3);

                Outcome merged = trial.api.inSplits(target, ORDERS.get(i % 3), firsts.get(i % 3), limit);

                Outcome chain = trial.api.chain(target, firsts.get(i % 3), limit);
                if (merged.records.size() == limit) {
                    assertEqual(rows(merged), sound.get(i % 3).subList(0, (int) limit), target + ", before the damage");
                    // A plan can prove that the damaged batch is too old, where a chain must read that batch.
                    if (target.contains("newest") && !chain.error.isEmpty()) {
                        continue;
                    }
                }
                assertThat(merged.error).as(target).isEqualTo(chain.error);
                assertEqual(rows(merged), rows(chain), target + ", " + chain.error);
                errors.addAndGet(merged.error.isEmpty() ? 0 : 1);
            }
        });
        assertThat(errors).hasValueGreaterThan(6);
    }

    @Test
    void restoreDuringTheReadIsRefusedAsInTheChain() {
        Trial trial = new Trial(1);
        ItemKey head = PartitionHead.key(trial.log.topic.partition(0));
        Item backup = trial.log.items().get(head).orElseThrow();
        trial.log.change(40);
        List<Page> firsts = ORDERS.stream()
                .map(order -> trial.firstPage("records?order=" + lower(order)))
                .toList();

        trial.log.items().put(head, backup, List.of());

        for (int i = 0; i < ORDERS.size(); i++) {
            String target = "records?order=" + lower(ORDERS.get(i));
            assertThat(trial.api.inSplits(target, ORDERS.get(i), firsts.get(i), Long.MAX_VALUE).error)
                    .contains("restored from a backup")
                    .isEqualTo(trial.api.chain(target, firsts.get(i), Long.MAX_VALUE).error);
        }
    }

    @Test
    void splitsCountEachUncomparedRecordOnce() throws InterruptedException {
        SeededTestRunner.forEach(3, 40, seed -> {
            Trial trial = new Trial(seed);
            Kind order = ORDERS.get((int) (seed % 3));
            // No key is a number. One matches, so that the first page ends.
            String filters = "[{\"key\":[{\"compare\":[\">\",1]}]},{\"value\":[{\"suffix\":\"7\"}]}]";
            String target = "records?order=" + lower(order) + "&filters=" + ApiCall.encode(filters);
            Page first = trial.firstPage(target);

            Outcome merged = trial.api.inSplits(target, order, first, Long.MAX_VALUE);

            assertThat(merged.uncompared)
                    .isPositive()
                    .isEqualTo(trial.api.chain(target, first, Long.MAX_VALUE).uncompared);
        });
    }

    @Test
    void splitsOfAHistogramAddUpToAScanWhileTheLogIsMerged() throws InterruptedException {
        SeededTestRunner.forEach(8, 150, seed -> {
            Trial trial = new Trial(seed);
            String range = trial.choose(Kind.HISTOGRAM);
            String target = range
                    + (range.contains("&to=") && seed % 2 == 0
                            ? "&by=minute&zone=Europe/Berlin"
                            : "&buckets=" + (1 + trial.random.nextInt(30)));
            List<Row> rows = trial.scan();
            Page plan = trial.api.send(target + "&split_bytes=1&limit=1");
            if (plan.nextToken().isEmpty()) {
                return;
            }
            int[] merges = {1};
            trial.api.betweenRequests = () -> {
                if (trial.random.nextInt(4) == 0 && merges[0]-- > 0) {
                    trial.log.mergeWithoutChangingRecords();
                }
            };

            Outcome merged = trial.api.inSplits(target, Kind.HISTOGRAM, plan, Long.MAX_VALUE);

            plan.fields().splits().stream()
                    .flatMap(split -> split.pageToken().stream())
                    .forEach(token -> merged.last.add(
                            trial.api.send(target + "&page_token=" + token).fields()));
            assertThat(merged.error).isEmpty();
            assertThat(HistogramSum.bucketsOf(plan.fields())).isNotEmpty().allSatisfy(bucket -> {
                long count = rows.stream()
                        .filter(row -> row.timestampMs() >= bucket.from() && row.timestampMs() < bucket.to())
                        .count();
                List<HistogramBucket> parts = merged.last.stream()
                        .flatMap(answer -> HistogramSum.bucketsOf(answer).stream())
                        .filter(part -> part.from() == bucket.from() && part.to() == bucket.to())
                        .toList();
                assertThat(parts.stream().mapToLong(HistogramBucket::atLeast).sum())
                        .isEqualTo(count);
                assertThat(parts.stream().mapToLong(HistogramBucket::atMost).sum())
                        .isEqualTo(count);
            });
        });
    }

    /** Changes the last byte of a run or a block, which a checksum covers. Or deletes its object. */
    private static void damageABatch(Trial trial) {
        PartitionId partition = trial.log.topic.partition(trial.random.nextInt(trial.log.topic.partitionCount()));
        PartitionHead head = trial.log.head(partition);
        List<ObjectRange> ranges = new ArrayList<>();
        LogIterator.of(trial.log.items(), partition, head, head.offsets().low())
                .forEachRemaining(part -> ranges.addAll(BatchByteRange.inObjects(BatchByteRange.of(partition, part))));
        ObjectRange range = ranges.get(trial.random.nextInt(ranges.size()));
        if (trial.random.nextBoolean()) {
            trial.log.damageObject(range.key(), (int) range.position() + range.length() - 1);
        } else {
            trial.log.objects().delete(List.of(range.key()));
        }
    }

    /** Shows only the position of the first difference. */
    private static void assertEqual(List<Row> actual, List<Row> expected, String what) {
        int same = Arrays.mismatch(actual.toArray(), expected.toArray());
        long from = same < 0 ? actual.size() : Math.max(0, same - 2);
        assertThat(actual.stream().skip(from).limit(5))
                .as("%s, from row %d on", what, from)
                .isEqualTo(expected.stream().skip(from).limit(5).toList());
    }

    private static boolean isLost(Row row, Outcome outcome) {
        return outcome.lost.stream()
                .anyMatch(loss -> loss.partitionId() == row.partition()
                        && loss.fromOffset() <= row.offset()
                        && row.offset() < loss.toOffset());
    }

    private static List<Row> rows(Outcome outcome) {
        return outcome.records.stream()
                .map(record -> new Row(record.partition(), record.offset(), record.timestampMs()))
                .toList();
    }

    private static List<Row> byPartition(List<Row> rows) {
        return rows.stream().sorted(Comparator.comparingInt(Row::partition)).toList();
    }

    private static String lower(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
