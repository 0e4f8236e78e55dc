package io.tidemark.produce;

import static io.tidemark.produce.SimulatedServer.INTERVAL;
import static io.tidemark.produce.SimulatedServer.UPLOAD;
import static io.tidemark.produce.SimulatedServer.request;
import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.RawBatchBuilder.transactional;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.layout.BatchReference;
import io.tidemark.produce.pacing.ClientPace;
import io.tidemark.produce.pacing.EarlyFlushCause;
import io.tidemark.produce.pacing.Sender;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.ExpandingBatches;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the requests of Kafka connections are flushed. All times are simulated. */
@Exhaustive
final class IntervalWriterTest {
    private final SimulatedServer server = new SimulatedServer(3, INTERVAL);

    @Test
    void idleServerFlushesAtOnce() throws InterruptedException {
        server.run(() -> {
            for (int i = 0; i < 3; i++) {
                Instant sent = server.env.now();
                value(server.await(server.send("a", 0, plain("a", 1))));
                assertThat(Duration.between(sent, server.env.now())).isEqualTo(UPLOAD);
                server.time.sleep(INTERVAL);
            }
        });
    }

    @Test
    void flushIsOneUploadAndOneHeadUpdateForEachPartition() throws InterruptedException {
        server.run(() -> {
            server.becomeBusy();
            for (int sequence = 0; sequence < 5; sequence++) {
                for (int producer = 0; producer < 10; producer++) {
                    Bytes batch = idempotent(idAndSequence(producer, 0, sequence), "v", 1);
                    var _ = server.send("c" + producer, toPartitions(batch, 2, 1));
                }
                server.time.sleep(Duration.ofMillis(10));
            }
        });

        assertThat(server.uploads()).isEqualTo(1 + 1);
        assertThat(server.headUpdates()).isEqualTo(1 + 2);
        BatchReference.Run first =
                (BatchReference.Run) server.env.head(1).tail().get(0);
        BatchReference.Run second =
                (BatchReference.Run) server.env.head(2).tail().get(0);
        assertThat(List.of(first.lastOffsetDelta(), second.lastOffsetDelta())).containsOnly(49);
        assertThat(List.of(first.position(), second.position()))
                .as("the object is sorted by partition")
                .containsExactly(0, first.sizeBytes());
    }

    /** librdkafka without idempotence sends a request for each partition, and does not wait for answers. */
    @Test
    void hundredsOfRequestsOfOneConnectionShareAFlushAndKeepTheirOrder() throws InterruptedException {
        server.run(() -> {
            server.becomeBusy();
            IntStream.range(0, 400).forEach(i -> send("a", 1 + i % 2, plain("v" + i / 2, 1)));
        });

        assertThat(server.uploads()).isEqualTo(1 + 1);
        assertThat(server.headUpdates()).isEqualTo(1 + 2);
        assertThat(server.values(1))
                .isEqualTo(IntStream.range(0, 200).mapToObj(i -> "v" + i + ".0").toList());
    }

    @Test
    void batchesThatGrowBeyondTheirMemoryWaitAndKeepTheirOrder() throws InterruptedException {
        value(server.tidemark
                .topics()
                .alterConfigs(
                        TopicEnvironment.partition(0).topic(),
                        List.of(TopicConfigChange.set("compression.type", "uncompressed"))));
        Bytes growing = ExpandingBatches.withValue(1_000_000);
        long requests = HeapShare.GROWN_BATCHES.bytes() / 2_000_000 + 3;
        List<CompletableFuture<List<ResultOrError<BatchAppendResult>>>> answers = new ArrayList<>();

        server.run(() -> {
            for (int i = 0; i < requests; i++) {
                answers.add(server.send("a", toPartitions(growing, 1, 2)));
                answers.add(server.send("a", toPartitions(plain("small", 1), 1, 2)));
            }
            value(server.await(server.send("b", 0, growing)));
        });

        for (int i = 0; i < answers.size(); i++) {
            assertThat(answers.get(i).getNow(List.of()))
                    .extracting(result -> value(result).baseOffset())
                    .containsExactly((long) i, (long) i);
        }
    }

