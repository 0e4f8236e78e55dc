package io.tidemark.range;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.KeyFile;
import io.tidemark.layout.KeyFileList;
import io.tidemark.log.IsolationLevel;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.RemoteProcess;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.NewStores;
import io.tidemark.store.ObjectStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/** A topic with a key index. The timestamp of a record is its offset. */
final class KeyedLog extends TestEnvironment {

    final Topic topic;
    final PartitionId first;
    private final ObjectStore bucket;
    private final TestProcess writer = process();

    /** The offsets that a read has found, and what it has cost with empty caches. */
    record Read(List<Long> offsets, RemoteProcess.Cost cost) {}

    KeyedLog(int partitions) {
        this(NewStores.create(), partitions);
    }

    private KeyedLog(NewStores stores, int partitions) {
        super(stores.items(), stores.objects(), new Random(1), Runnable::run);
        this.bucket = stores.objects();
        this.topic = create("keyed", partitions, Map.of("retention.ms", "-1", TopicConfig.KEY_INDEX, "true"));
        this.first = topic.partition(0);
    }

    /** Returns the same test for records, without the index. */
    static RecordFilter scanning(RecordFilter filter) {
        return new RecordFilter() {
            @Override
            public String id() {
                return filter.id();
            }

            @Override
            public boolean matches(StoredRecord record) {
                return filter.matches(record);
            }

            @Override
            public boolean isSpent() {
                return false;
            }
        };
    }

    static RecordFilter key(String key) {
        return RecordFilter.ofKey(Bytes.utf8(key));
    }

    void change(TopicConfigChange change) {
        value(writer.topics().alterConfigs(topic.name(), List.of(change)));
    }

    /** Appends records of about 100 bytes. */
    void append(int partition, int batches, int recordsPerBatch, LongFunction<String> keyAt) {
        long next = head(topic.partition(partition)).offsets().high();
        Optional<Bytes> content = Optional.of(Bytes.wrap(new byte[90]));
        for (int i = 0; i < batches; i++, next += recordsPerBatch) {
            List<NewRecord> records = LongStream.range(next, next + recordsPerBatch)
                    .mapToObj(offset ->
                            new NewRecord(offset, Optional.of(Bytes.utf8(keyAt.apply(offset))), content, List.of()))
                    .toList();
            value(produce(
                    writer, new TopicPartition(topic.name(), partition), BatchWriter.plain(records, Optional.empty())));
        }
    }

    /** Lets a day pass, so that all records are merged and indexed. */
    void maintain() {
        passes(Duration.ofHours(25));
        assertThat(runDue(StoreInterceptor.NONE).failed()).isEmpty();
    }

    MaintenanceReport run(StoreInterceptor faults, MaintenanceStepName... steps) {
        return maintain(faults, new MaintenanceRequest(Duration.ofMinutes(10), Set.of(steps), Set.of(topic.name())));
    }

    List<KeyFile> files() {
        return KeyFileList.read(items(), first).files();
    }

    RemoteProcess remote() {
        return new RemoteProcess(bucket, items(), clock());
    }

    RangeQuery query(RecordFilter filter, RangeQuery.Order order, TimeRange times) {
        return new RangeQuery(
                new RangeSelection(topic.name(), Set.of(), times, IsolationLevel.READ_COMMITTED),
                Optional.of(filter),
                order,
                false);
    }

    Read read(RangeQuery query, int limit) {
        RemoteProcess process = remote();
        List<Long> offsets = new ArrayList<>();
        return new Read(
                offsets,
                process.cost(() -> records(process.tidemark, query, limit, Math.min(limit, 10_000))
                        .forEach(found -> offsets.add(found.record().offset()))));
    }

    Read history(String key) {
        return read(query(key(key), RangeQuery.Order.TIME, TimeRange.ALL), 1_000);
    }

    Read newest(String key, int limit) {
        return read(query(key(key), RangeQuery.Order.NEWEST, TimeRange.ALL), limit);
    }

    static List<RangeRecord> records(TestProcess reader, RangeQuery query, int limit, int pageRecords) {
        List<RangeRecord> records = new ArrayList<>();
        Optional<String> token = Optional.empty();
        do {
            RangePage page = value(reader.readRange(
                    query,
                    token,
                    new PageLimits(
                            Math.min(pageRecords, limit - records.size()), 4 << 20, _ -> 150, RequestDeadline.NONE)));
            records.addAll(page.records());
            token = page.nextToken();
        } while (token.isPresent() && records.size() < limit);
        return records;
    }
}
