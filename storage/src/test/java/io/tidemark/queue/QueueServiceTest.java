package io.tidemark.queue;

import static io.tidemark.queue.Acknowledgement.Result.APPLIED;
import static io.tidemark.queue.Acknowledgement.Result.FINISHED;
import static io.tidemark.queue.Acknowledgement.Result.LOCK_LOST;
import static io.tidemark.queue.Acknowledgement.Type.ACCEPT;
import static io.tidemark.queue.Acknowledgement.Type.REJECT;
import static io.tidemark.queue.Acknowledgement.Type.RELEASE;
import static io.tidemark.queue.Acknowledgement.Type.RENEW;
import static io.tidemark.queue.QueueTestLog.EXPIRY;
import static io.tidemark.queue.QueueTestLog.QUEUE;
import static io.tidemark.queue.QueueTestLog.all;
import static io.tidemark.queue.QueueTestLog.assertRefused;
import static io.tidemark.queue.QueueTestLog.deliveryCounts;
import static io.tidemark.queue.QueueTestLog.offsets;
import static io.tidemark.queue.QueueTestLog.page;
import static io.tidemark.queue.QueueTestLog.say;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.ShareItem;
import io.tidemark.range.RangeRecord;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class QueueServiceTest {
    private final QueueTestLog log = new QueueTestLog(1).created();

    @Test
    void workersGetDifferentRecordsUntilAllAreAccepted() {
        log.append(0, 5);

        Received first = log.receive(2);
        Received second = log.receive(2);
        Received third = log.receive(2, say(ACCEPT, second));

        assertThat(List.of(offsets(first), offsets(second), offsets(third)))
                .containsExactly(List.of(0L, 1L), List.of(2L, 3L), List.of(4L));
        assertThat(third.records().get(0).found().record().value()).contains(Bytes.utf8("v.4"));
        assertThat(log.status().partitions()).containsExactly(new QueueStatus.Partition(0, 0, 3, 3, 0, 0, 0));
        assertThat(log.acknowledge(say(ACCEPT, first), say(ACCEPT, second), say(ACCEPT, third)))
                .containsExactly(APPLIED, FINISHED, APPLIED);
        assertThat(log.status().partitions()).containsExactly(new QueueStatus.Partition(0, 5, 0, 0, 0, 0, 0));
    }

    @Test
    void expiredLockGoesToTheNextWorkerAndIsLostToTheFirst() {
        log.append(0, 2);
        Received slow = log.receive(2);
        log.env.passes(EXPIRY.minusMillis(1));
        assertThat(log.receive(2).records()).isEmpty();

        log.env.passes(Duration.ofMillis(1));
        Received again = log.receive(2);

        assertThat(deliveryCounts(again)).containsExactly(2, 2);
        assertThat(log.acknowledge(say(ACCEPT, slow), say(ACCEPT, again))).containsExactly(LOCK_LOST, APPLIED);
    }

    @Test
    void lockLastsAsLongAsTheRequestSays() {
        log.append(0, 1);
        value(log.queues.receive(
                QUEUE, new Acknowledgements(List.of(), Optional.of(Duration.ofHours(1))), page(1, 100)));

        log.env.passes(Duration.ofHours(1));
        assertThat(log.receive(1).records()).isEmpty();
        log.env.passes(Duration.ofSeconds(3));
        assertThat(log.receive(1).records()).hasSize(1);
    }

    @Test
    void recordsThatDoNotFitIntoThePageCostNoDelivery() {
        log.append(log.sized(60), log.sized(60), log.sized(60));

        Received small = value(log.queues.receive(QUEUE, all(), page(3, 100)));
        Received rest = log.receive(3, say(ACCEPT, small));

        assertThat(offsets(small)).containsExactly(0L);
        assertThat(offsets(rest)).containsExactly(1L, 2L);
        assertThat(deliveryCounts(rest)).containsExactly(1, 1);
    }

    @Test
    void lockDoesNotAcceptRecordsThatALostCorrectionHasLeftInItsLease() {
        log.append(log.sized(60), log.sized(60));
        log.faults.lose(log::isShareUpdate, 2, Loss.NO_EFFECT);
        Received small = value(log.queues.receive(QUEUE, all(), page(2, 100)));

        log.acknowledge(say(ACCEPT, small));
        log.env.passes(EXPIRY);

        assertThat(offsets(log.receive(2))).containsExactly(1L);
    }

    @Test
    void recordAboveThePageComesWithoutContent() {
        log.append(log.sized(500));

        RangeRecord found = value(log.queues.receive(QUEUE, all(), page(1, 100)))
                .records()
                .get(0)
                .found();

        assertThat(found.isTooLarge()).isTrue();
        assertThat(found.record().value()).isEmpty();
    }

    @Test
    void failedReadGivesAnErrorAndCostsNoDelivery() {
        log.append(0, 2);
        log.faults.fail(StoreCall::isForObjects);
        for (int i = 0; i < 6; i++) {
            assertRefused(log.tryToReceive(2), KafkaError.KAFKA_STORAGE_ERROR, "");
        }

        log.faults.heal();

        assertThat(deliveryCounts(log.receive(2))).containsExactly(1, 1);
    }

    /** A limit of 3 ends each lease with a batch. With more, sound records share a lease with damaged ones. */
    @ParameterizedTest
    @CsvSource({"3, true", "3, false", "4, true", "500, false"})
    void damagedBatchIsNeitherSkippedNorGivenUpUntilASeek(int limit, boolean hasDeadLetters) {
        if (hasDeadLetters) {
            log.configure("errors.deadletterqueue.topic.name", QueueTestLog.DEAD_LETTERS);
        }
        for (int i = 0; i < 4; i++) {
            log.append(0, 3);
        }
        log.damageBatch(1);
        List<Long> accepted = new ArrayList<>();

        for (int i = 0; i < 20; i++) {
            if (log.tryToReceive(limit) instanceof ResultOrError.Success<Received> got) {
                accepted.addAll(offsets(got.value()));
                log.acknowledge(say(ACCEPT, got.value()));
            }
            log.env.passes(EXPIRY);
        }

        assertRefused(log.tryToReceive(limit), KafkaError.CORRUPT_MESSAGE, "offset 3");
        assertThat(accepted).startsWith(0L, 1L, 2L).doesNotContain(3L, 4L, 5L);
        assertThat(log.status().partitions())
                .containsExactly(new QueueStatus.Partition(0, 3, 12 - accepted.size(), 0, 0, 0, 0));
        value(log.admin.seek(QUEUE, 0, 6));
        assertThat(offsets(log.receive(10))).containsExactly(6L, 7L, 8L, 9L, 10L, 11L);
    }

    @Test
    void recordsBehindADamagedBatchAreDeliveredIfTheyGetALeaseOfTheirOwn() {
        log.append(0, 3);
        log.append(0, 3);
        log.damageBatch(0);
        assertRefused(log.tryToReceive(3), KafkaError.CORRUPT_MESSAGE, "offset 0");

        Received later = log.receive(6);

        assertThat(offsets(later)).containsExactly(3L, 4L, 5L);
        assertRefused(log.tryToReceive(6, say(ACCEPT, later)), KafkaError.CORRUPT_MESSAGE, "offset 0");
        assertThat(log.status().partitions()).containsExactly(new QueueStatus.Partition(0, 0, 3, 0, 0, 0, 0));
    }

    @Test
    void claimWithALostReplyIsFoundByItsToken() {
        log.append(0, 4);
        log.faults.lose(log::isShareUpdate, 1, Loss.LOST_REPLY);

        assertThat(offsets(log.receive(2))).containsExactly(0L, 1L);
        assertThat(log.status().partitions().get(0).held()).isEqualTo(2);
    }

    @Test
    void claimThatLandsAnHourLateCostsItsRecordsOneDelivery() {
        log.append(0, 4);
        List<Supplier<?>> late = new ArrayList<>();
        log.faults.delayWith(late::add).lose(log::isShareUpdate, 1, Loss.LATE);
        log.acknowledge(say(ACCEPT, log.receive(2)));
        log.env.passes(Duration.ofHours(1));

        assertThat(late.get(0).get()).isInstanceOf(ConditionalWriteResult.Applied.class);
        Received again = log.receive(2);

        assertThat(offsets(again)).containsExactly(2L, 3L);
        assertThat(deliveryCounts(again)).containsExactly(2, 2);
    }

    @Test
    void workerThatLosesTheRaceForTheLastRecordsGetsTheRest() {
        log.append(0, 3);
        log.faults.beforeFirst(
                log::isShareUpdate, () -> value(log.env.process().queues().receive(QUEUE, all(), page(2, 100))));

        assertThat(offsets(log.receive(3))).containsExactly(2L);
    }

    @Test
    void readCommittedWaitsForATransactionAndPassesOverItIfItIsAborted() {
        log.configure("share.isolation.level", "read_committed");
        Consumer<Boolean> end = log.begin(400);
        log.append(0, 1);
        assertThat(log.receive(2).records()).isEmpty();

        end.accept(false);
        Received after = log.receive(2);

        assertThat(offsets(after)).containsExactly(400L);
        log.acknowledge(say(ACCEPT, after));
        assertThat(log.status().lag()).isZero();
    }

    @Test
    void queueThatRetentionHasOvertakenCountsWhatItSkips() {
        log.append(0, 10);
        log.receive(2);
        log.env.deleteBefore(TopicEnvironment.partition(0), 8);
        log.env.passes(EXPIRY);

        Received rest = log.receive(5);
        log.acknowledge(say(ACCEPT, rest));

        assertThat(offsets(rest)).containsExactly(8L, 9L);
        assertThat(log.status().partitions()).containsExactly(new QueueStatus.Partition(0, 10, 0, 0, 0, 8, 0));
    }

    @Test
    void releasedRecordsThatRetentionTakesAreSkippedBeforeAndAfterAWorkerPassesThem() {
        log.append(0, 30);
        log.acknowledge(say(RELEASE, log.receive(20)));
        log.env.deleteBefore(TopicEnvironment.partition(0), 30);
        QueueStatus.Partition allSkipped = new QueueStatus.Partition(0, 30, 0, 0, 0, 30, 0);

        assertThat(log.status().partitions()).containsExactly(allSkipped);
        assertThat(log.receive(1).records()).isEmpty();
        assertThat(log.status().partitions()).containsExactly(allSkipped);
        assertThat(ShareItem.decode(log.shareKey(0), log.shareItem()).skipped()).isEqualTo(30);
    }

    @Test
    void recordsThatDoNotFitIntoThePageAreFreeForOtherWorkersAtOnce() {
        for (int i = 0; i < 10; i++) {
            log.append(log.sized(900));
        }

        List<Received> answers = Stream.generate(() -> value(log.queues.receive(QUEUE, all(), page(10, 4_000))))
                .limit(3)
                .toList();

        assertThat(answers.stream().map(QueueTestLog::offsets))
                .containsExactly(List.of(0L, 1L, 2L, 3L), List.of(4L, 5L, 6L, 7L), List.of(8L, 9L));
        assertThat(answers).flatMap(QueueTestLog::deliveryCounts).containsOnly(1);
    }

    @Test
    void listenerLearnsOfEachStoredEventOnceAlsoAfterAConflict() {
        log.configure("errors.deadletterqueue.topic.name", QueueTestLog.DEAD_LETTERS);
        Map<QueueEvent, Long> counts = new EnumMap<>(QueueEvent.class);
        log.queues.onEvents((_, event, offsets) -> counts.merge(event, offsets, Long::sum));
        log.append(0, 12);
        log.env.deleteBefore(TopicEnvironment.partition(0), 2);
        Received got = log.receive(10);
        log.faults.beforeFirst(
                log::isShareUpdate, () -> log.env.process().queues().acknowledge(QUEUE, all(say(ACCEPT, got, 11L))));

        log.acknowledge(say(ACCEPT, got, 2L, 3L, 4L), say(RELEASE, got, 5L, 6L), say(REJECT, got, 7L), say(RENEW, got));
        log.acknowledge(say(ACCEPT, got, 2L));
        log.env.passes(EXPIRY);
        log.receive(1);

        assertThat(counts)
                .isEqualTo(Map.of(
                        QueueEvent.SKIPPED, 2L,
                        QueueEvent.ACCEPTED, 3L,
                        QueueEvent.RELEASED, 2L,
                        QueueEvent.REJECTED, 1L,
                        QueueEvent.DEAD_LETTER, 1L,
                        QueueEvent.RENEWED, 3L,
                        QueueEvent.EXPIRED, 3L));
    }

    @Test
    void resultsAreInTheOrderOfTheRequestAcrossPartitions() {
        QueueTestLog two = new QueueTestLog(2).created();
        two.append(0, 1);
        two.append(1, 1);
        Received first = two.receive(1);
        Received second = two.receive(1);

        assertThat(two.receive(1, say(ACCEPT, first), say(RENEW, second), say(RELEASE, first))
                        .results())
                .containsExactly(APPLIED, APPLIED, FINISHED);
    }

    @Test
    void workerWithABacklogInOnePartitionAlsoServesTheOther() {
        QueueTestLog two = new QueueTestLog(2).created();
        two.append(0, 500);
        Received got = two.receive(1);
        two.append(1, 1);

        for (int i = 0; i < 400 && got.records().get(0).found().partition() == 0; i++) {
            got = two.receive(1, say(ACCEPT, got));
        }

        assertThat(got.records().get(0).found().partition()).isEqualTo(1);
    }

    @Test
    void damagedShareItemFailsAReceiveOnlyIfNoOtherPartitionHasRecords() {
        QueueTestLog two = new QueueTestLog(2).created();
        two.env
                .items()
                .update(
                        two.shareKey(0),
                        ItemUpdate.builder().remove(AttributePath.of("span")).build());
        two.append(1, 8);

        for (long offset = 0; offset < 8; offset++) {
            assertThat(offsets(two.receive(1))).containsExactly(offset);
        }
        assertRefused(two.tryToReceive(1), KafkaError.KAFKA_STORAGE_ERROR, "Q#billing");
    }

    @Test
    void restoredTableDeliversAgainWhatWasAcceptedLater() {
        log.append(0, 4);
        Received before = log.receive(2);
        Item backup = log.shareItem();
        Received after = log.receive(2, say(ACCEPT, before));

        log.env.items().put(log.shareKey(0), backup, List.of());
        log.env.passes(EXPIRY);

        assertThat(offsets(log.receive(4))).containsExactly(0L, 1L, 2L, 3L);
        assertThat(log.acknowledge(say(ACCEPT, after))).containsExactly(LOCK_LOST);
    }

    @ParameterizedTest
    @ValueSource(ints = {-3_600, -40, 40, 3_600})
    void processWithAWrongClockTakesALockNeitherEarlyNorLate(int skewSeconds) {
        log.append(0, 1);
        log.receive(1);
        Clock wrong = Clock.offset(log.env.clock(), Duration.ofSeconds(skewSeconds));
        QueueService other = log.env
                .process(StoreInterceptor.NONE, new RuntimeEnvironment(wrong, new Random(1), _ -> {}, Runnable::run))
                .queues();

        log.env.passes(Duration.ofSeconds(30));
        assertThat(value(other.receive(QUEUE, all(), page(1, 100))).records()).isEmpty();
        log.env.passes(Duration.ofSeconds(4));
        assertThat(value(other.receive(QUEUE, all(), page(1, 100))).records()).hasSize(1);
    }
}
