package io.tidemark.queue;

import static io.tidemark.queue.Acknowledgement.Type.ACCEPT;
import static io.tidemark.queue.QueueTestLog.QUEUE;
import static io.tidemark.queue.QueueTestLog.all;
import static io.tidemark.queue.QueueTestLog.page;
import static io.tidemark.queue.QueueTestLog.say;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.VirtualTime;
import io.tidemark.store.ItemSize;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.LambdaPrices;
import io.tidemark.store.metered.ListPrices;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Counts the requests of a worker whose process has its topic and its group in the caches. The prices are those of
 * docs/reference/prices.md.
 */
final class QueueCostTest {
    private static final int RECORD_BYTES = 900;
    private static final int MILLION = 1_000_000;
    private static final double CALL_DOLLARS =
            LambdaPrices.API_REQUEST + LambdaPrices.run(1_024, Duration.ofMillis(50));

    /** The line of a call in the access log, from docs/reference/prices.md. */
    private static final double LOG_DOLLARS = 500 * LambdaPrices.LOGGED_BYTE;

    private final StoreUsageCounter meter = new StoreUsageCounter();
    private final EmbeddedStore store = EmbeddedStore.inMemory();

    /**
     * A receive reads the head, the share item, the page with the batch, and the batch. A batch of one record is in the
     * table. The newest batches need no page.
     */
    @ParameterizedTest
    @CsvSource({"1, 4, 0", "10, 3, 1", "100, 3, 1"})
    void receiveThatCarriesAcknowledgementsWritesOneUnit(int batch, int itemReads, int objectGets) {
        int receives = 40;
        TopicEnvironment env = environment(1);
        append(env, 3 * receives, batch);
        QueueService worker = worker(env);
        Received got = value(worker.receive(QUEUE, all(), page(batch, 1 << 20)));
        StoreUsage before = meter.reading();

        for (int i = 0; i < receives; i++) {
            got = value(worker.receive(QUEUE, all(say(ACCEPT, got)), page(batch, 1 << 20)));
            assertThat(got.records()).hasSize(batch);
        }

        StoreUsage used = meter.reading().minus(before);
        assertThat(used.itemWrites()).isEqualTo(new StoreUsage.ItemWrites(0, receives, 0, 0, receives));
        assertThat(used.itemReads().chargedUnits() / receives).as("%s", used).isEqualTo(itemReads);
        assertThat(used.objectReads().gets()).isEqualTo((long) objectGets * receives);
        assertThat(used.objectWrites().puts()).isZero();
    }

    /** The price of a million produce requests is from docs/reference/prices.md. It includes their keys and maintenance. */
    @ParameterizedTest
    @CsvSource({
        "1,   1,   5.34,  3.00, 8.34, 8.80",
        "1,   10,  5.34,  0.36, 5.70, 5.96",
        "10,  10,  10.00, 0.33, 1.33, 1.38",
        "100, 100, 10.00, 0.03, 0.13, 0.14"
    })
    @Exhaustive
    void millionMessagesCostWhatTheGuideSays(
            int written, int batch, double produceRequests, double receiving, double together, double withDefaults) {
        int receives = written == batch ? 512 : 64;
        TopicEnvironment env = environment(1);
        append(env, receives * batch / written, written);
        QueueService worker = worker(env);
        StoreUsage before = meter.reading();

        Acknowledgements last = all();
        for (int i = 0; i < receives; i++) {
            last = all(say(ACCEPT, value(worker.receive(QUEUE, last, page(batch, 1 << 20)))));
        }

        double perRequest = ListPrices.dollars(meter.reading().minus(before)) / receives + CALL_DOLLARS;
        double ofWorkers = perRequest * MILLION / batch;
        double ofBoth = ofWorkers + produceRequests / written;
        double ofDefaults = LOG_DOLLARS * MILLION * (1.0 / batch + 1.0 / written);
        assertThat(new double[] {ofWorkers, ofBoth, ofBoth + ofDefaults})
                .containsExactly(new double[] {receiving, together, withDefaults}, within(0.01));
    }

    @Test
    void tenRecordsThatWereWrittenSinglyAreReadOneByOne() {
        TopicEnvironment env = environment(1);
        append(env, 200, 1);
        QueueService worker = worker(env);
        Received got = value(worker.receive(QUEUE, all(), page(10, 1 << 20)));
        StoreUsage before = meter.reading();

        value(worker.receive(QUEUE, all(say(ACCEPT, got)), page(10, 1 << 20)));

        assertThat(meter.reading().minus(before).itemReads().chargedUnits()).isEqualTo(9);
    }

