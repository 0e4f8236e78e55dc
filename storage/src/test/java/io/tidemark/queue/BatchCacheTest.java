package io.tidemark.queue;

import static io.tidemark.queue.Acknowledgement.Type.ACCEPT;
import static io.tidemark.queue.Acknowledgement.Type.RELEASE;
import static io.tidemark.queue.QueueTestLog.QUEUE;
import static io.tidemark.queue.QueueTestLog.all;
import static io.tidemark.queue.QueueTestLog.offsets;
import static io.tidemark.queue.QueueTestLog.page;
import static io.tidemark.queue.QueueTestLog.say;
import static io.tidemark.record.ExpandingBatches.allocatedBy;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ShareItem;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.HeldBatches;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class BatchCacheTest {
    private final StoreUsageCounter meter = new StoreUsageCounter();
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final TopicEnvironment env = new TopicEnvironment(
            store.items(), new MeteredObjectStore(store.objects(), meter), 1, new Random(5), Runnable::run);
    private final TestProcess process = env.process();

    @ParameterizedTest
    @EnumSource(names = {"UNCOMPRESSED", "GZIP"})
    @Exhaustive
    void tenTimesTheRecordsInABatchAllocateAboutTenTimesAsMuch(CompressionCodec codec) {
        createQueue();
        append(0, 5_000, codec);
        append(5_000, 55_000, codec);

        long small = allocatedBy(() -> receiveInTens(0, 5_000));
        long large = allocatedBy(() -> receiveInTens(5_000, 55_000));

        assertThat(large).isLessThan(15 * small);
    }

    @Test
    void mergedBatchesAreDownloadedOnce() {
        createQueue();
        for (int from = 0; from < 1_000; from += 100) {
            append(from, from + 100, CompressionCodec.UNCOMPRESSED);
        }
        maintain();
        assertThat(env.head(0).offsets().merged()).isEqualTo(1_000);
        StoreUsage before = meter.reading();

        receiveInTens(0, 1_000);

        assertThat(meter.reading().minus(before).objectReads().gets()).isOne();
    }

    @Test
    void retryBeforeTheSplitRestOfABatchDownloadsItOnceMore() {
        createQueue();
        append(0, 1_000, CompressionCodec.UNCOMPRESSED);
        Received first = receive();
        receiveInTens(10, 500);

        value(process.queues().acknowledge(QUEUE, all(say(RELEASE, first))));
        receiveInTens(0, 10);
        receiveInTens(500, 1_000);

        assertThat(meter.reading().objectReads().gets()).isEqualTo(2);
    }

    @Test
    void deletedRecordsAreNotReceived() {
        keepBatch();

        env.deleteBefore(TopicEnvironment.partition(0), 50);

        receiveInTens(50, 100);
    }

    @Test
    void compactedRecordsAreNotReceived() {
        compactTopic();
        keepBatch();

        maintain();

        assertThat(offsets(receive())).containsExactly(99L);
    }

    @Test
    void rangeIsNotFoundWithAHeadThatDisagrees() {
        BatchCache cache = new BatchCache(10_000, env.clock());
        cache.keep(partition(0, 100, 0), range(0, 100), 0);

        assertThat(cache.find(partition(10, 200, 0), 10)).isPresent();
        assertThat(cache.find(partition(11, 100, 0), 10)).as("deleted").isEmpty();
        assertThat(cache.find(partition(0, 99, 0), 10)).as("older head").isEmpty();
        assertThat(cache.find(partition(0, 100, 50), 10)).as("compacted").isEmpty();
    }

    @Test
    void rangeOfACompactedTopicIsForgottenAfter30Seconds() {
        compactTopic();
        BatchCache cache = new BatchCache(10_000, env.clock());
        cache.keep(partition(0, 100, 0), range(0, 100), 0);

        env.passes(Duration.ofSeconds(30));

        assertThat(cache.find(partition(0, 100, 0), 10)).isEmpty();
    }

    @Test
    void fullCacheKeepsTheLatestRanges() {
        BatchCache cache = new BatchCache(10_000, env.clock());
        SharedPartition partition = partition(0, 100, 0);

        LongStream.range(1, 8).forEach(offset -> cache.keep(partition, range(offset, offset + 1), offset));
        cache.keep(partition, new HeldBatches(8, 9, List.of(), 20_000), 8);

        assertThat(LongStream.range(0, 9)
                        .filter(offset -> cache.find(partition, offset).isPresent()))
                .containsExactly(6L, 7L);
    }

    @Test
    void topicThatIsCreatedAgainGivesItsOwnRecords() {
        keepBatch();
        value(process.topics().delete(TopicEnvironment.TOPIC));
        env.create(TopicEnvironment.TOPIC, 1);
        env.passes(Duration.ofMinutes(1));
        createQueue();
        append(500, 600, CompressionCodec.UNCOMPRESSED);

        assertThat(valuesOf(receive())).startsWith(500);
    }

    @Test
    void abortedRecordsAreHiddenOnceTheQueueReadsCommitted() {
        QueueTestLog log = new QueueTestLog(1).created();
        log.configure("share.isolation.level", "read_uncommitted");
        log.begin(100).accept(false);
        log.append(0, 1);
        assertThat(log.receive(10).records()).hasSize(10);

        log.configure("share.isolation.level", "read_committed");

        assertThat(offsets(log.receive(10))).containsExactly(101L);
    }

    private static HeldBatches range(long start, long end) {
        return new HeldBatches(start, end, List.of(), 3_000);
    }

    private SharedPartition partition(long low, long high, long cleaned) {
        createQueue();
        var group = process.groups().fresh(QUEUE.group());
        Topic topic = value(process.topics().describe(TopicEnvironment.TOPIC));
        PartitionHead empty = PartitionHead.empty(0);
        return new SharedPartition(
                OpenQueue.of(topic, group, group.queue(topic.id()).orElseThrow()),
                0,
                new PartitionHead(
                        new PartitionHead.Offsets(low, high, high, high, cleaned, 0, DroppedOffsets.NONE),
                        List.of(),
                        empty.timeIndex(),
                        empty.fencing(),
                        0,
                        Map.of(),
                        empty.transactions()),
                new ShareItem(1, 1, 0, Map.of(), 0, 0, 0, 0));
    }

    private void compactTopic() {
        value(process.topics().delete(TopicEnvironment.TOPIC));
        env.create(TopicEnvironment.TOPIC.value(), 1, Map.of("cleanup.policy", "compact"));
    }

    private void maintain() {
        for (int run = 0; run < 3; run++) {
            env.passes(Duration.ofDays(1));
            env.runDue(new FaultInjector());
        }
    }

    private void keepBatch() {
        createQueue();
        append(0, 100, CompressionCodec.UNCOMPRESSED);
        receiveInTens(0, 10);
    }

    private void createQueue() {
        value(process.queues().admin().create(QUEUE, Optional.of(QueueEntry.EARLIEST), List.of()));
    }

    /** Appends these numbers as one batch, all with the same key. */
    private void append(int from, int to, CompressionCodec codec) {
        List<NewRecord> records = IntStream.range(from, to)
                .mapToObj(number -> new NewRecord(
                        env.clock().millis(),
                        Optional.of(Bytes.utf8("k")),
                        Optional.of(Bytes.utf8(Integer.toString(number))),
                        List.of()))
                .toList();
        value(TopicEnvironment.produce(env.process(), 0, BatchWriter.write(records, codec, Optional.empty(), false)));
    }

    private Received receive() {
        return value(process.queues().receive(QUEUE, all(), page(10, 1 << 20)));
    }

    private void receiveInTens(int from, int to) {
        for (int next = from; next < to; next += 10) {
            Received got = receive();
            assertThat(valuesOf(got))
                    .isEqualTo(IntStream.range(next, next + 10).boxed().toList());
            value(process.queues().acknowledge(QUEUE, all(say(ACCEPT, got))));
        }
    }

    private static List<Integer> valuesOf(Received received) {
        return received.records().stream()
                .map(each -> Integer.valueOf(
                        each.found().record().value().orElseThrow().utf8()))
                .toList();
    }
}