    @Test
    void connectionNearItsLimitOfRequestsIsFlushedEarly() throws InterruptedException {
        assertFlushedEarly(() ->
                IntStream.range(0, ClientPace.MAX_HELD_REQUESTS).forEach(_ -> send("a", 1, plain("v", 1))));
    }

    @Test
    void fullWindowOfABulkProducerIsFlushedEarly() throws InterruptedException {
        assertFlushedEarly(() -> IntStream.range(0, 5).forEach(_ -> send("a", 1, kibibytes(16))));
    }

    @ParameterizedTest
    @EnumSource(value = CompressionCodec.class, names = "UNCOMPRESSED", mode = EnumSource.Mode.EXCLUDE)
    void fullWindowOfBatchesThatAreFullBeforeCompressionIsFlushedEarly(CompressionCodec codec)
            throws InterruptedException {
        NewRecord record = new NewRecord(1, Optional.empty(), Optional.of(Bytes.utf8("a".repeat(16_000))), List.of());
        Bytes batch = BatchWriter.write(List.of(record), codec, Optional.empty(), false);
        assertThat(batch.size()).isLessThan(2_000);

        assertFlushedEarly(() -> IntStream.range(0, 5).forEach(_ -> send("a", 1, batch)));
    }

    @Test
    void fullWindowWithOneLargeRequestWaits() throws InterruptedException {
        server.run(() -> {
            server.becomeBusy();
            IntStream.range(0, 5).forEach(i -> send("a", 1, kibibytes(i == 0 ? 60 : 1)));
            server.time.sleep(UPLOAD.plusMillis(1));

            assertThat(server.env.head(1).tail()).isEmpty();
        });
    }

    @Test
    void callersThatShareAConnectionStopWaitingAfterAProbe() throws InterruptedException {
        Instant start = server.env.now();
        AtomicInteger inLastSecond = new AtomicInteger();
        Runnable caller = () -> {
            while (server.env.now().isBefore(start.plusSeconds(8))) {
                value(server.await(server.send("a", 0, plain("v", 1))));
                if (server.env.now().isAfter(start.plusSeconds(7))) {
                    inLastSecond.incrementAndGet();
                }
                server.time.sleep(Duration.ofMillis(30));
            }
        };

        server.run(caller, caller);

        assertThat(inLastSecond).as("8 if they waited, 22 without an interval").hasValueGreaterThan(16);
        assertThat(server.writer.earlyRequests(EarlyFlushCause.PROBE)).isPositive();
    }

    /** Without the quota, one such caller is prompt, and two are released by a probe. */
    @ParameterizedTest
    @CsvSource({"1,0", "2,30"})
    void throttledClientNeverCountsAsOneThatWaits(int callers, int thinkMs) throws InterruptedException {
        Instant start = server.env.now();
        List<EarlyFlushCause> early = new ArrayList<>();
        Sender sender = new Sender("a", Optional.empty(), true, false, /* isThrottled= */ true, early::add);
        Runnable caller = () -> {
            while (server.env.now().isBefore(start.plusSeconds(8))) {
                server.await(server.writer.produce(sender, 0, () -> toPartitions(plain("v", 1), 0)));
                server.time.sleep(Duration.ofMillis(thinkMs));
            }
        };

        server.run(Collections.nCopies(callers, caller).toArray(Runnable[]::new));

        assertThat(early).isEmpty();
        assertThat(server.values(0)).as("one for each caller and tick").hasSizeBetween(30 * callers, 34 * callers);
    }

