package io.tidemark.queue;

import static io.tidemark.queue.Acknowledgement.Type.ACCEPT;
import static io.tidemark.queue.Acknowledgement.Type.REJECT;
import static io.tidemark.queue.Acknowledgement.Type.RELEASE;
import static io.tidemark.queue.QueueTestLog.QUEUE;
import static io.tidemark.queue.QueueTestLog.assertRefused;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.ShareItem;
import io.tidemark.queue.BatchService.Exchange;
import io.tidemark.queue.group.GroupId;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreCall;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.topic.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the queues as share consumers use them. The {@code log} stands for their server. */
final class BatchServiceTest {
    private final QueueTestLog log = new QueueTestLog(1).created();
    private final BatchService batches = log.queues.batches();
    private final QueuePartition partition =
            new QueuePartition(QUEUE, log.env.topic().partition(0));

    private static Optional<BatchDemand> upTo(int records) {
        return Optional.of(new BatchDemand(records, 1 << 20, false, ByteBuffer::allocate));
    }

    private static Optional<BatchDemand> about(int records) {
        return Optional.of(new BatchDemand(records, 1 << 20, true, ByteBuffer::allocate));
    }

    private ResultOrError<BatchDelivery> tryExchange(
            BatchService server, Optional<BatchDemand> demand, Acknowledgement... acknowledgements) {
        return server.exchange(
                        List.of(new Exchange(partition, List.of(acknowledgements), demand)), Duration.ofSeconds(30))
                .get(0);
    }

    private BatchDelivery exchange(Optional<BatchDemand> demand, Acknowledgement... acknowledgements) {
        return value(tryExchange(batches, demand, acknowledgements));
    }

    private static Acknowledgement say(Acknowledgement.Type type, BatchDelivery delivery, Long... offsets) {
        return new Acknowledgement(
                delivery.ranges().get(0).lock(),
                type,
                Optional.of(Set.of(offsets)).filter(named -> !named.isEmpty()));
    }

    /** Returns texts such as "0-4 x1", with the number of the delivery last. */
    private static List<String> ranges(BatchDelivery delivery) {
        return delivery.ranges().stream()
                .map(range -> range.first() + "-" + range.last() + " x" + range.deliveries())
                .toList();
    }

    private static List<Long> baseOffsets(BatchDelivery delivery) {
        return delivery.batches().stream()
                .map(batch -> batch.getLong(batch.position()))
                .toList();
    }

    private long ready() {
        return value(batches.look(List.of(partition)).values().iterator().next())
                .ready();
    }

    private long writes() {
        return log.faults.calls().stream().filter(StoreCall::isWrite).count();
    }

    private long lag() {
        return log.status().partitions().get(0).lag();
    }

    private void appendBatches(int count, int records) {
        for (int i = 0; i < count; i++) {
            log.append(0, records);
        }
        seeHead();
    }

    /** Other processes append here, and nothing polls for that. */
    private void seeHead() {
        log.process.status(List.of(partition.topicPartition()));
    }

    @Test
    void claimIsRoundedUpToTheEndOfABatchOnlyOnDemand() {
        appendBatches(4, 5);

        BatchDelivery exact = exchange(upTo(7));
        BatchDelivery rounded = exchange(about(4));

        assertThat(ranges(exact)).containsExactly("0-6 x1");
        assertThat(baseOffsets(exact)).containsExactly(0L, 5L);
        assertThat(ranges(rounded)).containsExactly("7-14 x1");
        assertThat(baseOffsets(rounded)).containsExactly(5L, 10L);
    }

    @Test
    void acknowledgementAndClaimAreOneWriteAndNoReadOfTheShareItem() {
        appendBatches(3, 5);
        BatchDelivery first = exchange(about(5));
        int before = log.faults.count();

        BatchDelivery second = exchange(about(5), say(ACCEPT, first));

        assertThat(ranges(second)).containsExactly("5-9 x1");
        assertThat(log.faults.calls().stream().skip(before).filter(call -> !call.isForObjects()))
                .singleElement()
                .matches(log::isShareUpdate);
        assertThat(lag()).isEqualTo(10);
    }