    /** The worker sleeps as it is told. */
    @ParameterizedTest
    @CsvSource({"false, 10.7, 1.0, 1.1", "true, 30.8, 2.9, 3.2"})
    @Exhaustive
    void quietWorkerCostsWhatTheGuideSays(
            boolean hasRecordEachMinute, double pollsPerMinute, double dollars, double withDefaults) {
        int minutes = 120;
        Duration measured = Duration.ofMinutes(minutes);
        TopicEnvironment env = environment(1);
        QueueService worker = worker(env);
        env.passes(Duration.ofHours(1));
        long startMs = env.clock().millis();
        double storeDollars = 0;
        int polls = 0;

        Acknowledgements last = all();
        for (int appended = 0; env.clock().millis() < startMs + measured.toMillis(); polls++) {
            if (hasRecordEachMinute && env.clock().millis() >= startMs + 60_000L * appended) {
                append(env, 1, 1);
                appended++;
            }
            StoreUsage before = meter.reading();
            Received got = value(worker.receive(QUEUE, last, page(10, 1 << 20)));
            storeDollars += ListPrices.dollars(meter.reading().minus(before));
            last = got.records().isEmpty() ? all() : all(say(ACCEPT, got));
            env.passes(got.retryAfter());
        }

        double plain = ListPrices.perMonth(storeDollars + polls * CALL_DOLLARS, measured);
        double ofDefaults = ListPrices.perMonth(polls * LOG_DOLLARS, measured);
        assertThat(new double[] {(double) polls / minutes, plain, plain + ofDefaults})
                .containsExactly(new double[] {pollsPerMinute, dollars, withDefaults}, within(0.1));
    }

    @Test
    void idleWorkersCostADollarAMonthEachAndShareSevenForTheScanOfAHundredPartitions() throws InterruptedException {
        int workers = 10;
        Duration measured = Duration.ofMinutes(10);
        TopicEnvironment env = environment(100);
        List<QueueService> processes =
                Stream.generate(() -> worker(env)).limit(workers).toList();
        env.passes(Duration.ofHours(1));
        VirtualTime time = new VirtualTime(env::passes);
        AtomicInteger polls = new AtomicInteger();
        StoreUsage before = meter.reading();

        time.run(processes.stream()
                .<Runnable>map(worker -> () -> {
                    while (time.elapsed().compareTo(measured) < 0) {
                        polls.incrementAndGet();
                        time.sleep(value(worker.receive(QUEUE, all(), page(10, 1_000)))
                                .retryAfter());
                    }
                })
                .toList());

        assertThat(ListPrices.perMonth(polls.get() * CALL_DOLLARS / workers, measured))
                .isCloseTo(1, within(0.2));
        assertThat(meter.reading().minus(before).dollarsPerMonth(measured)).isCloseTo(7, within(0.5));
    }

    @Test
    void emptyPollOfAHundredPartitionsReadsOneItem() {
        QueueService worker = worker(environment(100));
        poll(worker);

        StoreUsage used = poll(worker);

        assertThat(used.itemReads()).isEqualTo(new StoreUsage.ItemReads(1, 0, 1, 0, 1));
        assertThat(used.itemWrites().requests()).isZero();
    }

    @Test
    void scanCostsOneUnitForEachPartitionAndOneWrite() {
        TopicEnvironment env = environment(100);
        QueueService worker = worker(env);
        poll(worker);
        env.passes(Duration.ofSeconds(1));

        StoreUsage used = poll(worker);

        assertThat(used.itemReads().chargedUnits()).isEqualTo(100.5);
        assertThat(used.itemWrites().writeUnits()).isEqualTo(1);
    }

    @Test
    void emptyPollWithoutABoardReadsTwoItemsForEachPartition() {
        StoreUsage used = poll(worker(environment(QueueService.MAX_PARTITIONS_WITHOUT_BOARD)));

        assertThat(used.itemReads().chargedUnits()).isEqualTo(2 * QueueService.MAX_PARTITIONS_WITHOUT_BOARD);
        assertThat(used.itemWrites().requests()).isZero();
    }

    @Test
    void shareItemOfTwentyFiveBusyWorkersNeedsOneWriteUnit() {
        QueueTestLog log = new QueueTestLog(1).created();
        log.append(0, 250);

        for (int i = 0; i < 25; i++) {
            assertThat(log.receive(10).records()).hasSize(10);
        }

        assertThat(ItemSize.bytes(log.shareKey(0), log.shareItem())).isLessThanOrEqualTo(1_024);
    }

    private static void append(TopicEnvironment env, int batches, int records) {
        TestProcess producer = env.process();
        NewRecord record = new NewRecord(
                env.clock().millis(), Optional.empty(), Optional.of(Bytes.wrap(new byte[RECORD_BYTES])), List.of());
        Bytes bytes = BatchWriter.plain(Collections.nCopies(records, record), Optional.empty());
        for (int i = 0; i < batches; i++) {
            value(TopicEnvironment.produce(producer, 0, bytes));
        }
    }

    private TopicEnvironment environment(int partitions) {
        return new TopicEnvironment(
                meter.metered(store.items()), meter.metered(store.objects()), partitions, new Random(3), Runnable::run);
    }

    /** The stores have no interceptor, which would make each read a consistent one. */
    private static QueueService worker(TopicEnvironment env) {
        QueueService queues = new TestProcess(env.objects(), env.items(), env.environment()).queues();
        value(queues.admin().create(QUEUE, Optional.of(QueueEntry.EARLIEST), List.of()));
        return queues;
    }

    private StoreUsage poll(QueueService worker) {
        StoreUsage before = meter.reading();
        assertThat(value(worker.receive(QUEUE, all(), page(10, 1_000))).records())
                .isEmpty();
        return meter.reading().minus(before);
    }
}
