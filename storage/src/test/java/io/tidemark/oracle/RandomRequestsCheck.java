package io.tidemark.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.oracle.ComparedLog.DeleteRecordsOutcome;
import io.tidemark.oracle.ComparedLog.FetchOutcome;
import io.tidemark.oracle.ComparedLog.ListOffsetsOutcome;
import io.tidemark.oracle.ComparedLog.ProduceOutcome;
import io.tidemark.simulation.ManualClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends the same random calls to Tidemark, to a simple model in memory, and optionally to a Kafka broker. All answers
 * must be equal, except for the intended differences in {@link IntendedDifferenceFilter}. Used by one thread.
 */
final class RandomRequestsCheck {
    private static final int QUERIES_EVERY_BATCHES = 25;
    private static final int MAX_TIMESTAMPS_ASKED = 12;
    private static final int MAX_TIMESTAMPS_ASKED_AT_THE_END = 60;
    private static final int FETCHES = 4;
    private static final int MANY_BYTES = 1 << 20;

    private final long seed;
    private final RandomRequestGenerator calls;
    private final String topic;
    private final ManualClock clock;
    private final TestStores stores;
    private final ComparedLog tidemark;
    private final Optional<KafkaLog> broker;
    private final ModelLog model;
    private int step;

    RandomRequestsCheck(long seed, TestStores stores, Optional<KafkaLog> broker) {
        this(seed, stores, broker, (same, clock) -> same.twoTidemarks(clock, seed));
    }

    /**
     * Prepares a run of random requests, which are generated from the seed.
     *
     * @param log factory for the Tidemark log under test
     */
    RandomRequestsCheck(
            long seed,
            TestStores stores,
            Optional<KafkaLog> broker,
            BiFunction<TestStores, ManualClock, ComparedLog> log) {
        this.seed = seed;
        this.calls = new RandomRequestGenerator(seed);
        this.topic = "calls-" + seed;
        this.clock = ManualClock.atSystemTime();
        this.stores = stores;
        this.tidemark = log.apply(stores, clock);
        this.broker = broker;
        this.model = new ModelLog(clock);
    }

    void run() {
        create();
        RandomTimeIndexLoss index = stores.indexEntries(topic, calls.random());
        int batches = 0;
        int askedAt = 0;
        while (batches < calls.batches()) {
            batches += produce(calls.request());
            if (calls.random().nextInt(20) == 0) {
                delete(calls.random().nextInt(calls.partitions()));
            }
            if (calls.random().nextInt(20) == 0) {
                index.disturb();
            }
            if (batches - askedAt >= QUERIES_EVERY_BATCHES) {
                ask(MAX_TIMESTAMPS_ASKED);
                askedAt = batches;
            }
        }
        ask(MAX_TIMESTAMPS_ASKED_AT_THE_END);
        checkThatNoEntryIsFalse(index);
        broker.ifPresent(kafka -> kafka.deleteTopic(topic));
    }

    private void create() {
        broker.ifPresent(kafka -> assertThat(kafka.createTopic(topic, calls.partitions(), calls.configs()))
                .isEqualTo(Errors.NONE));
        model.createTopic(topic, calls.partitions(), calls.configs());
        assertThat(tidemark.createTopic(topic, calls.partitions(), calls.configs()))
                .isEqualTo(Errors.NONE);
    }

    /**
     * Sends the batches to Tidemark, to the in-memory model, and to the Kafka broker if there is one. Returns the
     * number of batches.
     *
     * <p>With LogAppendTime, the broker may give each batch a different timestamp. So the batches are sent one by one,
     * and Tidemark's clock is set to the broker's timestamp for each.
     */
    private int produce(SortedMap<Integer, Bytes> request) {
        if (calls.appendTimes() && broker.isPresent()) {
            request.forEach(
                    (partition, batch) -> produceAtOnce(new TreeMap<>(Collections.singletonMap(partition, batch))));
        } else {
            produceAtOnce(request);
        }
        return request.size();
    }

    private void produceAtOnce(SortedMap<Integer, Bytes> request) {
        step++;
        Optional<SortedMap<Integer, ProduceOutcome>> brokers = broker.map(kafka -> kafka.produce(topic, request));
        if (calls.appendTimes() && brokers.isPresent()) {
            IntendedDifferenceFilter.follow(brokers.get(), clock);
        } else {
            clock.setMillis(clock.millis() + 1 + calls.random().nextInt(3));
        }
        SortedMap<Integer, ProduceOutcome> expected = model.produce(topic, request);
        brokers.ifPresent(answer -> assertThat(IntendedDifferenceFilter.comparable(answer))
                .as("broker, produce to %s, %s", request.keySet(), this)
                .isEqualTo(IntendedDifferenceFilter.comparable(expected)));
        assertThat(IntendedDifferenceFilter.comparable(tidemark.produce(topic, request)))
                .as("produce to %s, %s", request.keySet(), this)
                .isEqualTo(IntendedDifferenceFilter.comparable(expected));
    }

