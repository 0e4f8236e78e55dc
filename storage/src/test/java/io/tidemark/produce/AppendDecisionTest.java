package io.tidemark.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.OpenTransactions;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.PartitionHeadStore.CachedHead;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.produce.AppendDecision.Prerequisite;
import io.tidemark.producer.IdempotencyKey;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.producer.ProducerState;
import io.tidemark.producer.ProducerState.Batch;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.TimeEntries;
import io.tidemark.record.ValidatedBatch;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class AppendDecisionTest {
    private static final long OBJECT_MS = 1_700_000_000_456L;
    private static final long PRODUCER = 77;
    private static final ProducerAndTransactionNumber TRANSACTION =
            new ProducerAndTransactionNumber(new ProducerEpoch(PRODUCER, (short) 0), 1);

    /** A producer in epoch 4 that has appended two batches. Its next sequence number is 15. */
    private static final ProducerState KNOWN =
            new ProducerState((short) 4, 15, 0, List.of(new Batch(2, 600), new Batch(3, 500)));

    private static final long ARRIVED = 50;

    @Test
    void batchWithoutProducerIdIsAppended() {
        assertThat(decide(head(Map.of()), plain())).isEqualTo(new AppendDecision.Append(Optional.empty()));
    }

    @Test
    void batchWithTheNextSequenceOfAKnownProducerIsAppended() {
        AppendDecision decision = decide(head(Map.of(PRODUCER, KNOWN)), batch(4, 15));

        assertThat(change(decision).before()).contains(KNOWN);
        assertThat(change(decision).begun()).isEmpty();
    }

    @Test
    void staleHeadIsReadAgainBeforeReportingADuplicate() {
        PartitionHead head = head(Map.of(PRODUCER, KNOWN));

        assertThat(decide(head, batch(4, 10))).isEqualTo(new AppendDecision.Duplicate(500));
        assertThat(AppendDecision.decide(new CachedHead(head, ARRIVED - 1), batch(4, 10)))
                .isEqualTo(Prerequisite.NEWER_HEAD);
    }

    @Test
    void staleHeadIsReadAgainBeforeRejectingABatch() {
        PartitionHead head = head(Map.of(PRODUCER, KNOWN));

        assertRejected(decide(head, batch(4, 16)), KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertRejected(decide(head, batch(3, 15)), KafkaError.INVALID_PRODUCER_EPOCH);
        assertThat(AppendDecision.decide(new CachedHead(head, ARRIVED - 1), batch(4, 16)))
                .isEqualTo(Prerequisite.NEWER_HEAD);
    }

    @Test
    void appendLoadsProducerStateThatWasMovedOutOfTheHead() {
        PartitionHead offloaded = head(Map.of(), 601, OpenTransactions.NONE);
        PendingBatch batch = batch(4, 15);
        assertThat(decide(offloaded, batch)).isEqualTo(Prerequisite.OFFLOADED_STATE);

        batch.setOffloadedState(offloaded, Optional.of(KNOWN));

        assertThat(change(decide(offloaded, batch)).before())
                .as("state in the head")
                .isEmpty();
        assertThat(change(decide(offloaded, batch)).next().nextSequence()).isEqualTo(18);
        assertThat(decide(head(Map.of(), 1_001, OpenTransactions.NONE), batch))
                .as("the producer may have been offloaded again")
                .isEqualTo(Prerequisite.OFFLOADED_STATE);
    }

    @Test
    void newProducerIsAcceptedWithoutStoreReadIfNoProducerWasMovedOutOfTheHead() {
        assertThat(change(decide(head(Map.of()), batch(0, 40))).before()).isEmpty();
    }

    @Test
    void firstBatchOfATransactionIsVerifiedWithTheCoordinator() {
        PartitionHead head = head(Map.of());
        PendingBatch batch = transactional(0, 0);
        assertThat(decide(head, batch)).isEqualTo(Prerequisite.TRANSACTION);

        batch.transactionConfirmed(TRANSACTION, head, ARRIVED);

        assertThat(change(decide(head, batch)).begun()).contains(TRANSACTION);
    }

    @Test
    void transactionIsVerifiedAgainIfItMayHaveEnded() {
        PartitionHead head = head(Map.of());
        PendingBatch batch = transactional(0, 0);
        batch.transactionConfirmed(TRANSACTION, head, ARRIVED);
        // Ending a transaction can increment the head's fencing counter. Simulate that: the counter is now 1, not 0.
        PartitionHead fenced = new PartitionHead(
                head.offsets(),
                head.tail(),
                head.timeIndex(),
                new PartitionHead.Fencing(0, 1, 0),
                0,
                Map.of(),
                OpenTransactions.NONE);

        assertThat(decide(fenced, batch)).isEqualTo(Prerequisite.TRANSACTION);
    }

    @Test
    void secondBatchOfATransactionDoesNotBeginANewTransaction() {
        ProducerState first = new ProducerState((short) 0, 3, 0, List.of(new Batch(3, 900)));
        OpenTransactions open = new OpenTransactions(Map.of(TRANSACTION, 900L), Map.of());

        assertThat(change(decide(head(Map.of(PRODUCER, first), 0, open), transactional(0, 3)))
                        .begun())
                .isEmpty();
    }

    @Test
    void newTransactionIsRejectedWhilePreviousOneIsOpen() {
        ProducerState last = new ProducerState((short) 0, 3, 0, List.of(new Batch(3, 900)));
        OpenTransactions open = new OpenTransactions(Map.of(TRANSACTION, 900L), Map.of());
        PartitionHead head = head(Map.of(PRODUCER, last), 0, open);
        PendingBatch batch = transactional(1, 0);
        assertThat(decide(head, batch)).isEqualTo(Prerequisite.TRANSACTION);

        batch.transactionConfirmed(TRANSACTION, head, ARRIVED);

        assertRejected(decide(head, batch), KafkaError.CONCURRENT_TRANSACTIONS);
    }

    @Test
    void batchIsUploadedAgainIfItsObjectIsTooOld() {
        PendingBatch batch = plain();
        assertThat(decide(headWithObjectCutoff(OBJECT_MS + 1), batch))
                .as("the batch has no object yet")
                .isInstanceOf(AppendDecision.Append.class);

        batch.storedIn(ObjectId.create(Instant.ofEpochMilli(OBJECT_MS), new Random(1)), 0);

        assertThat(decide(headWithObjectCutoff(OBJECT_MS), batch)).isInstanceOf(AppendDecision.Append.class);
        assertThat(decide(headWithObjectCutoff(OBJECT_MS + 1), batch)).isEqualTo(Prerequisite.NEW_OBJECT);
    }

    @Test
    void newProducerRequiresMovingIdleProducersOutOfAFullHead() {
        Map<Long, ProducerState> producers = new HashMap<>();
        for (long id = 1_000; id < 1_000 + AppendDecision.MAX_PRODUCERS; id++) {
            producers.put(id, KNOWN);
        }
        assertThat(decide(head(producers), batch(0, 0))).isEqualTo(Prerequisite.FEWER_PRODUCERS);
        assertThat(decide(head(producers), plain())).isInstanceOf(AppendDecision.Append.class);

        producers.put(PRODUCER, KNOWN);
        assertThat(decide(head(producers), batch(4, 15))).isInstanceOf(AppendDecision.Append.class);
    }

    @Test
    void batchWithKnownIdempotencyKeyIsADuplicate() {
        ProducerIdAndSequence idAndSequence =
                IdempotencyKey.idAndSequence(TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e"), "payment 9", 5);
        ProducerState written = new ProducerState((short) 0, 5 + 3, 0, List.of(new Batch(3, 700)));

        assertThat(decide(head(Map.of(idAndSequence.producerId(), written)), pending(idAndSequence, false)))
                .isEqualTo(new AppendDecision.Duplicate(700));
    }

    /** If the reply to this update were lost, finding the first batch in the log would say nothing about the second. */
    @Test
    void batchThatMayBeInTheLogAlreadyDoesNotLeadAnUpdateWithOthers() {
        PendingBatch first = batch(0, 0);
        PendingBatch second = pending(Optional.empty(), false);
        ObjectId object = ObjectId.create(Instant.ofEpochMilli(OBJECT_MS), new Random(1));
        first.storedIn(object, 0);
        second.storedIn(object, first.sizeBytes());
        AppendPlan plan = new AppendPlan(new CachedHead(head(Map.of()), ARRIVED + 1), Instant.EPOCH, 1);
        assertThat(plan.add(first)).isTrue();
        assertThat(plan.isFullFor(second)).isFalse();

        first.setOutcomeUnknown();

        assertThat(plan.isFullFor(second)).isTrue();
    }

    private static AppendDecision decide(PartitionHead head, PendingBatch batch) {
        return AppendDecision.decide(new CachedHead(head, ARRIVED + 1), batch);
    }

    private static AppendDecision.ProducerChange change(AppendDecision decision) {
        assertThat(decision).isInstanceOf(AppendDecision.Append.class);
        return ((AppendDecision.Append) decision).producer().orElseThrow();
    }

    private static void assertRejected(AppendDecision decision, KafkaError error) {
        assertThat(decision)
                .isInstanceOfSatisfying(
                        AppendDecision.Reject.class,
                        reject -> assertThat(reject.details().error()).isEqualTo(error));
    }

    private static PendingBatch plain() {
        return pending(Optional.empty(), false);
    }

    private static PendingBatch batch(int epoch, int baseSequence) {
        return pending(new ProducerIdAndSequence(PRODUCER, (short) epoch, baseSequence), false);
    }

    private static PendingBatch transactional(int epoch, int baseSequence) {
        return pending(new ProducerIdAndSequence(PRODUCER, (short) epoch, baseSequence), true);
    }

    private static PendingBatch pending(ProducerIdAndSequence idAndSequence, boolean transactional) {
        return pending(Optional.of(idAndSequence), transactional);
    }

    /** Returns a batch with 3 records. */
    static PendingBatch pending(Optional<ProducerIdAndSequence> idAndSequence, boolean transactional) {
        TopicName name = new TopicName("orders");
        TopicId id = TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e");
        Topic topic = new Topic(name, id, 1, TopicConfig.DEFAULTS, Instant.EPOCH, false, Optional.empty());
        PendingBatch batch = new PendingBatch(
                new TopicPartition(name, 0),
                new ResolvedPartition(topic, topic.partition(0)),
                new ValidatedBatch(
                        Bytes.utf8("content"),
                        7,
                        3,
                        5,
                        5,
                        Optional.empty(),
                        idAndSequence,
                        transactional,
                        new TimeEntries(-1)),
                new PendingBatch.Client(Optional.empty(), true, RequestDeadline.NONE, Optional.empty()));
        batch.arrived(ARRIVED, Optional.empty());
        return batch;
    }

    private static PartitionHead head(Map<Long, ProducerState> producers) {
        return head(producers, 0, OpenTransactions.NONE);
    }

    private static PartitionHead headWithObjectCutoff(long objectCutoffMs) {
        return new PartitionHead(
                new PartitionHead.Offsets(0, 1_000, 1_000, 0, 0, 0, DroppedOffsets.NONE),
                List.<BatchReference>of(),
                new PartitionHead.TimeIndexState(5, 1, 0),
                new PartitionHead.Fencing(objectCutoffMs, 0, 0),
                900,
                Map.of(),
                OpenTransactions.NONE);
    }

    /** Returns a partition head with the high watermark 1,000. */
    private static PartitionHead head(
            Map<Long, ProducerState> producers, long offloadedBelow, OpenTransactions transactions) {
        return new PartitionHead(
                new PartitionHead.Offsets(0, 1_000, 1_000, 0, 0, 0, DroppedOffsets.NONE),
                List.of(),
                new PartitionHead.TimeIndexState(5, 1, 0),
                new PartitionHead.Fencing(0, 0, offloadedBelow),
                900,
                producers,
                transactions);
    }
}
