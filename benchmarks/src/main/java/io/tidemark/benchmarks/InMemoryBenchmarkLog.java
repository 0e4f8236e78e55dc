package io.tidemark.benchmarks;

import io.tidemark.TidemarkServices;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A log in memory with one partition. Each batch has ten records, and begins one second later than the batch before.
 */
final class InMemoryBenchmarkLog {
    /**
     * Age of the first record when the log is created. Each append adds one second to the timestamp, so timestamps grow
     * faster than real time. They start far in the past, because the log rejects timestamps in the future.
     */
    private static final Duration HISTORY = Duration.ofDays(3_650);

    private static final TopicPartition PARTITION = new TopicPartition(new TopicName("sample"), 0);
    private static final int RECORDS = 10;
    private static final long STEP_MS = 1_000;

    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final TidemarkServices services;
    private final long beginMs;
    private long batches;

    InMemoryBenchmarkLog(int batches) {
        Clock clock = Clock.systemUTC();
        this.beginMs = clock.millis() - HISTORY.toMillis();
        this.services = TidemarkServices.withDefaults(
                store.objects(),
                store.items(),
                new RuntimeEnvironment(clock, new SecureRandom(), _ -> {}, Runnable::run));
        checked(services.log().topics().create(new NewTopic(PARTITION.topic().value(), Optional.of(1), Map.of())));
        while (this.batches < batches) {
            append();
        }
    }

    BatchAppendResult append() {
        long timestampMs = beginMs + batches++ * STEP_MS;
        List<NewRecord> records = new ArrayList<>(RECORDS);
        for (int i = 0; i < RECORDS; i++) {
            records.add(new NewRecord(
                    timestampMs + i, Optional.empty(), Optional.of(Bytes.utf8("a line of a log, " + i)), List.of()));
        }
        Bytes batch = BatchWriter.write(records, CompressionCodec.UNCOMPRESSED, Optional.empty(), false);
        return checked(services.log()
                .batchWrites()
                .produce(new ProduceRequest(Optional.empty(), List.of(new PartitionBatch(PARTITION, batch))))
                .get(0));
    }

    /** Calls ListOffsets with the first timestamp of batch number {@code batch}, counted from 0. */
    OffsetLookupResult lookUp(long batch) {
        return checked(services.log()
                .lookups()
                .list(new ListOffsetsRequest(
                        IsolationLevel.READ_UNCOMMITTED,
                        false,
                        List.of(new ListOffsetsRequest.OffsetQuery(
                                PARTITION, beginMs + batch * STEP_MS, Optional.empty()))))
                .get(0));
    }

    static <T> T checked(ResultOrError<T> answer) {
        return answer.orElseThrow(refusal -> new IllegalStateException(refusal.toString()));
    }
}
