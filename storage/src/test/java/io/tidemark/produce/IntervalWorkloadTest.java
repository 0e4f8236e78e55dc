package io.tidemark.produce;

import static io.tidemark.produce.SimulatedServer.INTERVAL;
import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static io.tidemark.simulation.RawBatchBuilder.transactional;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.pacing.EarlyFlushCause;
import io.tidemark.produce.pacing.SpeedProbe;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.SeededTestRunner;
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
 * Counts the requests that workloads 1 to 4 of docs/reference/prices.md cause. The producers are a model of Kafka's Java client,
 * in simulated time. {@code benchmarks/aws-bill.sh} measures the same workloads with real clients.
 */
@Exhaustive
final class IntervalWorkloadTest {
    private static final int WINDOW = 5;
    private static final Duration LINGER = Duration.ofMillis(5);
    private static final Duration TRANSACTION = Duration.ofMillis(100);
    private static final int WARM_UP_INTERVALS = 24;

    /** Two rounds of probes, and the updates between two seals. */
    private static final int COUNTED_INTERVALS = 16;

    // Dollars for a million.
    private static final double UPLOAD_DOLLARS = 5;
    private static final double UPDATE_DOLLARS = 0.625;

    private final Random random = new Random(26);
    private int requests;

    private record Writes(long uploads, long updates) {
        double dollars() {
            return uploads * UPLOAD_DOLLARS + updates * UPDATE_DOLLARS;
        }
    }

    /**
     * An old connection is probed once in a long gap. So this counts some intervals before such a probe, and as many with
     * it. The quick run has fewer of the producers, and partitions in proportion.
     */
    @ParameterizedTest
    @CsvSource({"1, 11, 6, false", "10, 100, 24, false", "10, 500, 100, false", "10, 100, 24, true"})
    void producersCauseOneFlushInEachIntervalAndProbesAddAtMost8Percent(
            int allProducers, int recordsPerSecond, int allPartitions, boolean transactional)
            throws InterruptedException {
        int producerCount = SeededTestRunner.size(Math.min(allProducers, 2), allProducers);
        int partitions = allPartitions * producerCount / allProducers;
        SimulatedServer server = new SimulatedServer(partitions, INTERVAL);
        long tick = server.env.now().toEpochMilli() / INTERVAL.toMillis();
        server.env.passes(INTERVAL.multipliedBy(
                Math.floorMod(-tick - WARM_UP_INTERVALS - COUNTED_INTERVALS, SpeedProbe.LONG_GAP_TICKS)));
        List<Producer> producers = IntStream.range(0, producerCount)
                .mapToObj(number -> new Producer(server, partitions, number, transactional))
                .toList();
        List<Writes> counted = new ArrayList<>();
        List<Long> probedRequests = new ArrayList<>();

        server.run(() -> {
            for (int intervals : List.of(WARM_UP_INTERVALS, COUNTED_INTERVALS, COUNTED_INTERVALS)) {
                long uploads = server.uploads();
                long updates = appendsAndMarkers(server);
                for (long i = 0; i < INTERVAL.multipliedBy(intervals).dividedBy(LINGER); i++) {
                    producers.forEach(
                            producer -> producer.step(poisson(recordsPerSecond * LINGER.toMillis() / 1_000.0)));
                    server.time.sleep(LINGER);
                }
                counted.add(new Writes(server.uploads() - uploads, appendsAndMarkers(server) - updates));
                probedRequests.add(server.writer.earlyRequests(EarlyFlushCause.PROBE));
            }
        });

        assertThat(requests).isGreaterThan(100);
        assertThat(server.writer.promptRequests() * 100).isLessThan(requests);
        Writes held = counted.get(1);
        assertThat(held.uploads()).isBetween(COUNTED_INTERVALS / 2L, COUNTED_INTERVALS + 1L);
        assertThat(held.updates()).isLessThanOrEqualTo(partitions * (COUNTED_INTERVALS + 1L) * (transactional ? 2 : 1));
        assertThat(probedRequests.get(2)).isGreaterThan(probedRequests.get(1));
        double ofLongGap = held.dollars() * SpeedProbe.LONG_GAP_TICKS / COUNTED_INTERVALS;
        assertThat(counted.get(2).dollars() - held.dollars()).isLessThanOrEqualTo(0.08 * ofLongGap);
    }

    private static long appendsAndMarkers(SimulatedServer server) {
        long seals = server.calls.calls().stream()
                .filter(call -> call.kind() == CallType.PUT && call.key().contains("B#"))
                .count();
        return server.headUpdates() - seals;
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
        private int recordsForNextTransaction;

        Producer(SimulatedServer server, int partitions, int number, boolean transactional) {
            this.server = server;
            this.connection = "producer-" + number;
            this.transactionalId = transactional ? Optional.of(connection) : Optional.empty();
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
            recordsForNextTransaction += newRecords;
            if (isSending) {
                random.ints(recordsForNextTransaction, 0, buffered.length).forEach(partition -> buffered[partition]++);
                recordsForNextTransaction = 0;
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
