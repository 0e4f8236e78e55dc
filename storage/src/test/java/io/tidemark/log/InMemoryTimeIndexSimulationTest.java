package io.tidemark.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SwapItem;
import io.tidemark.log.ListOffsetsRequest.OffsetQuery;
import io.tidemark.maintenance.GapWriter;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.ops.repair.LogRepair;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.SilencedLogger;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Compares the lookups of a process with an in-memory time index to those of one without. It does so after each action,
 * and in the middle of each write: the store has it, but the index has not heard of it. While the owner is stopped,
 * another process changes the log.
 */
@Exhaustive
@ResourceLock(SilencedLogger.LOCK)
final class InMemoryTimeIndexSimulationTest {
    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    private static final int ACTIONS = 160;
    private static final String TRANSACTIONAL_ID = "writer";
    private static final Map<String, String> CONFIGS =
            Map.of("retention.ms", "-1", "segment.ms", "60000", "min.cleanable.dirty.ratio", "0.01");

    @Test
    void entriesGiveTheAnswersOfTheStoresThroughEachChangeOfTheLog() throws InterruptedException {
        Map<String, Integer> seen = new TreeMap<>();
        SeededTestRunner.forEach(8, 80, seed -> new Run(seed, seen).run());

        assertThat(seen).containsKeys("match", "no match", "match during a write", "swap", "repair", "gap", "hint");
        assertThat(seen.get("match")).as("%s", seen).isGreaterThan(seen.getOrDefault("store", 0) / 10);
    }

    private static final class Run extends OwnedLog {
        private final Random random;
        private final Map<String, Integer> seen;
        private final boolean losesCalls;
        private final long limitBytes;
        private final int lateOneIn;
        private final List<Long> times = new ArrayList<>(List.of(0L));
        private final Map<Integer, Integer> sequences = new HashMap<>();
        private Optional<ProducerEpoch> producer = Optional.empty();
        private FaultInjector faults = new FaultInjector();
        private boolean isComparing;
        private boolean isRecreating;

        Run(long seed, Map<String, Integer> seen) {
            super(seed, 1 + Math.floorMod(seed, 2), CONFIGS);
            this.random = new Random(seed * 0x9E3779B97F4A7C15L);
            this.seen = seen;
            this.losesCalls = random.nextInt(3) == 0;
            this.limitBytes = random.nextInt(4) == 0 ? 700L + random.nextInt(1_000) : ROOMY_BYTES;
            this.lateOneIn = List.of(2, 10, 1_000).get(random.nextInt(3));
        }

        void run() {
            restart(Bytes.EMPTY);
            for (int action = 0; action < ACTIONS; action++) {
                if (random.nextInt(16) == 0) {
                    stopAndChange();
                } else {
                    act(owner, random.nextInt(100));
                }
                for (int i = 0; i < 6; i++) {
                    compare(anyRequest());
                }
            }
        }

        private void restart(Bytes hint) {
            faults = new FaultInjector().afterEach(call -> {
                if (call.isWrite() && call.key().startsWith("P#") && !isRecreating) {
                    compareDuringWrite();
                }
            });
            start(hint, limitBytes, faults);
            if (!hint.isEmpty()) {
                count("hint");
            }
            if (losesCalls) {
                faults.loseIf(call -> isComparing || !call.isWrite() || random.nextInt(60) > 0
                        ? Optional.empty()
                        : Optional.of(anyOf(random, FaultInjector.Loss.values())));
            }
        }

        private void stopAndChange() {
            faults.heal();
            faults.applyLateCalls();
            Bytes hint = random.nextInt(6) == 0 ? Bytes.EMPTY : memoryIndex.save();
            switch (random.nextInt(7)) {
                case 0 -> act(process(), random.nextInt(100));
                case 1 -> maintain(process());
                case 2, 3 -> loseAndRepair();
                case 4 -> leaveGap();
                default -> {}
            }
            restart(hint);
        }