    /** Nagle's algorithm lets only the first request of librdkafka's next window through. */
    @Test
    void narrowClientOnManyPartitionsGetsAnEarlyFlushBeforeItsWindowIsFullAgain() throws InterruptedException {
        SimulatedServer wide = new SimulatedServer(20, Duration.ofSeconds(1));
        wide.run(() -> {
            for (int first = 0; first < 20; first += 5) {
                IntStream.range(first, first + 5)
                        .mapToObj(partition -> wide.send("a", partition, plain("v", 1)))
                        .toList()
                        .forEach(wide::await);
            }
            long before = wide.writer.earlyRequests(EarlyFlushCause.NARROW);
            Instant sent = wide.env.now();

            value(wide.await(wide.send("a", 0, plain("v", 1))));

            assertThat(wide.writer.earlyRequests(EarlyFlushCause.NARROW)).isEqualTo(before + 1);
            assertThat(Duration.between(sent, wide.env.now())).isLessThan(UPLOAD.plusMillis(335));
        });
    }

    @Test
    void clockThatJumpsDelaysNoAnswer() throws InterruptedException {
        server.run(() -> {
            for (int i = 0; i < 120; i++) {
                Duration sent = server.time.elapsed();
                value(server.await(server.send("a", 0, plain("v", 1))));
                assertThat(server.time.elapsed().minus(sent)).isLessThanOrEqualTo(INTERVAL.plus(UPLOAD));
                server.time.sleep(Duration.ofMillis(30));
                if (i % 40 == 39) {
                    server.env.clock().advance(Duration.ofMinutes(i == 39 ? -2 : 2));
                }
            }
        });
    }

    @Test
    void throttlingStretchesTheIntervalUpToEightTimesAndAnIdleServerShrinksItAgain() throws InterruptedException {
        AtomicBoolean isThrottling = new AtomicBoolean(true);
        server.calls.withCause(Kind.THROTTLED).fail(call -> call.isHeadUpdate() && isThrottling.get());
        server.run(() -> {
            var answer = server.send("a", 0, plain("v", 1));
            server.time.sleep(INTERVAL.plusMillis(1));
            assertThat(server.writer.stretch()).isEqualTo(1.5);
            server.time.sleep(Duration.ofSeconds(15));
            assertThat(server.writer.stretch()).isEqualTo(8);
            isThrottling.set(false);
            value(server.await(answer));
            server.time.sleep(INTERVAL.multipliedBy(70));
            assertThat(server.writer.stretch()).isEqualTo(1);
        });
    }

    @Test
    void promptClientGetsFewerFlushesAfterThrottling() throws InterruptedException {
        SimulatedServer slow = new SimulatedServer(1, Duration.ofSeconds(10));
        List<Duration> waits = new ArrayList<>();
        slow.run(() -> {
            for (int i = 0; i < 12; i++) {
                if (i == 8) {
                    slow.calls.withCause(Kind.THROTTLED).lose(StoreCall::isHeadUpdate, 1, Loss.NO_EFFECT);
                    value(slow.await(slow.send("a", 0, plain("v", 1))));
                    Instant end = slow.env.now().plusSeconds(10);
                    while (slow.env.now().isBefore(end)) {
                        value(slow.await(slow.send("a", 0, plain("v", 1))));
                    }
                }
                Instant sent = slow.env.now();
                value(slow.await(slow.send("a", 0, plain("v", 1))));
                waits.add(Duration.between(sent, slow.env.now()));
            }
        });

        assertThat(waits.get(7)).isEqualTo(UPLOAD);
        assertThat(waits.get(11)).as("1/16 of 15 seconds").isBetween(Duration.ofMillis(937), Duration.ofMillis(938));
    }

