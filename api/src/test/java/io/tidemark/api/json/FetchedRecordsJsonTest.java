package io.tidemark.api.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.common.Bytes;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.FetchedBatches.AbortedRecords;
import io.tidemark.log.IsolationLevel;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.StoredBatch;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

class FetchedRecordsJsonTest {
    /**
     * Nine batches at offsets 0 to 8, each with one record or one marker.
     *
     * <ul>
     *   <li>Producer 1: records at 0 and 3, abort at 4; records at 5 and 7, commit at 8
     *   <li>Producer 2: record at 1, commit at 6
     *   <li>No transaction: record at 2
     * </ul>
     */
    private static final List<StoredBatch> LOG = List.of(
            batch(0, Optional.of(1L)),
            batch(1, Optional.of(2L)),
            batch(2, Optional.empty()),
            batch(3, Optional.of(1L)),
            marker(4, 1, ControlRecordType.ABORT),
            batch(5, Optional.of(1L)),
            marker(6, 2, ControlRecordType.COMMIT),
            batch(7, Optional.of(1L)),
            marker(8, 1, ControlRecordType.COMMIT));

    @Test
    void readCommittedHidesAbortedBatches() {
        assertThat(visible(IsolationLevel.READ_COMMITTED, LOG, List.of(new AbortedRecords(1, 0))))
                .containsExactly(1L, 2L, 5L, 7L);
    }

    @Test
    void readCommittedHidesAbortedRecordsWhenFetchStartsMidTransaction() {
        assertThat(visible(IsolationLevel.READ_COMMITTED, LOG.subList(2, 9), List.of(new AbortedRecords(1, 0))))
                .containsExactly(2L, 5L, 7L);
    }

    @Test
    void readCommittedHidesTwoAbortedTransactionsOfOneProducer() {
        assertThat(visible(
                        IsolationLevel.READ_COMMITTED,
                        LOG,
                        List.of(new AbortedRecords(1, 5), new AbortedRecords(1, 0))))
                .containsExactly(1L, 2L);
    }

    @Test
    void readUncommittedHidesOnlyTransactionMarkers() {
        assertThat(visible(IsolationLevel.READ_UNCOMMITTED, LOG, List.of())).containsExactly(0L, 1L, 2L, 3L, 5L, 7L);
    }

    private static List<Long> visible(
            IsolationLevel isolation, List<StoredBatch> batches, List<AbortedRecords> aborted) {
        FetchRequest request = new FetchRequest(
                new TopicPartition(new TopicName("t"), 0), 0, 1_000, isolation, Duration.ZERO, Optional.empty());
        Bytes bytes =
                Bytes.concat(batches.stream().map(StoredBatch::bytesWithOffset).toList());
        FetchedBatches fetched = new FetchedBatches(9, 9, 0, 9, batches, bytes.asByteBuffer(), aborted);
        List<Long> offsets = new ArrayList<>();
        SchemaLookup schemas =
                new SchemaRegistry(new TestEnvironment(1).process().registryStore()).lookup();
        StrictJsonMapper.read(FetchedRecordsJson.of(request, fetched, RecordJson.BASE64, schemas, Long.MAX_VALUE)
                        .toResponse()
                        .utf8())
                .path("data")
                .forEach(record -> offsets.add(record.path("offset").longValue()));
        return offsets;
    }

    private static StoredBatch batch(long offset, Optional<Long> transactionalProducer) {
        Bytes bytes = BatchWriter.write(
                List.of(new NewRecord(7, Optional.empty(), Optional.empty(), List.of())),
                CompressionCodec.UNCOMPRESSED,
                transactionalProducer.map(id -> new ProducerIdAndSequence(id, (short) 0, 0)),
                transactionalProducer.isPresent());
        return StoredBatch.at(offset, bytes);
    }

    private static StoredBatch marker(long offset, long producer, ControlRecordType type) {
        MemoryRecords marker =
                MemoryRecords.withEndTransactionMarker(producer, (short) 0, new EndTransactionMarker(type, 0));
        return StoredBatch.at(offset, Bytes.copyOf(marker.buffer()));
    }
}
