package io.tidemark.simulation.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.run.SimulatedProcess;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.EndTransactionResult;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Simulated producer that writes transactions, and commits, aborts or abandons them. Another producer may fence it.
 * Used by one thread.
 *
 * <p>Some instances act like clients before Kafka 4.0: they send AddPartitionsToTxn, and keep their epoch across
 * transactions.
 */
final class TransactionalProducer implements Runnable {
    private static final int TRANSACTIONS = 7;
    private static final int MAX_SENDS = 300;
    private static final Set<KafkaError> RETRIABLE = Set.of(
            KafkaError.KAFKA_STORAGE_ERROR,
            KafkaError.REQUEST_TIMED_OUT,
            KafkaError.NOT_LEADER_OR_FOLLOWER,
            KafkaError.CONCURRENT_TRANSACTIONS,
            KafkaError.COORDINATOR_NOT_AVAILABLE);
    private static final Set<KafkaError> FENCED = Set.of(
            KafkaError.INVALID_PRODUCER_EPOCH,
            KafkaError.PRODUCER_FENCED,
            KafkaError.INVALID_PRODUCER_ID_MAPPING,
            // A partition returns this error if it has forgotten this producer, because the producer was idle for too
            // long.
            KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER,
            KafkaError.INVALID_TXN_STATE);

    private final String name;
    private final String transactionalId;
    private final List<SimulatedProcess> processes;
    private final TransactionSimulationModel model;
    private final Random random;
    private final boolean isOlder;
    private final Set<Integer> added = new HashSet<>();
    private final SimulatedBatchBuilder batches;
    private final Map<Integer, Integer> nextSequence = new HashMap<>();
    private final List<ProducerEpoch> former = new ArrayList<>();
    private Optional<ProducerEpoch> current = Optional.empty();

    /** @param processes other actors may use all but the first of them */
    TransactionalProducer(
            String name,
            String transactionalId,
            List<SimulatedProcess> processes,
            TransactionSimulationModel model,
            SimulatedBatchBuilder batches) {
        this.name = name;
        this.transactionalId = transactionalId;
        this.processes = processes;
        this.model = model;
        this.random = batches.random();
        this.isOlder = random.nextBoolean();
        this.batches = batches;
    }

    @Override
    public void run() {
        for (int i = 0; i < TRANSACTIONS; i++) {
            if (current.isEmpty() || random.nextInt(10) == 0) {
                init();
            }
            ProducerEpoch transaction = current.orElseThrow();
            if (write(transaction)) {
                end(transaction);
            }
            added.clear();
            former.add(transaction);
            if (random.nextInt(3) == 0) {
                actAsZombie(former.get(random.nextInt(former.size())));
            }
        }
    }

    private void end(ProducerEpoch transaction) {
        switch (random.nextInt(8)) {
            case 0 -> abandon();
            case 1 -> {
                for (int i = 0; i < random.nextInt(40); i++) {
                    process().ask(log -> TopicEnvironment.list(log, 0, 0));
                }
                end(transaction, random.nextBoolean());
            }
            case 2, 3 -> end(transaction, false);
            default -> end(transaction, true);
        }
    }

    private void abandon() {
        current = Optional.empty();
        nextSequence.clear();
    }

    private void begin(ProducerEpoch next) {
        model.coordinator().given(next, name);
        if (!current.equals(Optional.of(next))) {
            nextSequence.clear();
        }
        current = Optional.of(next);
    }

    private void init() {
        Duration timeout = Duration.ofMillis(1_000 + random.nextInt(30_000));
        for (int sends = 0; sends < MAX_SENDS; sends++) {
            boolean named = current.isPresent() && random.nextBoolean();
            Optional<ProducerEpoch> namedProducer = named ? current : Optional.empty();
            InitProducerIdParameters request = new InitProducerIdParameters(
                    Optional.of(transactionalId),
                    timeout,
                    namedProducer.map(ProducerEpoch::producerId),
                    namedProducer.map(known -> (int) known.epoch()));
            // The allocator of producer ids holds a lock during its store call, so only one actor may use it.
            SimulatedProcess unshared = processes.get(0);
            Optional<ResultOrError<ProducerEpoch>> answer = unshared.ask(log -> log.initProducer(request));
            if (answer.isPresent() && answer.get() instanceof ResultOrError.Success<ProducerEpoch> success) {
                begin(success.value());
                return;
            }
            if (answer.flatMap(TransactionalProducer::fatal).isPresent()) {
                assertFenced(current.orElseThrow(), answer.get());
                abandon();
            }
        }
        throw new AssertionError("no epoch for " + transactionalId);
    }

