package io.tidemark;

import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.StoredRecord;
import io.tidemark.store.ConcurrentRunner;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Runs many producers and readers of one partition at the same time, each on its own thread. Each record must be stored
 * exactly once, and each reader must get all records in order. These are the invariants I1, I2, I4, I10 and I11 in
 * {@code docs/internals/invariants.md}.
 *
 * <p>Subclasses provide the stores. Several tests can use the same store, because each test creates its own topic.
 */
public abstract class ConcurrentProducersAndReadersContract {
    private static final int READERS = 2;
    private static final int FETCH_BYTES = 20_000;

    /** Each idempotent producer sends every tenth batch twice. The duplicate must not be stored. */
    private static final int DUPLICATE_INTERVAL = 10;

    private final ExecutorService pool = Executors.newCachedThreadPool();
    private final TopicPartition partition = new TopicPartition(new TopicName("concurrent-" + UUID.randomUUID()), 0);

    protected abstract ItemStore items();

    protected abstract ObjectStore objects();

    protected abstract int producers();

    protected abstract int appendsPerProducer();

    @BeforeEach
    void create() {
        value(process().topics().create(new NewTopic(partition.topic().value(), Optional.of(1), Map.of())));
    }

    @AfterEach
    void stop() {
        pool.shutdownNow();
    }

    @Test
    void recordsOfNonIdempotentProducersAreReadExactlyOnce() throws Exception {
        run(0, producers());
    }

    @Test
    void recordsOfIdempotentProducersAreReadExactlyOnce() throws Exception {
        run(producers(), 1);
    }

    /**
     * Runs the producers and the readers, and compares what they have written and read. The first two producers use the
     * same Tidemark process. Each other producer uses its own process.
     *
     * @param idempotent number of idempotent producers
     * @param plain number of producers that are not idempotent
     */
    private void run(int idempotent, int plain) throws Exception {
        int producers = idempotent + plain;
        int total = producers * appendsPerProducer();
        TestProcess shared = process();
        List<Map<Long, String>> seen = ConcurrentRunner.run(producers + READERS, thread -> {
            if (thread >= producers) {
                return read(process(), total);
            }
            TestProcess process = thread < 2 ? shared : process();
            return produce(process, thread, thread < idempotent);
        });

        Map<Long, String> acknowledged = new HashMap<>();
        seen.subList(0, producers).forEach(acknowledged::putAll);
        assertThat(acknowledged).as("each record has its own offset").hasSize(total);
        assertThat(acknowledged.keySet())
                .as("offsets without gaps")
                .contains(0L, total - 1L)
                .allMatch(offset -> offset < total);
        for (Map<Long, String> read : seen.subList(producers, seen.size())) {
            assertThat(read).isEqualTo(acknowledged);
        }
    }

    private Map<Long, String> produce(TestProcess process, int producer, boolean idempotent) {
        Map<Long, String> acknowledged = new HashMap<>();
        for (int i = 0; i < appendsPerProducer(); i++) {
            String name = producer + "-" + i;
            long timeMs = Clock.systemUTC().millis();
            Bytes batch = idempotent ? idempotent(idAndSequence(producer, 0, i), name, timeMs) : plain(name, timeMs);
            long offset = append(process, batch);
            acknowledged.put(offset, name + ".0");
            if (idempotent && i % DUPLICATE_INTERVAL == 0) {
                assertThat(append(process, batch)).as("duplicate of %s", name).isEqualTo(offset);
            }
        }
        return acknowledged;
    }

    private long append(TestProcess process, Bytes batch) {
        PartitionBatch one = new PartitionBatch(partition, batch);
        return value(process.produce(new ProduceRequest(Optional.empty(), List.of(one)))
                        .get(0))
                .baseOffset();
    }

    /** Reads in offset order until {@code total} records are read. Returns the value of each record by its offset. */
    private Map<Long, String> read(TestProcess process, int total) {
        Map<Long, String> read = new HashMap<>();
        long high = 0;
        while (read.size() < total) {
            FetchedBatches fetched = fetch(process, read.size());
            assertThat(fetched.highWatermark())
                    .as("the high watermark never goes back")
                    .isGreaterThanOrEqualTo(high);
            high = fetched.highWatermark();
            List<StoredRecord> records = new ArrayList<>();
            fetched.batches().forEach(batch -> records.addAll(batch.records()));
            for (StoredRecord next : records) {
                assertThat(next.offset()).as("next offset").isEqualTo(read.size());
                assertThat(next.offset()).isLessThan(high);
                read.put(next.offset(), next.value().orElseThrow().utf8());
            }
        }
        return read;
    }

    private FetchedBatches fetch(TestProcess process, long offset) {
        return (FetchedBatches) process.fetch(new FetchRequest(
                partition,
                offset,
                FETCH_BYTES,
                IsolationLevel.READ_UNCOMMITTED,
                Duration.ofSeconds(5),
                Optional.empty()));
    }

    private TestProcess process() {
        RuntimeEnvironment environment = new RuntimeEnvironment(
                Clock.systemUTC(), new SecureRandom(), duration -> LockSupport.parkNanos(duration.toNanos()), pool);
        return new TestProcess(objects(), items(), environment);
    }
}