    @Test
    void claimEndsWithTheLastBatchThatFitsAndNeedsNoCorrection() {
        log.append(log.sized(600));
        log.append(log.sized(600));
        seeHead();
        long before = writes();

        BatchDelivery delivery = exchange(Optional.of(new BatchDemand(10, 1_000, true, ByteBuffer::allocate)));

        assertThat(ranges(delivery)).containsExactly("0-0 x1");
        assertThat(writes() - before).isEqualTo(1);
    }

    @Test
    void consumerWithoutMemoryAcquiresNothing() {
        appendBatches(1, 5);
        long before = writes();

        BatchDelivery delivery = exchange(Optional.of(new BatchDemand(10, 1_000, true, _ -> ByteBuffer.allocate(0))));

        assertThat(delivery.ranges()).isEmpty();
        assertThat(writes()).isEqualTo(before);
        assertThat(ranges(exchange(about(5)))).containsExactly("0-4 x1");
    }

    @Test
    void releasedAndNewRecordsOfOneBatchComeInOrderWithTheBatchOnce() {
        appendBatches(1, 10);
        BatchDelivery first = exchange(upTo(4));

        BatchDelivery second = exchange(upTo(4), say(ACCEPT, first, 0L, 2L), say(RELEASE, first, 1L, 3L));

        assertThat(ranges(second)).containsExactly("1-1 x2", "3-3 x2", "4-5 x1");
        assertThat(baseOffsets(second)).containsExactly(0L);
    }

    @Test
    void markersAndAbortedRecordsAreFinishedWithoutADelivery() {
        log.configure("share.isolation.level", "read_committed");
        log.begin(2).accept(false);
        log.append(0, 1);
        log.begin(2).accept(false);
        log.begin(1).accept(true);
        seeHead();

        BatchDelivery delivery = exchange(about(100));

        assertThat(ranges(delivery)).containsExactly("3-3 x1", "7-7 x1");
        assertThat(baseOffsets(delivery)).containsExactly(3L, 7L);
        assertThat(exchange(about(100)).ranges()).isEmpty();
        assertThat(lag()).isEqualTo(2);
    }

    @Test
    void recordThatGoesAloneIsNotTakenByARequestForSeveralPartitions() {
        log.configure("share.delivery.count.limit", 2);
        appendBatches(2, 1);
        Acknowledgement release = say(RELEASE, exchange(about(1)));
        QueueName other = new QueueName(QUEUE.topic(), new GroupId("other"));
        List<Exchange> both = List.of(
                new Exchange(partition, List.of(release), about(5)),
                new Exchange(new QueuePartition(other, partition.id()), List.of(), about(5)));

        assertThat(ranges(value(batches.exchange(both, Duration.ofSeconds(30)).get(0))))
                .containsExactly("1-1 x1");
        assertThat(ranges(exchange(about(5)))).containsExactly("0-0 x2");
    }

    @Test
    void outageOfTwoMinutesGivesNoRecordUpIfTheyWaitTenSeconds() {
        log.configure("tidemark.retry.backoff.ms", 10_000);
        appendBatches(10, 5);
        int accepted = 0;

        for (int second = 0; second < 250; second++) {
            BatchDelivery got = exchange(about(500));
            for (BatchDelivery.Range range : got.ranges()) {
                boolean works = second > 120;
                exchange(
                        Optional.empty(),
                        new Acknowledgement(range.lock(), works ? ACCEPT : RELEASE, Optional.empty()));
                accepted += works ? (int) (range.last() - range.first() + 1) : 0;
            }
            log.env.passes(Duration.ofSeconds(1));
        }

        assertThat(accepted).isEqualTo(50);
    }

