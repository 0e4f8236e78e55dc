package io.tidemark.range;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.log.IsolationLevel;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.SilencedLogger;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Compares reads and histograms by key with a scan, in several partitions, while maintenance fails at random. */
@ResourceLock(SilencedLogger.LOCK)
@Exhaustive
final class KeyIndexSimulationTest {

    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    @Test
    void readsByKeyEqualAScan() throws InterruptedException {
        SeededTestRunner.forEach(4, 80, seed -> {
            Random random = new Random(seed);
            RandomLog log =
                    new RandomLog(seed, List.of(RandomLog.Timestamps.values()).get(Math.floorMod(seed, 4)));
            log.change(random.nextInt(100));
            log.storeLayout2(false);
            TestEnvironment.value(log.tidemark
                    .topics()
                    .alterConfigs(log.topic.name(), List.of(TopicConfigChange.set(TopicConfig.KEY_INDEX, "true"))));
            for (int round = 0; round < 5; round++) {
                FaultInjector faults = new FaultInjector()
                        .loseIf(call -> call.key().startsWith("P#") && random.nextInt(40) == 0
                                ? Optional.of(FaultInjector.Loss.LATE)
                                : Optional.empty());
                log.maintain(faults);
                log.change(100);
                faults.applyLateCalls();
                if (round == 2) {
                    addPartition(log);
                }
                for (int read = 0; read < 12; read++) {
                    compare(log, random);
                }
            }
            log.assertAudited("at the end");
        });
    }

    private static void addPartition(RandomLog log) {
        int added = log.topic.partitionCount();
        TestEnvironment.value(log.tidemark.topics().grow(log.topic.name(), added + 1, false));
        List<NewRecord> records = IntStream.range(0, 200)
                .mapToObj(
                        i -> new NewRecord(i, Optional.of(Bytes.utf8("key-" + i)), Optional.of(Bytes.EMPTY), List.of()))
                .toList();
        TestEnvironment.value(TestEnvironment.produce(
                log.process(),
                new TopicPartition(log.topic.name(), added),
                BatchWriter.plain(records, Optional.empty())));
    }

    private static void compare(RandomLog log, Random random) {
        int fromMs = random.nextInt(RandomLog.TIME_SPAN_MS);
        RangeSelection selection = log.select(
                random.nextBoolean() ? TimeRange.ALL : TimeRange.between(fromMs, fromMs + 500L),
                List.of(IsolationLevel.values()).get(random.nextInt(2)));
        RangeQuery.Order order = List.of(RangeQuery.Order.values()).get(random.nextInt(3));
        RecordFilter key = KeyedLog.key("key-" + random.nextInt(200));
        TestProcess reader = random.nextBoolean() ? log.process() : log.process(new FaultInjector().local());
        List<List<?>> answers = new ArrayList<>();
        for (RecordFilter filter : List.of(key, KeyedLog.scanning(key))) {
            RangeQuery query = new RangeQuery(selection, Optional.of(filter), order, false);
            List<RangeRecord> records = KeyedLog.records(reader, query, Integer.MAX_VALUE, 1 + random.nextInt(5));
            if (order == RangeQuery.Order.TIME) {
                // With late records, this order promises only that of each partition.
                records.sort(Comparator.comparingInt(RangeRecord::partition));
            }
            answers.add(List.of(
                    records,
                    TestEnvironment.value(
                            reader.histogram(query, 10, Optional.empty(), RequestDeadline.NONE, _ -> {}))));
        }
        assertThat(answers.get(0)).as("%s %s %s", key, selection, order).isEqualTo(answers.get(1));
    }
}