    private void delete(int partition) {
        step++;
        long offset =
                calls.deletionOffset(model.logStartOffset(topic, partition), model.highWatermark(topic, partition));
        DeleteRecordsOutcome expected = model.deleteRecords(topic, partition, offset);
        String query = "delete " + partition + " to " + offset + ", " + this;
        broker.ifPresent(kafka -> assertThat(kafka.deleteRecords(topic, partition, offset))
                .as("broker, " + query)
                .isEqualTo(expected));
        assertThat(tidemark.deleteRecords(topic, partition, offset)).as(query).isEqualTo(expected);
    }

    private void ask(int maxTimestamps) {
        for (long timestamp : timestampsToAsk(maxTimestamps)) {
            list(timestamp);
        }
        for (int partition = 0; partition < calls.partitions(); partition++) {
            long low = model.logStartOffset(topic, partition);
            long high = model.highWatermark(topic, partition);
            for (long edge : new long[] {-1, low - 1, low, high - 1, high, high + 1}) {
                fetch(partition, edge, MANY_BYTES);
            }
            for (int i = 0; i < FETCHES; i++) {
                fetch(partition, low + calls.random().nextLong(high - low + 1), anySizeBytes());
            }
        }
    }

    private void list(long timestamp) {
        List<ListOffsetsOutcome> expected = model.listOffsets(topic, calls.partitions(), timestamp);
        broker.ifPresent(kafka -> {
            List<ListOffsetsOutcome> answers = kafka.listOffsets(topic, calls.partitions(), timestamp);
            for (int partition = 0; partition < answers.size(); partition++) {
                long low = model.logStartOffset(topic, partition);
                assertThat(IntendedDifferenceFilter.corrected(
                                timestamp, answers.get(partition), expected.get(partition), low))
                        .as("broker, partition %d at %d, %s", partition, timestamp, this)
                        .isEqualTo(expected.get(partition));
            }
        });
        assertThat(tidemark.listOffsets(topic, calls.partitions(), timestamp))
                .as("list offsets at %d, %s", timestamp, this)
                .isEqualTo(expected);
    }

    private void fetch(int partition, long offset, int maxSizeBytes) {
        FetchOutcome expected = model.fetch(topic, partition, offset, maxSizeBytes);
        String query = "fetch " + partition + " from " + offset + ", " + maxSizeBytes + " bytes, " + this;
        broker.ifPresent(kafka -> assertThat(kafka.fetch(topic, partition, offset, maxSizeBytes))
                .as("broker, " + query)
                .isEqualTo(expected));
        assertThat(tidemark.fetch(topic, partition, offset, maxSizeBytes))
                .as(query)
                .isEqualTo(expected);
    }

    private void checkThatNoEntryIsFalse(RandomTimeIndexLoss index) {
        for (int partition = 0; partition < calls.partitions(); partition++) {
            for (TimeIndexEntry entry : index.of(partition)) {
                assertThat(model.maxTimestampMs(topic, partition, entry.fromOffset(), entry.offset()))
                        .as("below %s of partition %d, %s", entry, partition, this)
                        .isLessThanOrEqualTo(entry.previousMaxMs());
            }
        }
    }

    private Set<Long> timestampsToAsk(int max) {
        List<Long> seen = new ArrayList<>(model.timestamps(topic));
        Collections.shuffle(seen, new Random(calls.random().nextLong()));
        Set<Long> asked = new TreeSet<>(List.of(0L, Long.MAX_VALUE, -1L, -2L, -3L, -4L, -5L, -6L, -7L));
        for (long timestamp : seen.subList(0, Math.min(max, seen.size()))) {
            asked.add(timestamp);
            asked.add(Math.max(Long.MIN_VALUE + 1, timestamp) - 1);
            asked.add(Math.min(Long.MAX_VALUE - 1, timestamp) + 1);
        }
        return asked;
    }

    private int anySizeBytes() {
        RandomGenerator random = calls.random();
        return switch (random.nextInt(4)) {
            case 0 -> random.nextInt(2);
            case 1 -> MANY_BYTES;
            default -> random.nextInt(4_000);
        };
    }

    @Override
    public String toString() {
        return "step " + step + ", replay with -Dtidemark.seed=" + seed;
    }
}