    @Test
    void lostLockKeepsTheOtherAcknowledgementsFromApplying() {
        appendBatches(2, 2);
        BatchDelivery lost = exchange(about(2));
        log.env.passes(QueueTestLog.EXPIRY);
        assertThat(QueueTestLog.offsets(log.receive(2))).containsExactly(0L, 1L);
        BatchDelivery held = exchange(about(2));

        BatchDelivery answer = exchange(Optional.empty(), say(ACCEPT, held), say(ACCEPT, lost));

        assertThat(answer.isAcknowledged()).isFalse();
        assertThat(lag()).isEqualTo(4);
    }

    @Test
    void lockThatTheCachedItemLacksIsSettledAfterAFreshRead() {
        appendBatches(2, 2);
        exchange(about(2));
        BatchDelivery foreign = value(tryExchange(log.env.process().queues().batches(), about(2)));

        assertThat(exchange(Optional.empty(), say(ACCEPT, foreign)).isAcknowledged())
                .isTrue();
        assertThat(lag()).isEqualTo(2);
    }

    @Test
    void claimBehindThatOfAnotherProcessGetsItsOwnBatches() {
        appendBatches(6, 2);
        exchange(about(2));
        log.receive(1);

        BatchDelivery delivery = exchange(about(2));

        assertThat(ranges(delivery)).containsExactly("3-4 x1");
        assertThat(baseOffsets(delivery)).containsExactly(2L, 4L);
    }

    @Test
    void takenRecordsThatDoNotFitGoBackWithoutADelivery() {
        log.append(log.sized(600));
        log.append(log.sized(600));
        seeHead();
        BatchDelivery both = exchange(about(2));

        BatchDelivery one =
                exchange(Optional.of(new BatchDemand(2, 1_000, true, ByteBuffer::allocate)), say(RELEASE, both));

        assertThat(ranges(one)).containsExactly("0-0 x2");
        assertThat(ranges(exchange(about(2), say(ACCEPT, one)))).containsExactly("1-1 x2");
    }

    @Test
    void claimWithALostReplyIsDelivered() {
        appendBatches(2, 2);
        log.faults.lose(log::isShareUpdate, 1, Loss.LOST_REPLY);

        assertThat(ranges(exchange(about(2)))).containsExactly("0-1 x1");
        assertThat(ranges(exchange(about(2)))).containsExactly("2-3 x1");
    }

    @Test
    void requestsThatWaitForAnUpdateShareTheNextOne() {
        appendBatches(9, 2);
        Queue<String> acquired = new ConcurrentLinkedQueue<>();
        List<Thread> waiting = Stream.generate(() -> new Thread(() -> acquired.addAll(ranges(exchange(about(2))))))
                .limit(8)
                .toList();
        log.faults.beforeFirst(
                log::isShareUpdate,
                () -> waiting.forEach(thread -> {
                    thread.start();
                    ConditionWaiter.holds("the request waits", () -> thread.getState() == Thread.State.WAITING);
                }));
        long before = writes();

        exchange(about(2));

        ConditionWaiter.holds("all are answered", () -> waiting.stream().noneMatch(Thread::isAlive));
        assertThat(acquired).hasSize(8).doesNotHaveDuplicates();
        assertThat(writes() - before).isEqualTo(2);
    }

    @Test
    void hundredLocksAreReleasedInUpdatesOfTwenty() {
        appendBatches(1, ShareItem.MAX_LEASES + 1);
        List<Acknowledgement> releases = new ArrayList<>();
        while (ready() > 0) {
            releases.add(say(RELEASE, exchange(upTo(1))));
        }
        long before = writes();

        exchange(Optional.empty(), releases.toArray(Acknowledgement[]::new));

        assertThat(writes() - before).isEqualTo(5);
        assertThat(ready()).isEqualTo(ShareItem.MAX_LEASES);
    }

