package io.tidemark.range;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.log.IsolationLevel;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A topic that keeps old records, with a process whose reads are counted. */
final class RangeTestTopic extends TestEnvironment {
    final Topic topic;
    final StoreUsageCounter usage = new StoreUsageCounter();
    final TestProcess writer = process();
    final TestProcess reader = new TestProcess(
            new MeteredObjectStore(objects(), usage), new MeteredItemStore(items(), usage), environment());

    RangeTestTopic(int partitions) {
        super(1);
        topic = create("events", partitions, Map.of("retention.ms", "-1", "max.message.bytes", "4000000"));
    }

    static long sizeOf(StoredRecord record) {
        return 10L
                + record.key().map(Bytes::size).orElse(0)
                + record.value().map(Bytes::size).orElse(0);
    }

    static PageLimits limits(int maxRecords) {
        return new PageLimits(maxRecords, 1 << 20, RangeTestTopic::sizeOf, RequestDeadline.NONE);
    }

    static List<Long> times(RangePage page) {
        return page.records().stream()
                .map(found -> found.record().timestampMs())
                .toList();
    }

    TopicPartition partition(int number) {
        return new TopicPartition(topic.name(), number);
    }

    /** Appends one batch for each timestamp, all in one request. */
    void append(int partition, int valueBytes, long... timestampsMs) {
        List<ProduceRequest> requests = Arrays.stream(timestampsMs)
                .mapToObj(time ->
                        new NewRecord(time, Optional.empty(), Optional.of(Bytes.wrap(new byte[valueBytes])), List.of()))
                .map(record ->
                        BatchWriter.write(List.of(record), CompressionCodec.UNCOMPRESSED, Optional.empty(), false))
                .map(batch ->
                        new ProduceRequest(Optional.empty(), List.of(new PartitionBatch(partition(partition), batch))))
                .toList();
        writer.beginProduce(requests, this).get().forEach(answers -> value(answers.get(0)));
    }

    RangeSelection select(TimeRange times) {
        return new RangeSelection(topic.name(), Set.of(), times, IsolationLevel.READ_COMMITTED);
    }

    RangeQuery query(TimeRange times) {
        return query(times, RangeQuery.Order.TIME);
    }

    RangeQuery query(TimeRange times, RangeQuery.Order order) {
        return new RangeQuery(select(times), Optional.empty(), order, false);
    }

    RangePage read(RangeQuery query, Optional<String> token, int maxRecords) {
        return value(reader.readRange(query, token, limits(maxRecords)));
    }

    void merge() {
        for (int run = 0; run < 2; run++) {
            passes(Duration.ofHours(25));
            runDue(StoreInterceptor.NONE);
        }
    }
}