        private void act(TestProcess process, int choice) {
            passes(Duration.ofMillis(random.nextInt(40)));
            try {
                if (choice < 66) {
                    append(process, choice < 18);
                } else if (choice < 76) {
                    endTransaction(process);
                } else if (choice < 88) {
                    maintain(process);
                } else if (choice < 92) {
                    trim(process);
                } else if (choice < 95) {
                    process.erasures().erase(partition(anyPartition()), anyKey(), RequestDeadline.NONE);
                } else if (choice < 97) {
                    configure(process, "cleanup.policy", "compact,delete", "delete");
                } else if (choice < 99) {
                    configure(process, "message.timestamp.type", "LogAppendTime", "CreateTime");
                } else if (!losesCalls) {
                    createAgain(process);
                }
            } catch (StoreUnavailableException e) {
                assertThat(losesCalls).as("%s", e).isTrue();
            }
        }

        private void append(TestProcess process, boolean isTransactional) {
            if (isTransactional && producer.isEmpty()) {
                sequences.clear();
                producer = valueOf(process.initProducer(
                        InitProducerIdParameters.begin(Optional.of(TRANSACTIONAL_ID), Duration.ofMinutes(5))));
            }
            Optional<ProducerEpoch> writer = isTransactional ? producer : Optional.empty();
            List<ProduceRequest> requests = Stream.generate(
                            () -> new ProduceRequest(writer.map(_ -> TRANSACTIONAL_ID), List.of(anyBatch(writer))))
                    .limit(1 + random.nextInt(3))
                    .toList();
            if (process.beginProduce(requests, this).get().stream()
                    .anyMatch(answers -> answers.get(0) instanceof ResultOrError.Failure)) {
                producer = Optional.empty();
            }
        }

        private PartitionBatch anyBatch(Optional<ProducerEpoch> writer) {
            int number = anyPartition();
            List<NewRecord> records = Stream.generate(() ->
                            new NewRecord(nextTime(), Optional.of(anyKey()), Optional.of(Bytes.utf8("v")), List.of()))
                    .limit(1 + random.nextInt(random.nextInt(8) == 0 ? 300 : 5))
                    .toList();
            Optional<ProducerIdAndSequence> sequence = writer.map(known -> RawBatchBuilder.idAndSequence(
                    known.producerId(),
                    known.epoch(),
                    sequences.merge(number, records.size(), Integer::sum) - records.size()));
            CompressionCodec codec = anyOf(random, CompressionCodec.values());
            return new PartitionBatch(
                    partition(number), BatchWriter.write(records, codec, sequence, writer.isPresent()));
        }

        /** The times follow the clock, so that markers get entries too. Some are late, missing, or in the future. */
        private long nextTime() {
            passes(Duration.ofMillis(random.nextInt(3)));
            long timeMs = clock().millis();
            if (random.nextInt(lateOneIn) == 0) {
                timeMs = random.nextInt(8) == 0 ? -1 : anyTime();
            } else if (random.nextInt(400) == 0) {
                timeMs += random.nextInt(3_000_000);
            }
            times.add(timeMs);
            return timeMs;
        }

        private long anyTime() {
            int among = random.nextBoolean() ? times.size() : Math.min(times.size(), 20);
            return Math.max(0, times.get(times.size() - 1 - random.nextInt(among)) + random.nextInt(3) - 1);
        }

        private void endTransaction(TestProcess process) {
            times.add(clock().millis());
            producer = producer.flatMap(known -> valueOf(process.endTransaction(new EndTransactionRequest(
                            TRANSACTIONAL_ID, known.producerId(), known.epoch(), random.nextBoolean()))))
                    .map(ended -> ended.next());
            sequences.clear();
        }

        private void maintain(TestProcess process) {
            passes(Duration.ofHours(random.nextBoolean() ? 3 : 26));
            times.add(clock().millis());
            chooseSegmentForm(topic.name());
            process.maintain(new MaintenanceRequest(Duration.ofMinutes(10), Set.of(), Set.of(topic.name())));
            producer = Optional.empty();
        }

        private void trim(TestProcess process) {
            int number = anyPartition();
            PartitionHead.Offsets offsets = head(topic.partition(number)).offsets();
            long count = (offsets.high() - offsets.low()) / (1 + random.nextInt(8));
            process.deleteRecords(new DeleteRecordsRequest(
                    topic.name(),
                    List.of(new DeleteRecordsRequest.PartitionDeletion(number, Optional.of(offsets.low() + count)))));
        }