    @ParameterizedTest
    @CsvSource({"500, stream, 390", "250, stream, 0", "500, immediate, 0", "500, bulk, 0", "500, caller, 0"})
    void onlyAStreamIsPausedUntilShortlyBeforeTheNextFlush(int intervalMs, String kind, int pauseMs)
            throws InterruptedException {
        Duration interval = Duration.ofMillis(intervalMs);
        SimulatedServer pausing = new SimulatedServer(2, interval);
        TopicPartition schemas = new TopicPartition(new TopicName("_schemas"), 0);
        pausing.env.create(schemas.topic(), 1);
        pausing.makeCommitsImmediate(schemas.topic());
        PartitionBatch first = switch (kind) {
            case "immediate" -> new PartitionBatch(schemas, plain("v", 1));
            case "bulk" -> new PartitionBatch(TopicEnvironment.partition(0), kibibytes(512));
            default -> new PartitionBatch(TopicEnvironment.partition(0), plain("v", 1));
        };
        pausing.run(() -> {
            pausing.becomeBusy();
            var _ = pausing.send("a", new ProduceRequest(Optional.empty(), List.of(first)));
            pausing.time.sleep(interval.dividedBy(2));
            if (!kind.equals("caller")) {
                var overlapped = pausing.send("a", 1, plain("v", 1));
                pausing.time.sleep(Duration.ofMillis(10));
                pausing.await(pausing.send("a", 1, plain("v", 1)));
                pausing.await(overlapped);
            }
        });

        assertThat(pausing.writer.pause("a")).isEqualTo(Duration.ofMillis(pauseMs));
    }

    @Test
    void largeBatchIsFlushedEarly() throws InterruptedException {
        assertFlushedEarly(() -> send("a", 1, kibibytes(512)));
    }

    /** Checks that partition 1 is written before the interval ends, and that partition 2 keeps waiting. */
    private void assertFlushedEarly(Runnable bulk) throws InterruptedException {
        server.run(() -> {
            server.becomeBusy();
            send("other", 2, plain("v", 1));
            bulk.run();
            server.time.sleep(UPLOAD.plusMillis(1));

            assertThat(server.env.head(1).tail()).isNotEmpty();
            assertThat(server.env.head(2).tail()).isEmpty();
        });
        assertThat(server.uploads()).isEqualTo(3);
    }

    @Test
    void regularFlushSkipsAPartitionOnceAfterItsEarlyFlush() throws InterruptedException {
        server.run(() -> {
            server.becomeBusy();
            value(server.await(server.send("a", 1, kibibytes(512))));
            send("a", 1, plain("v", 1));

            server.time.sleep(INTERVAL);
            assertThat(server.env.head(1).offsets().high()).isEqualTo(1);
            server.time.sleep(INTERVAL);
            assertThat(server.env.head(1).offsets().high()).isEqualTo(2);
        });
    }

