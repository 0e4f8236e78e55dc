package io.tidemark.transaction;

import static io.tidemark.simulation.TopicEnvironment.value;
import static io.tidemark.transaction.TestTransactionalProducer.error;
import static io.tidemark.transaction.TestTransactionalProducer.visible;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.TransactionItem;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.producer.ProducerIds;
import io.tidemark.producer.TransactionalId;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ItemKey;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests complete transactions while no process crashes and the store does not fail. */
final class TransactionCoordinatorTest {
    private final TopicEnvironment env = TopicEnvironment.inMemory(3);
    private final TestProcess process = env.process();

    @Test
    void readersSeeCommittedTransactionsButNoAbortedOnes() {
        TestTransactionalProducer client = TestTransactionalProducer.started(process);
        client.sendAll(Map.of(0, "a", 1, "b"));
        client.send(0, "c");
        assertThat(visible(process, 0)).isEmpty();
        value(client.commit());
        client.sendAll(Map.of(0, "d", 2, "e"));
        value(client.abort());

        assertThat(visible(process, 0)).containsExactly("a.0", "c.0");
        assertThat(visible(process, 1)).containsExactly("b.0");
        assertThat(visible(process, 2)).isEmpty();
        assertThat(env.head(0).lastStableOffset())
                .isEqualTo(env.head(0).offsets().high());
    }

    @Test
    void lastStableOffsetStopsAtTheFirstOpenTransaction() {
        TestTransactionalProducer client = TestTransactionalProducer.started(process);
        value(client.send(0, "a"));
        value(client.commit());
        value(client.send(0, "b"));

        assertThat(env.head(0).lastStableOffset()).isEqualTo(2);
        assertThat(TestTransactionalProducer.committed(process, 0).lastStableOffset())
                .isEqualTo(2);
        assertThat(visible(process, 0)).containsExactly("a.0");
    }

    @Test
    void commitReturnsTheNextEpochAndResetsTheSequence() {
        TestTransactionalProducer client = TestTransactionalProducer.started(process);
        ProducerEpoch first = client.epoch();
        value(client.send(0, "a"));

        EndTransactionResult ended = value(client.commit());

        assertThat(ended)
                .isEqualTo(new EndTransactionResult(
                        "CompleteCommit", new ProducerEpoch(first.producerId(), (short) (first.epoch() + 1))));
        assertThat(value(client.send(0, "b")).baseOffset()).isEqualTo(2);
    }

    @Test
    void endTransactionIsIdempotent() {
        TestTransactionalProducer client = TestTransactionalProducer.started(process);
        value(client.send(0, "a"));
        EndTransactionRequest commit = client.request(true);
        EndTransactionResult first = value(process.endTransaction(commit));

        assertThat(value(process.endTransaction(commit))).isEqualTo(first);
        assertThat(value(env.process().endTransaction(commit))).isEqualTo(first);
        assertThat(error(process.endTransaction(client.request(false)))).isEqualTo(KafkaError.INVALID_TXN_STATE);
        assertThat(env.head(0).offsets().high()).isEqualTo(2);
    }

    @Test
    void emptyTransactionCanBeAbortedButNotCommitted() {
        TestTransactionalProducer client = TestTransactionalProducer.started(process);

        assertThat(error(client.commit())).isEqualTo(KafkaError.INVALID_TXN_STATE);
        assertThat(value(client.abort()).next().epoch()).isEqualTo((short) 1);
        assertThat(value(client.abort()).next().epoch()).isEqualTo((short) 2);
        assertThat(error(client.commit())).isEqualTo(KafkaError.INVALID_TXN_STATE);
    }