    @Test
    void rejectedRecordBecomesADeadLetter() {
        log.configure("errors.deadletterqueue.topic.name", QueueTestLog.DEAD_LETTERS);
        appendBatches(1, 2);
        BatchDelivery delivery = exchange(about(2));

        exchange(Optional.empty(), say(ACCEPT, delivery, 0L), say(REJECT, delivery, 1L));

        assertThat(lag()).isZero();
        assertThat(value(log.process
                                .status(List.of(new TopicPartition(QueueTestLog.DEAD_LETTERS, 0)))
                                .get(0))
                        .offsets()
                        .highWatermark())
                .isEqualTo(1);
    }

    @Test
    void damagedBatchStopsThePartitionAfterTheBatchBeforeIt() {
        appendBatches(3, 3);
        log.damageBatch(1);

        assertThat(ranges(exchange(about(9)))).containsExactly("0-2 x1");
        BatchDelivery stopped = exchange(about(9));

        assertThat(stopped.ranges()).isEmpty();
        assertThat(stopped.failure()).map(KafkaErrorDetails::error).contains(KafkaError.CORRUPT_MESSAGE);
        assertThat(lag()).isEqualTo(9);
    }

    @Test
    void releaseWakesAWaitingConsumer() {
        appendBatches(1, 2);
        BatchDelivery delivery = exchange(about(2));
        CompletableFuture<Boolean> work = batches.nextWork(List.of(partition));
        assertThat(work).isNotDone();

        exchange(Optional.empty(), say(RELEASE, delivery));

        assertThat(work).isCompletedWithValue(true);
    }

    @Test
    void releaseByAnotherProcessIsSeenAfterTwoSeconds() {
        appendBatches(1, 2);
        Received worker = log.receive(2);
        assertThat(ready()).isZero();
        log.acknowledge(QueueTestLog.say(RELEASE, worker));
        int before = log.faults.count();

        assertThat(ready()).isZero();
        assertThat(log.faults.count()).isEqualTo(before);
        log.env.passes(Duration.ofSeconds(2));
        assertThat(ready()).isEqualTo(2);
    }

    @Test
    void looksAtManyPartitionsReadFiftyItemsEachAndThenNone() {
        QueueTestLog wide = new QueueTestLog(120).created();
        List<QueuePartition> all = IntStream.range(0, 120)
                .mapToObj(number -> new QueuePartition(QUEUE, wide.env.topic().partition(number)))
                .toList();
        all.forEach(each -> wide.append(each.number(), 1));
        wide.process.status(all.stream().map(QueuePartition::topicPartition).toList());
        List<Long> ready = new ArrayList<>();
        int before = wide.faults.count();

        for (int look = 0; look < 5; look++) {
            ready.add(wide.queues.batches().look(all).values().stream()
                    .mapToLong(found -> value(found).ready())
                    .sum());
        }

        assertThat(ready).containsExactly(50L, 100L, 120L, 120L, 120L);
        assertThat(wide.faults.count() - before).isEqualTo(3);
    }

    @Test
    void seekOfThisProcessIsSeenAtOnceAndThatOfAnotherAfterThirtySeconds() {
        appendBatches(1, 2);
        exchange(Optional.empty(), say(ACCEPT, exchange(about(2))));

        value(log.admin.seek(QUEUE, 0, 1));
        assertThat(ready()).isEqualTo(1);

        value(log.env.process().queues().admin().seek(QUEUE, 0, 0));
        log.env.passes(Duration.ofSeconds(30));
        assertThat(ready()).isEqualTo(2);
    }

    @Test
    void lockOfADeletedQueueSettlesNothingInTheNextOne() {
        log.configure("share.auto.offset.reset", "earliest");
        appendBatches(1, 2);
        BatchDelivery old = exchange(about(2));
        value(log.env.process().queues().admin().delete(QUEUE));

        assertRefused(
                tryExchange(batches, Optional.empty(), say(ACCEPT, old)), KafkaError.RESOURCE_NOT_FOUND, "billing");
        assertThat(ready()).isEqualTo(2);
        assertThat(ranges(exchange(about(2)))).containsExactly("0-1 x1");
        assertThat(exchange(Optional.empty(), say(ACCEPT, old)).isAcknowledged())
                .isFalse();
    }
}