    @Test
    void batchesWaitUntilTheyFillTheirShareOfTheHeapAndThenAllAreFlushed() throws InterruptedException {
        Bytes batch = kibibytes(500);
        int fitting = (int) ((FlushQueue.MAX_WAITING_BYTES - 1) / batch.size());
        server.run(() -> {
            server.becomeBusy();
            IntStream.range(0, fitting).forEach(i -> send("c" + i, i % 3, batch));
            server.time.sleep(Duration.ofMillis(1));
            assertThat(server.uploads()).isEqualTo(1);

            send("last", 0, batch);
            server.time.sleep(UPLOAD.multipliedBy(3));

            assertThat(IntStream.range(0, 3)
                            .mapToLong(partition ->
                                    server.env.head(partition).offsets().high())
                            .sum())
                    .isEqualTo(1 + fitting + 1);
        });
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "16, 8"})
    void threeUploadsRunAtOnceAndEightIfTheirObjectsAreFull(int batchesAtOnce, int uploads)
            throws InterruptedException {
        SimulatedServer eager = new SimulatedServer(1, Duration.ZERO);
        Bytes batch = kibibytes(500);
        eager.run(() -> {
            for (int i = 0; i < 10; i++) {
                for (int j = 0; j < batchesAtOnce; j++) {
                    var _ = eager.send(i + "-" + j, 0, batch);
                }
                eager.time.sleep(Duration.ofMillis(1));
            }

            assertThat(eager.uploads()).isEqualTo(uploads);
        });
    }

    @Test
    void objectsOfAnIntervalHoldNeighbouringPartitions() throws InterruptedException {
        SimulatedServer wide = new SimulatedServer(20, INTERVAL);
        Bytes batch = kibibytes(500);
        wide.run(() -> {
            wide.becomeBusy();
            for (int partition = 19; partition > 0; partition--) {
                var _ = wide.send("c" + partition, partition, batch);
            }
        });

        assertThat(IntStream.range(1, 20)
                        .boxed()
                        .collect(Collectors.groupingBy(partition -> ((BatchReference.Run)
                                        wide.env.head(partition).tail().get(0))
                                .object()))
                        .values())
                .containsExactlyInAnyOrder(IntStream.range(1, 17).boxed().toList(), List.of(17, 18, 19));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void clientsThatSendAgainAtOnceStopWaiting(int clients) throws InterruptedException {
        AtomicInteger waited = new AtomicInteger();
        server.run(IntStream.range(0, clients)
                .<Runnable>mapToObj(client -> () -> {
                    for (int i = 0; i < 30; i++) {
                        Instant sent = server.env.now();
                        value(server.await(server.send("c" + client, 0, plain("v", 1))));
                        if (i > ClientPace.PROMPT_SERIES
                                && server.env.now().isAfter(sent.plus(UPLOAD.multipliedBy(2)))) {
                            waited.incrementAndGet();
                        }
                        server.time.sleep(Duration.ofMillis(5));
                    }
                })
                .toArray(Runnable[]::new));

        assertThat(waited).hasValue(0);
        assertThat(server.writer.promptRequests()).isEqualTo(clients * (30L - 1 - ClientPace.PROMPT_SERIES));
    }

    @Test
    void pauseEndsASeriesOfPromptRequests() throws InterruptedException {
        server.run(() -> {
            for (int i = 0; i < 12; i++) {
                value(server.await(server.send("a", 0, plain("v", 1))));
                server.time.sleep(Duration.ofMillis(i % 4 == 3 ? 21 : 20));
            }
        });

        assertThat(server.writer.promptRequests()).isZero();
    }

    @Test
    void requestWithoutAcknowledgementIsNeverPrompt() throws InterruptedException {
        Sender sender = new Sender("a", Optional.empty(), /* wantsAnswer= */ false, false, false, _ -> {});
        server.run(() -> IntStream.range(0, 8)
                .forEach(_ -> server.await(server.writer.produce(sender, 0, () -> toPartitions(plain("v", 1), 0)))));

        assertThat(server.writer.promptRequests()).isZero();
        assertThat(server.values(0)).hasSize(8);
    }

    @Test
    void requestOnALaneIsNeverPrompt() throws InterruptedException {
        Sender sender = new Sender(
                "a",
                Optional.empty(),
                /* wantsAnswer= */ true,
                /* isOnLane= */ true,
                /* isThrottled= */ false,
                _ -> {});
        server.run(() -> IntStream.range(0, 8)
                .forEach(_ -> server.await(server.writer.produce(sender, 0, () -> toPartitions(plain("v", 1), 0)))));

        assertThat(server.writer.promptRequests()).isZero();
        assertThat(server.values(0)).hasSize(8);
    }

    @Test
    void requestForAnImmediateTopicDoesNotWaitAndTakesAlongTheEarlierOnesOfItsConnection() throws InterruptedException {
        TopicPartition schemas = new TopicPartition(new TopicName("_schemas"), 0);
        server.env.create(schemas.topic(), 1);
        server.makeCommitsImmediate(schemas.topic());
        server.run(() -> {
            server.becomeBusy();
            send("a", 1, plain("earlier", 1));
            send("other", 2, plain("other", 1));
            Instant sent = server.env.now();

            value(server.await(server.send(
                            "a",
                            new ProduceRequest(Optional.empty(), List.of(new PartitionBatch(schemas, plain("v", 1))))))
                    .get(0));

            assertThat(Duration.between(sent, server.env.now())).isEqualTo(UPLOAD);
            assertThat(server.values(1)).containsExactly("earlier.0");
            assertThat(server.values(2)).isEmpty();
            assertThat(server.earlyFlushes).containsExactly("a IMMEDIATE");
        });
    }

    @Test
    void httpRequestDoesNotWaitAndTakesAlongItsPartition() throws InterruptedException {
        server.run(() -> {
            server.becomeBusy();
            send("a", toPartitions(plain("kafka", 1), 1, 2));
            server.time.sleep(Duration.ofMillis(1));

            value(TopicEnvironment.produce(server.tidemark, 1, plain("http", 1)));

            assertThat(server.values(1)).containsExactly("kafka.0", "http.0");
            assertThat(server.values(2)).isEmpty();
        });
        assertThat(server.values(2)).containsExactly("kafka.0");
    }

    /** Like librdkafka without idempotence: it sends without waiting for answers, and pauses after an error. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void steadyProducerRecoversFromOneFailureAndKeepsItsOrder(boolean failsUpload) throws InterruptedException {
        int records = 200;
        NavigableSet<Integer> unsent = new ConcurrentSkipListSet<>();
        List<Integer> refused = new CopyOnWriteArrayList<>();
        AtomicReference<Instant> pauseEnd = new AtomicReference<>(Instant.MIN);
        IntConsumer send = record -> {
            var _ = server.send("a", 1, plain("v" + record, 1)).thenAccept(answer -> {
                if (answer instanceof ResultOrError.Failure) {
                    refused.add(record);
                    unsent.add(record);
                    pauseEnd.set(server.env.now().plusMillis(100));
                }
            });
        };
        server.run(() -> {
            server.becomeBusy();
            server.calls.fail(call ->
                    refused.isEmpty() && (failsUpload ? call.kind() == CallType.PUT_OBJECT : call.isHeadUpdate()));
            for (int tick = 0; tick < 2 * records; tick++) {
                if (tick < records) {
                    unsent.add(tick);
                }
                while (!unsent.isEmpty() && server.env.now().isAfter(pauseEnd.get())) {
                    send.accept(unsent.pollFirst());
                }
                server.time.sleep(Duration.ofMillis(10));
            }
        });

        assertThat(refused).isNotEmpty().doesNotHaveDuplicates();
        assertThat(server.values(1))
                .isEqualTo(IntStream.range(0, records)
                        .mapToObj(i -> "v" + i + ".0")
                        .toList());
    }

    @Test
    void stoppingServerFlushesAtOnce() throws InterruptedException {
        server.run(() -> {
            server.becomeBusy();
            send("a", 1, plain("waiting", 1));
            server.time.sleep(Duration.ofMillis(1));
            Instant stopped = server.env.now();

            server.await(server.writer.stopWaiting());
            assertThat(server.values(1)).containsExactly("waiting.0");
            value(server.await(server.send("a", 1, plain("later", 1))));

            assertThat(Duration.between(stopped, server.env.now())).isEqualTo(UPLOAD.multipliedBy(2));
        });
    }

    @Test
    void transactionalRequestOfAClientThatLeftWhileItWaitedHasNoEffect() throws InterruptedException {
        ProducerEpoch producer = init();
        AtomicBoolean isConnected = new AtomicBoolean(true);
        server.run(() -> {
            server.becomeBusy();
            var answer = server.send(
                    "a", transactionalRequest(producer, true, RequestDeadline.whileWanted(isConnected::get)));
            server.time.sleep(Duration.ofMillis(1));
            isConnected.set(false);

            assertThat(server.await(answer).get(0)).isInstanceOf(ResultOrError.Failure.class);
        });
        assertThat(server.values(1)).isEmpty();
        assertThat(value(server.tidemark.describeTransaction("t")).partitions()).isEmpty();
    }

    @Test
    void waitingBatchOfAnOlderClientDoesNotJoinItsNextTransaction() throws InterruptedException {
        ProducerEpoch producer = init();
        Runnable begin = () -> value(server.tidemark
                .addToTransaction("t", producer, List.of(TopicEnvironment.partition(1)), RequestDeadline.NONE)
                .get(0));
        server.run(() -> {
            server.becomeBusy();
            begin.run();
            var answer = server.send("a", transactionalRequest(producer, false, RequestDeadline.NONE));
            server.time.sleep(Duration.ofMillis(1));
            value(server.tidemark.endTransaction(
                    new EndTransactionRequest("t", producer.producerId(), producer.epoch(), false, false)));
            begin.run();

            assertThat(server.await(answer)).containsExactly(ResultOrError.failure(AppendDecision.OTHER_TRANSACTION));
        });
        assertThat(server.values(1)).isEmpty();
    }

    @Test
    void requestThatCannotBeBuiltDoesNotBlockItsConnection() throws InterruptedException {
        var failed = server.writer.produce(new Sender("a", Optional.empty(), true, false, false, _ -> {}), 0, () -> {
            throw new IllegalStateException("the topic cannot be read");
        });

        server.run(() -> value(server.await(server.send("a", 0, plain("v", 1)))));

        assertThatThrownBy(failed::join).hasRootCauseMessage("the topic cannot be read");
    }

    @Test
    void withoutAnIntervalALoneRequestDoesNotWaitAndAWindowSharesAFlush() throws InterruptedException {
        SimulatedServer laptop = new SimulatedServer(1, Duration.ZERO);
        laptop.run(() -> {
            for (int i = 0; i < 3; i++) {
                value(laptop.await(laptop.send("a", 0, plain("v", 1))));
            }
            assertThat(laptop.env.now()).isEqualTo(TopicEnvironment.START.plus(UPLOAD.multipliedBy(3)));

            sendWindow(laptop, 5);
            long uploads = laptop.uploads();
            sendWindow(laptop, 5);
            assertThat(laptop.uploads()).isEqualTo(uploads + 1);

            Instant sent = laptop.env.now();
            sendWindow(laptop, 1);
            assertThat(Duration.between(sent, laptop.env.now())).isEqualTo(UPLOAD.plus(IntervalWriter.GATHER_TIME));

            sendWindow(laptop, 5);
            sent = laptop.env.now();
            value(laptop.await(laptop.send("a", 0, kibibytes(512))));
            assertThat(Duration.between(sent, laptop.env.now()))
                    .as("a large request")
                    .isEqualTo(UPLOAD);
        });
        assertThat(laptop.values(0)).hasSize(3 + 5 + 5 + 1 + 5 + 1);
        assertThat(laptop.writer.promptRequests()).isZero();
    }

    /** Sends requests shortly after each other, and waits for all answers. */
    private static void sendWindow(SimulatedServer to, int requests) {
        List<CompletableFuture<ResultOrError<BatchAppendResult>>> answers = new ArrayList<>();
        for (int i = 0; i < requests; i++) {
            answers.add(to.send("a", 0, plain("v", 1)));
            to.time.sleep(Duration.ofNanos(100_000));
        }
        answers.forEach(answer -> value(to.await(answer)));
    }

    private ProducerEpoch init() {
        return value(server.env
                .process()
                .initProducer(InitProducerIdParameters.begin(Optional.of("t"), Duration.ofMinutes(1))));
    }

    private static ProduceRequest transactionalRequest(
            ProducerEpoch producer, boolean addsPartitions, RequestDeadline deadline) {
        Bytes batch = transactional(idAndSequence(producer.producerId(), producer.epoch(), 0), "v", 1);
        return new ProduceRequest(Optional.of("t"), toPartitions(batch, 1).batches(), addsPartitions, deadline);
    }

    private void send(String connection, int partition, Bytes batch) {
        send(connection, toPartitions(batch, partition));
    }

    private void send(String connection, ProduceRequest request) {
        var _ = server.send(connection, request);
    }

    private static ProduceRequest toPartitions(Bytes batch, int... partitions) {
        return new ProduceRequest(
                Optional.empty(),
                Arrays.stream(partitions)
                        .mapToObj(partition -> new PartitionBatch(TopicEnvironment.partition(partition), batch))
                        .toList());
    }

    private static Bytes kibibytes(int count) {
        return plain("a".repeat(count << 10), 1);
    }
}
