package io.tidemark.api.suite;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Stores records that the HTTP API cannot write, as a Kafka client would. */
public final class AwkwardRecords {
    private AwkwardRecords() {}

    /** Creates a topic with one partition that accepts large records. */
    public static void createTopic(TestProcess tidemark, String topic) {
        HttpErrorConverter.valueOf(
                tidemark.topics().create(new NewTopic(topic, Optional.of(1), Map.of("max.message.bytes", "20000000"))));
    }

    /** Appends one batch with these values. */
    public static void append(TestProcess tidemark, String topic, String... values) {
        List<NewRecord> records = Stream.of(values)
                .map(value -> new NewRecord(1_000, Optional.empty(), Optional.of(Bytes.utf8(value)), List.of()))
                .toList();
        Bytes batch = BatchWriter.write(records, CompressionCodec.UNCOMPRESSED, Optional.empty(), false);
        PartitionBatch append = new PartitionBatch(new TopicPartition(new TopicName(topic), 0), batch);
        HttpErrorConverter.valueOf(
                tidemark.produce(new ProduceRequest(Optional.empty(), List.of(append), RequestDeadline.NONE))
                        .get(0));
    }

    public static String nested(int depth) {
        return "[".repeat(depth) + "]".repeat(depth);
    }
}
