package io.tidemark.store.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * Topic with one partition, for tests in which requests get lost. Appends and lookups use an unreliable connection.
 * {@link #all} uses a reliable one, to check what is stored.
 */
final class LogWithLostRequests {
    private static final int MAX_SIZE_BYTES = 1 << 20;

    private final TopicPartition partition;
    private final TestProcess reliable;
    private final TestProcess lossy;

    LogWithLostRequests(String topic, AwsStores reliable, AwsStores lossy, long seed) {
        this.partition = new TopicPartition(new TopicName(topic), 0);
        // Tests share one table, so their topics need different random topic ids. Two tests may use the same seed, so
        // mix the topic name into the seed.
        this.reliable = tidemark(reliable, 31L * topic.hashCode() - seed);
        this.lossy = tidemark(lossy, 31L * topic.hashCode() + seed);
        Map<String, String> keepAll = Map.of("retention.ms", "-1");
        assertThat(this.reliable.topics().create(new NewTopic(topic, Optional.of(1), keepAll)))
                .isInstanceOf(ResultOrError.Success.class);
    }

    record FetchedValue(long offset, long timestampMs, String value) {}

    /**
     * Appends one record, while requests to S3 and DynamoDB may get lost. If {@code idAndSequence} is present, the
     * producer is idempotent.
     */
    ResultOrError<BatchAppendResult> produce(
            String value, long timestampMs, Optional<ProducerIdAndSequence> idAndSequence) {
        NewRecord record = new NewRecord(timestampMs, Optional.empty(), Optional.of(Bytes.utf8(value)), List.of());
        Bytes batch = BatchWriter.write(List.of(record), CompressionCodec.UNCOMPRESSED, idAndSequence, false);
        return lossy.produce(new ProduceRequest(Optional.empty(), List.of(new PartitionBatch(partition, batch))))
                .get(0);
    }

    ResultOrError<Optional<Long>> lookUp(long timestampMs) {
        ListOffsetsRequest.OffsetQuery target =
                new ListOffsetsRequest.OffsetQuery(partition, timestampMs, Optional.empty());
        return lossy.listOffsets(new ListOffsetsRequest(IsolationLevel.READ_UNCOMMITTED, false, List.of(target)))
                .get(0)
                .map(OffsetLookupResult::offset);
    }

    /** Reads all records of the topic without injected failures, to show what is really stored. */
    List<FetchedValue> all() {
        List<FetchedValue> entries = new ArrayList<>();
        long offset = 0;
        long end = 1;
        while (offset < end) {
            FetchResult answer = reliable.fetch(new FetchRequest(
                    partition,
                    offset,
                    MAX_SIZE_BYTES,
                    IsolationLevel.READ_UNCOMMITTED,
                    Duration.ZERO,
                    Optional.empty()));
            assertThat(answer).isInstanceOf(FetchedBatches.class);
            FetchedBatches fetched = (FetchedBatches) answer;
            fetched.batches().stream()
                    .flatMap(batch -> batch.records().stream())
                    .map(record -> new FetchedValue(
                            record.offset(),
                            record.timestampMs(),
                            record.value().orElseThrow().utf8()))
                    .forEach(entries::add);
            offset = fetched.nextOffset();
            end = fetched.highWatermark();
        }
        return entries;
    }

    /**
     * Creates a Tidemark instance that makes all its store calls on the caller's thread. So the same seed always gives
     * the same order of calls.
     */
    private static TestProcess tidemark(AwsStores stores, long seed) {
        return new TestProcess(
                stores.objects(),
                stores.items(),
                new RuntimeEnvironment(Clock.systemUTC(), new Random(seed), _ -> {}, Runnable::run));
    }
}