    @Test
    void newProducerFencesOldProducerWithOpenTransaction() {
        TestTransactionalProducer zombie = TestTransactionalProducer.started(process);
        value(zombie.send(0, "a"));
        TestTransactionalProducer newer = new TestTransactionalProducer(env.process());

        assertThat(error(newer.init())).isEqualTo(KafkaError.CONCURRENT_TRANSACTIONS);
        assertThat(value(newer.init()).epoch()).isEqualTo((short) 2);

        assertThat(error(zombie.send(0, "b"))).isEqualTo(KafkaError.INVALID_PRODUCER_EPOCH);
        assertThat(error(zombie.send(1, "b"))).isEqualTo(KafkaError.INVALID_PRODUCER_EPOCH);
        assertThat(error(zombie.commit())).isEqualTo(KafkaError.PRODUCER_FENCED);
        assertThat(error(zombie.abort())).isEqualTo(KafkaError.PRODUCER_FENCED);
        assertThat(error(zombie.initAgain())).isEqualTo(KafkaError.PRODUCER_FENCED);
        value(newer.send(0, "c"));
        value(newer.commit());
        assertThat(visible(process, 0)).containsExactly("c.0");
        assertThat(env.head(1).offsets().high()).isZero();
    }

    @Test
    void repeatedInitProducerRequestReturnsTheSameEpoch() {
        TestTransactionalProducer client = TestTransactionalProducer.started(process);
        long id = client.epoch().producerId();
        TestTransactionalProducer lost = client.on(env.process());
        value(client.initAgain());
        value(lost.initAgain());

        assertThat(lost.epoch()).isEqualTo(client.epoch()).hasToString(id + ".1");
    }

    /**
     * Two concurrent InitProducerId requests try to store the same new epoch. Only one may succeed, or two producers
     * would share an epoch.
     */
    @Test
    void slowerOfTwoConcurrentInitProducerRequestsGetsARetriableError() {
        TestTransactionalProducer first = TestTransactionalProducer.started(process);
        TestTransactionalProducer other = first.on(env.process());
        FaultInjector faults = new FaultInjector()
                .beforeFirst(
                        call -> call.kind() == StoreCall.CallType.PUT
                                && call.key().startsWith("X#"),
                        () -> assertThat(value(other.init()))
                                .hasToString(first.epoch().producerId() + ".1"));

        assertThat(error(first.on(env.process(faults)).init())).isEqualTo(KafkaError.CONCURRENT_TRANSACTIONS);

        assertThat(faults.triggered()).isTrue();
        value(other.send(0, "a"));
    }

    @Test
    void producerContinuesWithNewProducerIdWhenItsEpochIsExhausted() {
        TestTransactionalProducer client = TestTransactionalProducer.started(process);
        setEpoch(ProducerEpoch.LAST);
        TestTransactionalProducer last = new TestTransactionalProducer(env.process());
        value(last.init());
        long second = last.epoch().producerId();
        assertThat(last.epoch().epoch()).isZero();
        assertThat(second).isNotEqualTo(client.epoch().producerId()).matches(ProducerIds::isSecret);
        setEpoch((short) (ProducerEpoch.LAST - 1));
        TestTransactionalProducer old = TestTransactionalProducer.started(env.process());
        assertThat(old.epoch()).hasToString(second + "." + ProducerEpoch.LAST);
        value(old.send(0, "a"));
        EndTransactionRequest commit = old.request(true);

        EndTransactionResult ended = value(old.commit());

        assertThat(ended.next().epoch()).isZero();
        assertThat(ended.next().producerId()).isNotEqualTo(second).matches(ProducerIds::isSecret);
        assertThat(value(process.endTransaction(commit))).isEqualTo(ended);
        value(old.send(0, "b"));
        value(old.commit());
        assertThat(visible(process, 0)).containsExactly("a.0", "b.0");
        assertThat(error(client.send(0, "c"))).isEqualTo(KafkaError.INVALID_PRODUCER_ID_MAPPING);
    }

    private void setEpoch(short epoch) {
        ItemKey key = TransactionItem.key(new TransactionalId(TestTransactionalProducer.ID));
        TransactionItem item = TransactionItem.decode(key, env.items().get(key).orElseThrow());
        ProducerEpoch next = new ProducerEpoch(item.next().producerId(), epoch);
        env.items()
                .put(
                        key,
                        item.with(next, item.state())
                                .withRevision(item.changedAt(), item.revision() + 1)
                                .encode(),
                        List.of());
    }

