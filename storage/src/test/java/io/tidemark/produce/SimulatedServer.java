package io.tidemark.produce;

import io.tidemark.TestProcess;
import io.tidemark.TidemarkSettings;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.pacing.Sender;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.VirtualTime;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.EndTransactionResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** A process with an {@link IntervalWriter}, in simulated time. An upload takes as long as on AWS; other calls take no time. */
final class SimulatedServer {
    static final Duration INTERVAL = Duration.ofMillis(250);
    static final Duration UPLOAD = Duration.ofMillis(60);

    final TopicEnvironment env;
    final VirtualTime time;
    final FaultInjector calls;
    final TestProcess tidemark;
    final IntervalWriter writer;

    /** The connection and the cause of each request that did not wait. */
    final List<String> earlyFlushes = new CopyOnWriteArrayList<>();

    SimulatedServer(int partitions, Duration interval) {
        this(partitions, interval, OptionalInt.empty());
    }

    SimulatedServer(int partitions, Duration interval, OptionalInt maxEarlyFlushes) {
        this.env = TopicEnvironment.inMemory(partitions);
        // Tests begin at a tick, so that their first interval is a whole one.
        env.passes(Duration.ofMillis(Math.floorMod(-TopicEnvironment.START_MS, Math.max(1, interval.toMillis()))));
        this.time = new VirtualTime(env.clock()::advance);
        this.calls = new FaultInjector().beforeEach((call, _) -> {
            if (call.kind() == CallType.PUT_OBJECT) {
                time.sleep(UPLOAD);
            }
        });
        this.tidemark = new TestProcess(
                env.objects(calls),
                env.items(calls),
                new RuntimeEnvironment(env.clock(), new Random(3), time, Runnable::run),
                TidemarkSettings.DEFAULT.withCommitInterval(interval).withMaxEarlyFlushes(maxEarlyFlushes));
        this.writer = tidemark.newIntervalWriter(time);
    }

    /** Runs the clients until they and the server have nothing left to do. */
    void run(Runnable... clients) throws InterruptedException {
        time.run(List.of(clients));
    }

    CompletableFuture<List<ResultOrError<BatchAppendResult>>> send(String connection, ProduceRequest request) {
        int sizeBytes = request.batches().stream()
                .mapToInt(batch -> batch.batch().size())
                .sum();
        return writer.produce(
                new Sender(
                        connection,
                        request.transactionalId(),
                        true,
                        /* isOnLane= */ false,
                        /* isThrottled= */ false,
                        cause -> earlyFlushes.add(connection + " " + cause)),
                sizeBytes,
                () -> request);
    }

    CompletableFuture<ResultOrError<BatchAppendResult>> send(String connection, int partition, Bytes batch) {
        return send(connection, request(Optional.empty(), partition, batch)).thenApply(results -> results.get(0));
    }

    static ProduceRequest request(Optional<String> transactionalId, int partition, Bytes batch) {
        return new ProduceRequest(
                transactionalId, List.of(new PartitionBatch(TopicEnvironment.partition(partition), batch)));
    }

    /** Sends EndTxn on a thread of the server. */
    CompletableFuture<ResultOrError<EndTransactionResult>> end(EndTransactionRequest request) {
        CompletableFuture<CompletableFuture<ResultOrError<EndTransactionResult>>> started = new CompletableFuture<>();
        time.execute(() -> started.complete(writer.endTransaction(request)));
        return started.thenCompose(answer -> answer);
    }

    <T> T await(CompletableFuture<T> answer) {
        time.await(answer);
        return answer.join();
    }

    /** Starts an interval with a batch for partition 0, and waits for its answer. Later requests then have to wait. */
    void becomeBusy() {
        TopicEnvironment.value(await(send("first", 0, RawBatchBuilder.plain("first", 1))));
    }

    void makeCommitsImmediate(TopicName topic) {
        TopicEnvironment.value(tidemark.topics()
                .alterConfigs(topic, List.of(TopicConfigChange.set(TopicConfig.COMMIT_IMMEDIATE, "true"))));
    }

    long uploads() {
        return calls.count(CallType.PUT_OBJECT);
    }

    long headUpdates() {
        return calls.calls().stream().filter(StoreCall::isHeadUpdate).count();
    }

    List<String> values(int partition) {
        return TopicEnvironment.readFrom(env.process(), partition, 0).stream()
                .map(stored -> stored.value().orElseThrow().utf8())
                .toList();
    }
}
