package io.tidemark.server.kafka.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.api.invocation.Permissions;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.server.kafka.permission.RequestPermissions;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.junit.jupiter.api.Test;

final class FetchRequestConverterTest {
    private static final short VERSION = 12;

    @Test
    void fetchReturnsEmptyBatchToSkipDeletedOffsets() {
        RecordBatch batch = records(5, 9, VERSION).batches().iterator().next();

        assertThat(batch.baseOffset()).isEqualTo(5);
        assertThat(batch.nextOffset()).isEqualTo(9);
        assertThat(batch.iterator()).isExhausted();
        batch.ensureValid();
    }

    /** A read ends early before a damaged batch. No new record would take the client out of that gap. */
    @Test
    void version4GetsTheEmptyBatchOnlyIfMoreOffsetsFollow() {
        assertThat(records(5, 8, (short) 4).batches()).hasSize(1);
        assertThat(records(5, 9, (short) 4).batches()).isEmpty();
    }

    @Test
    void fetchAtTheEndOfTheLogReturnsNoBatch() {
        assertThat(records(9, 9, VERSION).sizeInBytes()).isZero();
    }

    /**
     * Returns the {@code records} field of the response to a fetch that found no batches. The fetch searched from
     * {@code offset} up to {@code nextOffset}.
     */
    private static MemoryRecords records(long offset, long nextOffset, short version) {
        FetchTopic topic = new FetchTopic()
                .setTopic("t")
                .setPartitions(List.of(new FetchPartition().setPartition(0).setFetchOffset(offset)));
        FetchRequest request = new FetchRequest(new FetchRequestData().setTopics(List.of(topic)), version);
        FetchedBatches fetched = FetchedBatches.none(new PartitionOffsets(0, 9, 9), nextOffset);
        return (MemoryRecords) new FetchRequestConverter(
                        request, topics(), RequestPermissions.of(ApiKeys.FETCH).entries(Permissions.ALL))
                .response(List.of(fetched), ByteBuffer::allocate)
                .data()
                .responses()
                .get(0)
                .partitions()
                .get(0)
                .records();
    }

    private static TopicNameResolver topics() {
        EmbeddedStore store = EmbeddedStore.inMemory();
        RuntimeEnvironment environment =
                new RuntimeEnvironment(Clock.systemUTC(), new Random(1), _ -> {}, Runnable::run);
        return new TopicNameResolver(new TestProcess(store.objects(), store.items(), environment).topics());
    }
}