    /**
     * Columns: commit (true) or abort; expected head updates; expected new items that record an abort. Both counts are
     * for one transaction in one partition.
     */
    @ParameterizedTest
    @CsvSource({"true, 2, 0", "false, 3, 1"})
    void storeCallsPerTransactionDoNotGrowWithNumberOfTransactions(
            boolean committed, int headUpdates, int abortedItems) {
        FaultInjector faults = new FaultInjector();
        TestTransactionalProducer client = TestTransactionalProducer.started(env.process(faults));
        for (int i = 0; i < 60; i++) {
            int before = faults.calls().size();
            client.sendAll(Map.of(0, "a", 1, "b")).forEach(TopicEnvironment::value);
            value(client.end(committed));
            List<StoreCall> calls =
                    faults.calls().subList(before, faults.calls().size());
            boolean seals = calls.stream().anyMatch(call -> call.key().contains(" B#"));
            if (i > 0 && !seals) {
                assertThat(calls)
                        .filteredOn(call -> !call.isWrite())
                        .as("%s", i)
                        .isEmpty();
                assertThat(calls)
                        .filteredOn(call -> call.key().startsWith("X#"))
                        .hasSize(3);
                assertThat(calls).filteredOn(StoreCall::isHeadUpdate).hasSize(2 * headUpdates);
                assertThat(calls).filteredOn(call -> call.key().contains(" A#")).hasSize(2 * abortedItems);
                assertThat(calls)
                        .filteredOn(call -> call.kind() == StoreCall.CallType.PUT_OBJECT)
                        .hasSize(1);
                assertThat(calls).hasSize(3 + 2 * headUpdates + 2 * abortedItems + 1);
            }
        }
    }

    @Test
    void secondAppendInATransactionNeedsOnlyOneObjectPutAndOneItemUpdate() {
        FaultInjector faults = new FaultInjector();
        TestTransactionalProducer client = TestTransactionalProducer.started(env.process(faults));
        value(client.send(0, "a"));
        int before = faults.calls().size();
        value(client.send(0, "b"));

        assertThat(faults.calls().subList(before, faults.calls().size()))
                .extracting(StoreCall::kind)
                .containsExactly(StoreCall.CallType.PUT_OBJECT, StoreCall.CallType.UPDATE);
    }

    @Test
    void allocating1500UniqueProducerIdsNeedsAtMostFourStoreCalls() {
        FaultInjector faults = new FaultInjector();
        List<TestProcess> processes = List.of(env.process(faults), env.process());
        Set<Long> given = new HashSet<>();
        for (int i = 0; i < 1_500; i++) {
            for (TestProcess each : processes) {
                assertThat(given.add(idempotent(each))).isTrue();
            }
        }
        assertThat(faults.calls()).hasSizeLessThanOrEqualTo(4);
        processes.get(0).log().transactions().dropCachedState();
        assertThat(given.add(idempotent(processes.get(0)))).isTrue();
        assertThat(faults.calls()).hasSizeLessThanOrEqualTo(5);
    }

    private static long idempotent(TestProcess each) {
        ProducerEpoch producer =
                value(each.initProducer(InitProducerIdParameters.begin(Optional.empty(), Duration.ZERO)));
        assertThat(producer.epoch()).isZero();
        return producer.producerId();
    }

    @Test
    void describeReturnsStateAndPartitionsOfOpenTransaction() {
        TestTransactionalProducer client = TestTransactionalProducer.started(process);
        client.sendAll(Map.of(2, "a", 0, "b"));

        TransactionDescription open = value(process.describeTransaction(TestTransactionalProducer.ID));

        assertThat(open.state()).isEqualTo("Ongoing");
        assertThat(open.partitions()).extracting(TopicPartition::toString).containsExactly("orders-0", "orders-2");
        assertThat(open.startedAt()).contains(env.clock().instant());
        assertThat(value(process.transactions(Optional.empty())).transactions()).containsExactly(open);
        assertThat(error(process.describeTransaction("none"))).isEqualTo(KafkaError.TRANSACTIONAL_ID_NOT_FOUND);
    }