    /**
     * Writes random batches in the transaction.
     *
     * @return false if a batch was rejected, because another producer or maintenance has already ended the transaction
     */
    private boolean write(ProducerEpoch transaction) {
        int requests = 1 + random.nextInt(4);
        for (int i = 0; i < requests; i++) {
            SortedMap<Integer, SimulatedBatchBuilder.BatchWithValues> unacknowledged = new TreeMap<>();
            for (int j = 0; j <= random.nextInt(2); j++) {
                unacknowledged.computeIfAbsent(
                        random.nextInt(model.partitionCount()), partition -> next(transaction, partition));
            }
            if (!addPartitions(transaction, unacknowledged.keySet()) || !send(transaction, unacknowledged)) {
                abandon();
                return false;
            }
        }
        return true;
    }

    /** Adds new partitions to the transaction, as older clients do. Returns false if the producer was fenced. */
    private boolean addPartitions(ProducerEpoch transaction, Set<Integer> partitions) {
        if (!isOlder || added.containsAll(partitions)) {
            return true;
        }
        List<TopicPartition> names =
                partitions.stream().map(TopicEnvironment::partition).toList();
        for (int sends = 0; sends < MAX_SENDS; sends++) {
            Optional<ResultOrError<TopicPartition>> answer = process()
                    .ask(log -> log.addToTransaction(transactionalId, transaction, names, RequestDeadline.NONE))
                    .map(answers -> answers.get(0));
            if (answer.isPresent() && answer.get() instanceof ResultOrError.Success) {
                added.addAll(partitions);
                return true;
            }
            if (answer.flatMap(TransactionalProducer::fatal).isPresent()) {
                assertFenced(transaction, answer.get());
                return false;
            }
        }
        throw new AssertionError("never added: " + names);
    }

    private SimulatedBatchBuilder.BatchWithValues next(ProducerEpoch transaction, int partition) {
        int sequence = nextSequence.getOrDefault(partition, 0);
        SimulatedBatchBuilder.BatchWithValues sent = batches.transactional(transaction, sequence);
        nextSequence.put(partition, sequence + sent.values().size());
        return sent;
    }

    private boolean send(
            ProducerEpoch transaction, SortedMap<Integer, SimulatedBatchBuilder.BatchWithValues> unacknowledged) {
        Map<Integer, ResultOrError<BatchAppendResult>> answers = Map.of();
        for (int sends = 0; sends < MAX_SENDS; sends++) {
            answers = produce(unacknowledged);
            for (Map.Entry<Integer, ResultOrError<BatchAppendResult>> answer : answers.entrySet()) {
                if (answer.getValue() instanceof ResultOrError.Success<BatchAppendResult> success) {
                    SimulatedBatchBuilder.BatchWithValues sent =
                            Objects.requireNonNull(unacknowledged.remove(answer.getKey()));
                    sent.acknowledged(
                            model.partition(answer.getKey()),
                            success.value().baseOffset(),
                            model.coordinator().newest(transaction));
                }
            }
            for (ResultOrError<BatchAppendResult> answer : answers.values()) {
                if (fatal(answer).isPresent()) {
                    assertFenced(transaction, answer);
                    return false;
                }
            }
            if (unacknowledged.isEmpty()) {
                return true;
            }
        }
        throw new AssertionError("never acknowledged: " + unacknowledged + " " + answers);
    }

