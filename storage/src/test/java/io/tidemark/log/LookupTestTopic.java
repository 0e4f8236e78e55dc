package io.tidemark.log;

import static io.tidemark.simulation.TestEnvironment.value;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.OffsetAndTimestamp;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.StoredObject;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Topic with two partitions, for tests that look up offsets by timestamp. All data is in memory. Methods without a
 * {@code partition} parameter use partition 0.
 */
final class LookupTestTopic {
    static final long MAX_TIMESTAMP = -3;

    private static final TopicName NAME = new TopicName("lookups");
    private static final long FIRST_INDEX_VERSION = 1;

    private final TestEnvironment env = new TestEnvironment(1);
    private final TestProcess tidemark = env.process();
    private final Topic topic = env.create(NAME.value(), 2, Map.of());

    /** Returns an encoded batch with one record for each timestamp. */
    static Bytes batch(CompressionCodec codec, long... timestampsMs) {
        List<NewRecord> records = Arrays.stream(timestampsMs)
                .mapToObj(time -> new NewRecord(time, Optional.empty(), Optional.of(Bytes.utf8("v")), List.of()))
                .toList();
        return BatchWriter.write(records, codec, Optional.empty(), false);
    }

    void append(long... timestampsMs) {
        append(0, batch(CompressionCodec.UNCOMPRESSED, timestampsMs));
    }

    /** Appends a batch to the partition, and returns the base offset of the batch. */
    long append(int partition, Bytes batch) {
        return value(TestEnvironment.produce(tidemark, new TopicPartition(NAME, partition), batch))
                .baseOffset();
    }

    /** Appends enough filler records (timestamp 0) to push all earlier batches from the tail into pages. */
    void sealAll() {
        for (int i = 0; i < 32; i++) {
            append(0);
        }
    }

    void deleteUpTo(long offset) {
        value(tidemark.deleteRecords(new DeleteRecordsRequest(
                        NAME, List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(offset)))))
                .get(0));
    }

    /**
     * Sends ListOffsets with this timestamp for partition 0. Returns the offset and the timestamp in the answer, or an
     * empty result if no record matches.
     */
    Optional<OffsetAndTimestamp> at(long timestamp) {
        OffsetLookupResult found = value(TestEnvironment.list(tidemark, new TopicPartition(NAME, 0), timestamp));
        return found.offset()
                .map(offset ->
                        new OffsetAndTimestamp(offset, found.timestampMs().orElseThrow()));
    }

    /**
     * Sends ListOffsets with this timestamp for partition 0. Returns the offset in the answer, or -1 if no record
     * matches.
     */
    long offsetAt(long timestamp) {
        return at(timestamp).map(OffsetAndTimestamp::offset).orElse(-1L);
    }

    /**
     * Sends one ListOffsets request with this timestamp for both partitions. Returns a text for each partition: the
     * offset, or the name of the error.
     */
    List<String> bothAt(long timestamp) {
        return tidemark
                .listOffsets(new ListOffsetsRequest(
                        IsolationLevel.READ_UNCOMMITTED, false, List.of(entry(0, timestamp), entry(1, timestamp))))
                .stream()
                .map(answer -> answer instanceof ResultOrError.Success<OffsetLookupResult> found
                        ? Long.toString(found.value().offset().orElse(-1L))
                        : error(answer).name())
                .toList();
    }

    /** Returns the keys of all time-index entries of partition 0, ordered by timestamp. */
    List<ItemKey> indexEntries() {
        PartitionId partition = topic.partition(0);
        ItemRangeQuery all = TimeIndexEntry.atOrAbove(partition, FIRST_INDEX_VERSION, 0);
        ItemRangeQuery many = ItemRangeQuery.ascending(all.partition(), all.from(), all.to(), 1_000);
        return env.items().query(many).entries().stream()
                .map(ItemQueryResult.ItemWithKey::key)
                .toList();
    }

    void prune(ItemKey indexEntry) {
        env.items().delete(indexEntry, List.of());
    }

    /** Damages a stored batch by changing the bytes of its object. The object must contain no other batch. */
    void damage(Bytes batch, UnaryOperator<byte[]> damage) {
        ObjectStore objects = env.objects();
        List<String> keys = new ArrayList<>();
        for (StoredObject object : objects.list("data/", "", 1_000)) {
            Bytes content = objects.get(object.key(), 0, Integer.MAX_VALUE).orElseThrow();
            if (content.size() == batch.size()
                    && content.slice(17, content.size() - 17).equals(batch.slice(17, batch.size() - 17))) {
                keys.add(object.key());
            }
        }
        Bytes damaged = Bytes.wrap(damage.apply(batch.toByteArray()));
        objects.delete(keys);
        keys.forEach(key -> objects.putIfAbsent(key, damaged));
    }

    private static ListOffsetsRequest.OffsetQuery entry(int partition, long timestamp) {
        return new ListOffsetsRequest.OffsetQuery(new TopicPartition(NAME, partition), timestamp, Optional.empty());
    }

    private static KafkaError error(ResultOrError<OffsetLookupResult> answer) {
        return ((ResultOrError.Failure<OffsetLookupResult>) answer).details().error();
    }
}