        private void configure(TestProcess process, String name, String... values) {
            process.topics()
                    .alterConfigs(
                            topic.name(), List.of(TopicConfigChange.set(name, values[random.nextInt(values.length)])));
        }

        private void createAgain(TestProcess process) {
            // Meanwhile, the owner has the topic in its cache, and the judge does not.
            isRecreating = true;
            value(process.topics().delete(topic.name()));
            topic = value(process.topics()
                    .createInternal(new NewTopic("events", Optional.of(topic.partitionCount()), CONFIGS)));
            isRecreating = false;
            producer = Optional.empty();
        }

        /** Does what the switch after a restore does. */
        private void leaveGap() {
            PartitionId id = topic.partition(anyPartition());
            GapWriter gaps = new GapWriter(objects(), items(), environment());
            gaps.mergeAll(topic, List.of(id));
            gaps.dropUpTo(id, head(id).offsets().high() + (random.nextBoolean() ? 3 : 2_000_000_000));
            count("gap");
        }

        private void loseAndRepair() {
            PartitionId id = topic.partition(anyPartition());
            new PartitionReader(new PartitionHeadStore(items()), objects())
                    .read(id, snapshot -> {
                        Iterator<BatchByteRange> ranges = snapshot.batchRangesFrom(
                                random.nextLong(snapshot.logStartOffset(), snapshot.highWatermark() + 1));
                        return ranges.hasNext()
                                ? ranges.next().inObject().stream().toList()
                                : List.<ObjectRange>of();
                    })
                    .orElseThrow()
                    .forEach(range -> objects().delete(List.of(range.key())));
            LogRepair repair = new LogRepair(
                    SizeRoutingObjectStore.bucketOf(objects()), items(), Optional.empty(), false, environment());
            repair.survey(_ -> {}).plans().forEach(plan -> {
                repair.repair(plan);
                count("repair");
            });
        }

        private void compareDuringWrite() {
            for (int number = 0; number < topic.partitionCount(); number++) {
                if (SwapItem.read(items(), topic.partition(number)).swap().isPresent()) {
                    count("swap");
                }
            }
            for (int i = 0; i < 6; i++) {
                ListOffsetsRequest request = anyRequest();
                if (atOnce(request).isPresent() && request.partitions().get(0).timestamp() >= 0) {
                    count("match during a write");
                }
            }
        }

        private void compare(ListOffsetsRequest request) {
            isComparing = true;
            faults.applyLateCalls();
            count(atOnce(request)
                    .map(answer -> value(answer).offset().isPresent() ? "match" : "no match")
                    .orElse("store"));
            ListOffsetsRequest mixed = new ListOffsetsRequest(
                    request.isolation(),
                    random.nextInt(4) == 0,
                    List.of(request.partitions().get(0), anyQuery(), anyQuery()));
            assertThat(owner.listSeveralOffsets(mixed))
                    .as("%s", mixed)
                    .isEqualTo(process().listSeveralOffsets(mixed));
            assertThat(owner.findOffsetsOrEnd(mixed))
                    .as("%s", mixed)
                    .isEqualTo(process().findOffsetsOrEnd(mixed));
            isComparing = false;
        }

        private ListOffsetsRequest anyRequest() {
            return new ListOffsetsRequest(anyOf(random, IsolationLevel.values()), false, List.of(anyQuery()));
        }

        private OffsetQuery anyQuery() {
            long timestamp = random.nextInt(8) == 0 ? -1L - random.nextInt(7) : anyTime();
            return new OffsetQuery(partition(anyPartition()), timestamp, Optional.empty());
        }

        private int anyPartition() {
            return random.nextInt(topic.partitionCount());
        }

        private Bytes anyKey() {
            return Bytes.utf8("k" + random.nextInt(40));
        }

        private void count(String event) {
            synchronized (seen) {
                seen.merge(event, 1, Integer::sum);
            }
        }

        private static <T> Optional<T> valueOf(ResultOrError<T> answer) {
            return answer instanceof ResultOrError.Success<T> success ? Optional.of(success.value()) : Optional.empty();
        }
    }

    private static <T> T anyOf(RandomGenerator random, T[] values) {
        return values[random.nextInt(values.length)];
    }
}
