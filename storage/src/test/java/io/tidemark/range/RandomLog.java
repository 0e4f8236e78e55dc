package io.tidemark.range;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** A topic with random records, transactions, merges, compactions and deletions. A plain scan of it is the model. */
public final class RandomLog extends TestEnvironment {
    public static final int TIME_SPAN_MS = 1_000;

    private static final String TRANSACTIONAL_ID = "writer";
    private static final Map<String, String> COMPACTED =
            Map.of("cleanup.policy", "compact,delete", "segment.ms", "60000", "min.cleanable.dirty.ratio", "0.01");

    public final Topic topic;
    final TestProcess tidemark;

    private final Random random;
    private final Timestamps timestamps;
    private final Map<Integer, Integer> sequences = new HashMap<>();
    private final boolean beganInLayout2;
    private boolean isCompacted;
    private ProducerEpoch producer;
    private int written;

    public enum Timestamps {
        SORTED,
        NEWEST_FIRST,
        SOME_LATE,
        SHUFFLED
    }

    /** A record that a reader gets. */
    public record Row(int partition, StoredRecord record) {
        static Row of(RangeRecord found) {
            return new Row(found.partition(), found.record());
        }
    }

    public RandomLog(long seed, Timestamps timestamps) {
        super(seed);
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.timestamps = timestamps;
        this.beganInLayout2 = random.nextInt(3) == 0;
        if (beganInLayout2) {
            storeLayout2(true);
        }
        Map<String, String> configs = new HashMap<>(Map.of("retention.ms", "-1"));
        this.isCompacted = random.nextInt(3) == 0;
        if (isCompacted) {
            configs.putAll(COMPACTED);
        }
        this.topic = create("events", 1 + random.nextInt(4), configs);
        this.tidemark = process();
        this.producer = initProducer();
    }

    private ProducerEpoch initProducer() {
        InitProducerIdParameters request =
                InitProducerIdParameters.begin(Optional.of(TRANSACTIONAL_ID), Duration.ofMinutes(5));
        ResultOrError<ProducerEpoch> answer = tidemark.initProducer(request);
        sequences.clear();
        return value(answer instanceof ResultOrError.Success ? answer : tidemark.initProducer(request));
    }

    public void change(int steps) {
        for (int i = 0; i < steps; i++) {
            int choice = random.nextInt(100);
            if (choice < 85) {
                append(choice < 25);
            } else if (choice < 96) {
                endTransaction();
            } else if (choice < 98) {
                maintain();
            } else if (choice < 99) {
                storeLayout2(false);
            } else {
                int partition = random.nextInt(topic.partitionCount());
                long high = head(topic.partition(partition)).offsets().high();
                deleteBefore(new TopicPartition(topic.name(), partition), random.nextLong(high / 3 + 1));
            }
        }
    }

    public boolean isCompacted() {
        return isCompacted;
    }

    public void startCompacting() {
        isCompacted = true;
        COMPACTED.forEach((name, setting) ->
                value(tidemark.topics().alterConfigs(topic.name(), List.of(TopicConfigChange.set(name, setting)))));
    }

    /** Does nothing if maintenance would end a transaction or compact. */
    public void mergeWithoutChangingRecords() {
        if (sequences.isEmpty() && !isCompacted) {
            maintain();
        }
    }

    void maintain() {
        maintain(StoreInterceptor.NONE);
    }

    /** Lets a day pass, so that maintenance merges and compacts. */
    public void maintain(StoreInterceptor interceptor) {
        endTransaction();
        chooseSegmentForm(topic.name());
        for (int run = 0; run < 2; run++) {
            passes(Duration.ofHours(13));
            runDue(interceptor);
        }
        producer = initProducer();
    }

    private void append(boolean isTransactional) {
        int partition = random.nextInt(topic.partitionCount());
        List<NewRecord> records =
                Stream.generate(this::record).limit(1 + random.nextInt(6)).toList();
        Optional<ProducerIdAndSequence> sequence = Optional.empty();
        if (isTransactional) {
            int next = sequences.merge(partition, records.size(), Integer::sum);
            sequence = Optional.of(
                    RawBatchBuilder.idAndSequence(producer.producerId(), producer.epoch(), next - records.size()));
        }
        CompressionCodec codec = random.nextInt(8) == 0 ? CompressionCodec.GZIP : CompressionCodec.UNCOMPRESSED;
        PartitionBatch batch = new PartitionBatch(
                new TopicPartition(topic.name(), partition),
                BatchWriter.write(records, codec, sequence, isTransactional));
        value(tidemark.produce(new ProduceRequest(sequence.map(_ -> TRANSACTIONAL_ID), List.of(batch)))
                .get(0));
    }

    private NewRecord record() {
        int number = written++;
        long timestampMs = switch (timestamps) {
            case SORTED -> number / 2;
            case NEWEST_FIRST -> Math.max(0, TIME_SPAN_MS - number);
            case SOME_LATE -> random.nextInt(20) == 0 ? random.nextInt(number + 1) - 1 : number;
            case SHUFFLED -> random.nextInt(TIME_SPAN_MS);
        };
        String padding = " ".repeat(random.nextInt(50) == 0 ? 100_000 : 0);
        return new NewRecord(
                timestampMs,
                Optional.of(Bytes.utf8("key-" + random.nextInt(200))),
                Optional.of(Bytes.utf8("value-" + number + padding)),
                List.of());
    }

    private void endTransaction() {
        if (!sequences.isEmpty()) {
            producer = value(tidemark.endTransaction(new EndTransactionRequest(
                            TRANSACTIONAL_ID, producer.producerId(), producer.epoch(), random.nextBoolean())))
                    .next();
            sequences.clear();
        }
    }

    /** Fetches all records, as a consumer does, one partition after the other. */
    public List<Row> scan(IsolationLevel isolation) {
        List<Row> rows = new ArrayList<>();
        for (int number = 0; number < topic.partitionCount(); number++) {
            int partition = number;
            PartitionHead head = head(topic.partition(partition));
            long end = isolation == IsolationLevel.READ_COMMITTED
                    ? head.lastStableOffset()
                    : head.offsets().high();
            for (long next = head.offsets().low(); next < end; ) {
                long from = next;
                FetchedBatches fetched = (FetchedBatches)
                        fetch(tidemark, new TopicPartition(topic.name(), partition), from, 1 << 20, isolation);
                fetched.visibleBatches(isolation).stream()
                        .flatMap(batch -> batch.records().stream())
                        .filter(record -> record.offset() >= from)
                        .forEach(record -> rows.add(new Row(partition, record)));
                assertThat(fetched.nextOffset()).isGreaterThan(from);
                next = fetched.nextOffset();
            }
        }
        return rows;
    }

    /** Layout 2 stores no smallest timestamps, so the search for the oldest record needs records in some order. */
    boolean canHideOldestRecord() {
        return beganInLayout2 && (timestamps == Timestamps.SHUFFLED || timestamps == Timestamps.SOME_LATE);
    }

    RangeSelection select(TimeRange times, IsolationLevel isolation) {
        return new RangeSelection(topic.name(), Set.of(), times, isolation);
    }
}
