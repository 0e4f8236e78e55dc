package io.tidemark.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.layout.BatchReference.Run;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TailWriter;
import io.tidemark.record.BatchValidator;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ValidatedBatch;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemUpdate;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A topic with one partition, in which a test decides which batches share a run, and what the reference says. */
final class RunTestTopic extends SweepEnvironment {
    final Topic topic;
    final PartitionId id;
    final TopicPartition name;

    RunTestTopic(long seed, Map<String, String> configs) {
        super(seed);
        storeLayout2(true);
        topic = create("runs", 1, configs);
        id = topic.partition(0);
        name = new TopicPartition(topic.name(), 0);
    }

    /** Returns a batch with one record for each timestamp. Its records have the given key and value size. */
    static Bytes keyed(String key, int valueBytes, long... timestampsMs) {
        Optional<Bytes> value = Optional.of(Bytes.wrap(new byte[valueBytes]));
        List<NewRecord> records = Arrays.stream(timestampsMs)
                .mapToObj(time -> new NewRecord(time, Optional.of(Bytes.utf8(key)), value, List.of()))
                .toList();
        return BatchWriter.write(records, CompressionCodec.UNCOMPRESSED, Optional.empty(), false);
    }

    /** Stores the batches in one object, and returns the reference to them. */
    Run upload(List<Bytes> batches) {
        BatchValidator validator = new BatchValidator(1 << 20, /* collectsTimeEntries= */ true);
        List<ValidatedBatch> valid = batches.stream()
                .map(batch -> value(validator.prepare(batch, topic.config().batchRules(), Optional.empty(), now())))
                .toList();
        Bytes content = Bytes.concat(valid.stream().map(ValidatedBatch::bytes).toList());
        ObjectId object = ObjectId.create(now(), environment().random()).forSize(content.size());
        assertThat(objects().putIfAbsent(object.objectKey(), content)).isTrue();
        Run run = Run.of(object, 0, valid.get(0));
        for (ValidatedBatch batch : valid.subList(1, valid.size())) {
            run = run.join(Run.of(object, run.sizeBytes(), batch)).orElseThrow();
        }
        return run;
    }

    void commit(Run run) {
        PartitionHeadStore heads = new PartitionHeadStore(items());
        ItemUpdate.Builder update = ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .add(PartitionHead.HIGH, run.lastOffsetDelta() + 1L)
                .add(PartitionHead.SIZE, run.sizeBytes());
        storeLayout2(false);
        assertThat(heads.update(
                        id, PartitionHead.appendToTail(update, List.of(run)).build()))
                .isInstanceOf(ConditionalWriteResult.Applied.class);
        storeLayout2(true);
        new TailWriter(heads, environment()).appended(topic.name(), id, head(id), 1);
    }

    void appendRun(Bytes... batches) {
        commit(upload(List.of(batches)));
    }

    List<LogSegment> segments() {
        List<LogSegment> segments = new ArrayList<>();
        PartitionHead.Offsets offsets = head(id).offsets();
        LogIterator.ofSegments(items(), id, offsets.low(), offsets.merged()).forEachRemaining(segments::add);
        return segments;
    }
}
