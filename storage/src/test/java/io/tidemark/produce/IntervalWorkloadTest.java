package io.tidemark.produce;

import static io.tidemark.produce.SimulatedServer.INTERVAL;
import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static io.tidemark.simulation.RawBatchBuilder.transactional;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.ResultOrError;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.EndTransactionResult;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Counts the requests that ten producers with random arrivals cause. The producers are a model of Kafka's Java client,
 * in simulated time. {@code benchmarks/aws-bill.sh} measures the same workloads with real clients.
 */
final class IntervalWorkloadTest {
    private static final int PRODUCERS = 10;
    private static final int WINDOW = 5;
    private static final Duration LINGER = Duration.ofMillis(5);
    private static final Duration TRANSACTION = Duration.ofMillis(100);
    private static final int INTERVALS = 10;

    private final Random random = new Random(26);
    private int requests;

    @ParameterizedTest
    @CsvSource({"1000, 24, false", "5000, 100, false", "1000, 24, true"})
    void busyProducersCauseOneFlushInEachIntervalAndAreHardlyEverPrompt(
            int recordsPerSecond, int partitions, boolean transactional) throws InterruptedException {
        SimulatedServer server = new SimulatedServer(partitions, INTERVAL);
        // From this time, the run ends before the first probe. FlushScheduleTest counts what probes cost.
        server.env.passes(INTERVAL);
        List<Producer> producers = IntStream.range(0, PRODUCERS)
                .mapToObj(number -> new Producer(server, partitions, number, transactional))
                .toList();
        double recordsPerLinger = recordsPerSecond * LINGER.toMillis() / 1_000.0 / PRODUCERS;

        server.run(() -> {
            for (long i = 0; i < INTERVAL.multipliedBy(INTERVALS).dividedBy(LINGER); i++) {
                producers.forEach(producer -> producer.step(poisson(recordsPerLinger)));
                server.time.sleep(LINGER);
            }
        });

        assertThat(requests).isGreaterThan(100);
        assertThat(server.writer.promptRequests() * 100).isLessThan(requests);
        assertThat(server.uploads()).isBetween(INTERVALS / 2L, INTERVALS + 1L);
        long updatesPerPartition = transactional ? 2 * (INTERVALS + 1) : INTERVALS + 1;
        long seals = server.calls.calls().stream()
                .filter(call -> call.kind() == CallType.PUT && call.key().contains("B#"))
                .count();
        assertThat(server.headUpdates() - seals).isLessThanOrEqualTo(partitions * updatesPerPartition);
    }

    private int poisson(double mean) {
        int count = 0;
        for (double time = random.nextExponential(); time < mean; time += random.nextExponential()) {
            count++;
        }
        return count;
    }

    /** Sends all its buffered records with one request, whenever it has fewer than five unanswered requests. */
    private final class Producer {
        private final SimulatedServer server;
        private final String connection;
        private final Optional<String> transactionalId;
        private final int[] buffered;
        private final int[] sequences;
        private final List<CompletableFuture<List<ResultOrError<BatchAppendResult>>>> unanswered = new ArrayList<>();
        private Optional<CompletableFuture<ResultOrError<EndTransactionResult>>> commit = Optional.empty();
        private ProducerEpoch producer;
        private Instant begun;

        Producer(SimulatedServer server, int partitions, int number, boolean transactional) {
            this.server = server;
            this.connection = "producer-" + number;
            this.transactionalId = Optional.of(connection).filter(id -> transactional);
            this.buffered = new int[partitions];
            this.sequences = new int[partitions];
            this.producer = value(server.env
                    .process()
                    .initProducer(InitProducerIdParameters.begin(transactionalId, Duration.ofMinutes(1))));
            this.begun = server.env.now();
        }

        void step(int newRecords) {
            while (!unanswered.isEmpty() && unanswered.get(0).isDone()) {
                unanswered.remove(0).join().forEach(TopicEnvironment::value);
            }
            if (commit.filter(CompletableFuture::isDone).isPresent()) {
                producer = value(commit.get().join()).next();
                commit = Optional.empty();
                begun = server.env.now();
                Arrays.fill(sequences, 0);
            }
            boolean isSending = transactionalId.isEmpty() || server.env.now().isBefore(begun.plus(TRANSACTION));
            if (isSending) {
                random.ints(newRecords, 0, buffered.length).forEach(partition -> buffered[partition]++);
            }
            if (Arrays.stream(buffered).sum() > 0 && unanswered.size() < WINDOW) {
                send();
            } else if (!isSending && unanswered.isEmpty() && commit.isEmpty()) {
                commit = Optional.of(server.end(
                        new EndTransactionRequest(connection, producer.producerId(), producer.epoch(), true)));
            }
        }

        private void send() {
            List<PartitionBatch> batches = new ArrayList<>();
            for (int partition = 0; partition < buffered.length; partition++) {
                if (buffered[partition] > 0) {
                    var sequence = idAndSequence(producer.producerId(), producer.epoch(), sequences[partition]);
                    long[] timestamps = new long[buffered[partition]];
                    String value = "v".repeat(1_000);
                    batches.add(new PartitionBatch(
                            TopicEnvironment.partition(partition),
                            transactionalId.isPresent()
                                    ? transactional(sequence, value, timestamps)
                                    : idempotent(sequence, value, timestamps)));
                    sequences[partition] += buffered[partition];
                    buffered[partition] = 0;
                }
            }
            requests++;
            unanswered.add(server.send(connection, new ProduceRequest(transactionalId, batches)));
        }
    }
}