    /**
     * Sends one produce request, and returns the answer for each partition. Returns an empty map if the process
     * crashed.
     */
    private Map<Integer, ResultOrError<BatchAppendResult>> produce(
            SortedMap<Integer, SimulatedBatchBuilder.BatchWithValues> sent) {
        List<PartitionBatch> request = new ArrayList<>();
        sent.forEach((partition, batch) ->
                request.add(new PartitionBatch(TopicEnvironment.partition(partition), batch.batch())));
        Optional<List<ResultOrError<BatchAppendResult>>> answers = process()
                .produce(
                        name,
                        List.of(new ProduceRequest(
                                Optional.of(transactionalId), request, !isOlder, RequestDeadline.NONE)))
                .map(results -> results.get(0));
        Map<Integer, ResultOrError<BatchAppendResult>> byPartition = new TreeMap<>();
        answers.ifPresent(success -> {
            for (int i = 0; i < success.size(); i++) {
                byPartition.put(request.get(i).partition().partition(), success.get(i));
            }
        });
        return byPartition;
    }

    private void end(ProducerEpoch transaction, boolean committed) {
        for (int sends = 0; sends < MAX_SENDS; sends++) {
            Optional<ResultOrError<EndTransactionResult>> answer = askForEnd(transaction, committed);
            if (answer.isPresent() && answer.get() instanceof ResultOrError.Success<EndTransactionResult> success) {
                assertThat(model.coordinator().newest(transaction).flatMap(model.coordinator()::decision))
                        .hasValue(committed);
                begin(success.value().next());
                return;
            }
            if (answer.flatMap(TransactionalProducer::fatal).isPresent()) {
                assertFenced(transaction, answer.get());
                abandon();
                return;
            }
        }
        throw new AssertionError("never ended: " + transaction);
    }

    private Optional<ResultOrError<EndTransactionResult>> askForEnd(ProducerEpoch transaction, boolean committed) {
        return process()
                .endTransaction(new EndTransactionRequest(
                        transactionalId, transaction.producerId(), transaction.epoch(), committed, !isOlder));
    }

    /**
     * Sends a Produce or EndTxn request with an old epoch, like a zombie producer. Produce must fail. EndTxn may
     * succeed only if it repeats the earlier commit or abort.
     */
    private void actAsZombie(ProducerEpoch epoch) {
        if (!model.coordinator().isEnded(epoch)) {
            return;
        }
        if (random.nextBoolean()) {
            int partition = random.nextInt(model.partitionCount());
            SimulatedBatchBuilder.BatchWithValues late = batches.transactional(epoch, random.nextInt(3));
            produce(new TreeMap<>(Map.of(partition, late)))
                    .values()
                    .forEach(answer -> assertThat(answer).as("zombie").isInstanceOf(ResultOrError.Failure.class));
            return;
        }
        boolean committed = random.nextBoolean();
        if (askForEnd(epoch, committed).orElse(ResultOrError.failure(KafkaError.REQUEST_TIMED_OUT, ""))
                instanceof ResultOrError.Success<EndTransactionResult> success) {
            assertThat(model.coordinator().newest(epoch).flatMap(model.coordinator()::decision))
                    .as("end of %s", epoch)
                    .hasValue(committed);
            model.coordinator().given(success.value().next(), name);
        }
    }

    private void assertFenced(ProducerEpoch epoch, ResultOrError<?> answer) {
        assertThat(model.coordinator().isOver(epoch))
                .as("%s is over: %s", epoch, answer)
                .isTrue();
    }

    /**
     * Returns the error in the answer if a retry cannot succeed. Returns an empty result if the request succeeded or
     * can be retried.
     */
    private static Optional<KafkaError> fatal(ResultOrError<?> answer) {
        if (!(answer instanceof ResultOrError.Failure<?> refused)) {
            return Optional.empty();
        }
        KafkaError error = refused.details().error();
        assertThat(RETRIABLE.contains(error) || FENCED.contains(error))
                .as("%s", answer)
                .isTrue();
        return Optional.of(error).filter(FENCED::contains);
    }

    private SimulatedProcess process() {
        return processes.get(random.nextInt(processes.size()));
    }
}