    @Test
    void transactionCommitsAfterItsTopicWasDeletedAndCreatedAgain() {
        TestTransactionalProducer client = TestTransactionalProducer.started(process);
        value(client.send(0, "a"));
        value(process.topics().delete(TopicEnvironment.TOPIC));
        env.create(TopicEnvironment.TOPIC, 1);
        TestTransactionalProducer onNew = new TestTransactionalProducer(env.process(), client.epoch());
        value(onNew.send(0, "b"));

        assertThat(value(process.describeTransaction(TestTransactionalProducer.ID))
                        .partitions())
                .containsExactly(TopicEnvironment.partition(0));
        value(onNew.commit());
        assertThat(visible(env.process(), 0)).containsExactly("b.0");
    }

    @Test
    void transactionalIdsWithUnusualUnicodeCharactersAreListed() {
        List<String> ids = List.of("\u0000", "z", "\uFF5E", "\uDBFF\uDFFF".repeat(TransactionalId.MAX_SIZE_BYTES / 4));
        ids.forEach(id -> value(init(process, id, 1)));

        assertThat(value(process.transactions(Optional.empty())).transactions())
                .extracting(TransactionDescription::transactionalId)
                .isEqualTo(ids);
    }

    @Test
    void paginatedListingReturnsAllTransactionsInOrder() {
        List<String> ids =
                IntStream.range(1_000, 1_250).mapToObj(i -> "id-" + i).toList();
        ids.forEach(id -> value(init(process, id, 1)));

        List<String> listed = new ArrayList<>();
        Optional<String> after = Optional.empty();
        do {
            TransactionDescription.Page page = value(process.transactions(after));
            page.transactions().forEach(found -> listed.add(found.transactionalId()));
            after = page.next();
        } while (after.isPresent());
        assertThat(listed).isEqualTo(ids);
    }

    @Test
    void invalidRequestsReturnTheSameErrorAsKafkaAndStoreNothing() {
        TestTransactionalProducer client = TestTransactionalProducer.started(process);
        FaultInjector faults = new FaultInjector();
        TestProcess watched = env.process(faults);
        assertThat(error(init(watched, "", 60_000))).isEqualTo(KafkaError.INVALID_REQUEST);
        assertThat(error(init(watched, "x".repeat(513), 60_000))).isEqualTo(KafkaError.INVALID_REQUEST);
        assertThat(error(init(watched, "t", 0))).isEqualTo(KafkaError.INVALID_TRANSACTION_TIMEOUT);
        assertThat(error(init(watched, "t", 900_001))).isEqualTo(KafkaError.INVALID_TRANSACTION_TIMEOUT);
        assertThat(error(end(watched, "none", 0, 0))).isEqualTo(KafkaError.INVALID_PRODUCER_ID_MAPPING);
        assertThat(error(end(watched, TestTransactionalProducer.ID, 5, 0)))
                .isEqualTo(KafkaError.INVALID_PRODUCER_ID_MAPPING);
        assertThat(error(end(
                        watched, TestTransactionalProducer.ID, client.epoch().producerId(), -1)))
                .isEqualTo(KafkaError.PRODUCER_FENCED);
        assertThat(error(end(
                        watched, TestTransactionalProducer.ID, client.epoch().producerId(), 1)))
                .isEqualTo(KafkaError.PRODUCER_FENCED);
        assertThat(error(end(
                        watched, TestTransactionalProducer.ID, client.epoch().producerId(), 0)))
                .isEqualTo(KafkaError.INVALID_TXN_STATE);
        TestTransactionalProducer old = client.on(env.process(faults));
        value(client.abort());
        assertThat(error(old.send(0, "a"))).isEqualTo(KafkaError.INVALID_PRODUCER_EPOCH);

        assertThat(faults.calls()).isNotEmpty().noneMatch(StoreCall::isWrite);
    }

    private static ResultOrError<ProducerEpoch> init(TestProcess process, String id, long timeoutMs) {
        return process.initProducer(InitProducerIdParameters.begin(Optional.of(id), Duration.ofMillis(timeoutMs)));
    }

    private static ResultOrError<EndTransactionResult> end(TestProcess process, String id, long producerId, int epoch) {
        return process.endTransaction(new EndTransactionRequest(id, producerId, epoch, true));
    }
}
