package io.tidemark.queue;

import static io.tidemark.queue.Acknowledgement.Type.ACCEPT;
import static io.tidemark.queue.QueueTestLog.QUEUE;
import static io.tidemark.queue.QueueTestLog.all;
import static io.tidemark.queue.QueueTestLog.page;
import static io.tidemark.queue.QueueTestLog.say;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Tidemark;
import io.tidemark.group.QueueEntry;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ItemSize;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the requests of a worker whose process has its topic and its group in the caches. */
final class QueueCostTest {
    private static final int RECORD_BYTES = 900;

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
        Tidemark producer = env.process();
        NewRecord record = new NewRecord(
                env.clock().millis(), Optional.empty(), Optional.of(Bytes.wrap(new byte[RECORD_BYTES])), List.of());
        Bytes bytes = BatchWriter.plain(Collections.nCopies(batch, record), Optional.empty());
        for (int i = 0; i < 3 * receives; i++) {
            value(TopicEnvironment.produce(producer, 0, bytes));
        }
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
        StoreUsage used = poll(worker(environment(WorkFinder.MAX_WITHOUT_BOARD)));

        assertThat(used.itemReads().chargedUnits()).isEqualTo(2 * WorkFinder.MAX_WITHOUT_BOARD);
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

    private TopicEnvironment environment(int partitions) {
        return new TopicEnvironment(
                meter.metered(store.items()), meter.metered(store.objects()), partitions, new Random(3), Runnable::run);
    }

    /** The stores have no interceptor, which would make each read a consistent one. */
    private static QueueService worker(TopicEnvironment env) {
        QueueService queues = new Tidemark(env.objects(), env.items(), env.environment()).queues();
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
