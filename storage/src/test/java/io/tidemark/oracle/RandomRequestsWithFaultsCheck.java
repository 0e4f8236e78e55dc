package io.tidemark.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.oracle.ComparedLog.DeleteRecordsOutcome;
import io.tidemark.oracle.ComparedLog.FetchOutcome;
import io.tidemark.oracle.ComparedLog.ListOffsetsOutcome;
import io.tidemark.oracle.ComparedLog.ProduceOutcome;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.ManualClock;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends random requests to Tidemark while injecting store failures. Each response must be correct or report the
 * failure. A failed write must be applied completely or not at all. Used by one thread.
 */
final class RandomRequestsWithFaultsCheck {
    /** Error after which a client cannot know whether its batch was appended. */
    private static final Errors UNKNOWN = Errors.REQUEST_TIMED_OUT;

    private static final Set<Errors> OUTAGES = Set.of(UNKNOWN, Errors.KAFKA_STORAGE_ERROR);
    private static final int[] FAULT_ONE_IN = {4, 10, 30, 100};
    private static final int QUERIES_EVERY_STEPS = 10;
    private static final int MANY_BYTES = 1 << 20;

    private final long seed;
    private final RandomRequestGenerator calls;
    private final String topic;
    private final FaultInjector faults;
    private final ManualClock clock = ManualClock.atSystemTime();
    private final ComparedLog faulty;
    private final ComparedLog clean;
    private final ModelLog model = new ModelLog(clock);
    private int step;
    private int outages;

    RandomRequestsWithFaultsCheck(long seed) {
        TestStores stores = TestStores.inMemory();
        this.seed = seed;
        this.calls = new RandomRequestGenerator(seed);
        this.topic = "faulty-calls-" + seed;
        this.clean = new TidemarkLog(stores.tidemark(clock, seed));
        this.faults = new FaultInjector()
                .loseAtRandom(new Random(seed), FAULT_ONE_IN[calls.random().nextInt(FAULT_ONE_IN.length)]);
        this.faulty = stores.behind(faults).twoTidemarks(clock, seed);
    }

    /** Sends the random requests. Returns how many failed because of an injected store failure. */
    int run() {
        assertThat(clean.createTopic(topic, calls.partitions(), calls.configs()))
                .isEqualTo(Errors.NONE);
        model.createTopic(topic, calls.partitions(), calls.configs());
        int batches = 0;
        while (batches < calls.batches()) {
            step++;
            clock.setMillis(clock.millis() + 1);
            SortedMap<Integer, Bytes> request = calls.request();
            batches += request.size();
            produce(request);
            if (calls.random().nextInt(20) == 0) {
                delete(calls.random().nextInt(calls.partitions()));
            }
            if (step % QUERIES_EVERY_STEPS == 0) {
                ask(faulty);
            }
        }
        faults.heal();
        faults.applyLateCalls();
        int duringFaults = outages;
        ask(clean);
        assertThat(outages).as("outages without faults, %s", this).isEqualTo(duringFaults);
        return outages;
    }

    private void produce(SortedMap<Integer, Bytes> request) {
        SortedMap<Integer, ProduceOutcome> answers = faulty.produce(topic, request);
        if (answers.values().stream().anyMatch(answer -> answer.error() == UNKNOWN)) {
            faults.applyLateCalls();
        }
        answers.forEach((partition, answer) -> settle(partition, single(partition, request), answer));
    }

    private void settle(int partition, SortedMap<Integer, Bytes> batch, ProduceOutcome answer) {
        long high = model.highWatermark(topic, partition);
        boolean outage = OUTAGES.contains(answer.error());
        outages += outage ? 1 : 0;
        if (outage && cleanHigh(partition) == high) {
            return;
        }
        assertThat(answer.error())
                .as("answer to an append that was applied, %s", this)
                .isNotEqualTo(Errors.KAFKA_STORAGE_ERROR);
        SortedMap<Integer, ProduceOutcome> expected = model.produce(topic, batch);
        if (outage) {
            assertThat(cleanHigh(partition))
                    .as("after an unknown append, %s", this)
                    .isEqualTo(model.highWatermark(topic, partition));
        } else {
            assertThat(IntendedDifferenceFilter.comparable(new TreeMap<>(Collections.singletonMap(partition, answer))))
                    .as("produce to %d, %s", partition, this)
                    .isEqualTo(IntendedDifferenceFilter.comparable(expected));
        }
    }

    private void delete(int partition) {
        long low = model.logStartOffset(topic, partition);
        long high = model.highWatermark(topic, partition);
        long offset = calls.deletionOffset(low, high);
        DeleteRecordsOutcome answer = faulty.deleteRecords(topic, partition, offset);
        if (!OUTAGES.contains(answer.error())) {
            assertThat(answer)
                    .as("delete to %d, %s", offset, this)
                    .isEqualTo(model.deleteRecords(topic, partition, offset));
            return;
        }
        outages++;
        faults.applyLateCalls();
        long cleanLow =
                clean.listOffsets(topic, calls.partitions(), -2).get(partition).offset();
        if (cleanLow != low) {
            model.deleteRecords(topic, partition, offset);
        }
        assertThat(cleanLow)
                .as("after an unknown delete to %d, %s", offset, this)
                .isEqualTo(model.logStartOffset(topic, partition));
    }

    private void ask(ComparedLog log) {
        List<Long> seen = model.timestamps(topic);
        for (int i = 0; i < 10; i++) {
            long timestamp = seen.isEmpty() ? 0 : seen.get(calls.random().nextInt(seen.size()));
            list(log, Math.max(0, timestamp));
        }
        for (long target : new long[] {-1, -2, -3, 0, Long.MAX_VALUE}) {
            list(log, target);
        }
        for (int partition = 0; partition < calls.partitions(); partition++) {
            long low = model.logStartOffset(topic, partition);
            long high = model.highWatermark(topic, partition);
            fetch(log, partition, low, MANY_BYTES);
            fetch(
                    log,
                    partition,
                    low + calls.random().nextLong(high - low + 1),
                    calls.random().nextInt(4_000));
        }
    }

    private void list(ComparedLog log, long timestamp) {
        List<ListOffsetsOutcome> expected = model.listOffsets(topic, calls.partitions(), timestamp);
        List<ListOffsetsOutcome> answers = log.listOffsets(topic, calls.partitions(), timestamp);
        for (int partition = 0; partition < answers.size(); partition++) {
            if (isAnswer(answers.get(partition).error())) {
                assertThat(answers.get(partition))
                        .as("partition %d at %d, %s", partition, timestamp, this)
                        .isEqualTo(expected.get(partition));
            }
        }
    }

    private void fetch(ComparedLog log, int partition, long offset, int maxSizeBytes) {
        FetchOutcome answer = log.fetch(topic, partition, offset, maxSizeBytes);
        if (isAnswer(answer.error())) {
            assertThat(answer)
                    .as("fetch %d from %d, %d bytes, %s", partition, offset, maxSizeBytes, this)
                    .isEqualTo(model.fetch(topic, partition, offset, maxSizeBytes));
        }
    }

    private static SortedMap<Integer, Bytes> single(int partition, SortedMap<Integer, Bytes> request) {
        return request.subMap(partition, partition + 1);
    }

    private boolean isAnswer(Errors error) {
        outages += OUTAGES.contains(error) ? 1 : 0;
        return !OUTAGES.contains(error);
    }

    private long cleanHigh(int partition) {
        return clean.listOffsets(topic, calls.partitions(), -1).get(partition).offset();
    }

    @Override
    public String toString() {
        return "step " + step + ", replay with -Dtidemark.seed=" + seed;
    }
}
