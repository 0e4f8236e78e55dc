package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.OffsetAndMetadata;
import org.junit.jupiter.api.Test;

/**
 * Tests how a server starts if it must first read many committed offsets. Prints the time (benchmarks/README.md);
 * {@code -Dtidemark.commits=100000} sets the number of commits.
 */
@Exhaustive
@Nightly
final class StartWithManyOffsetCommitsIT {
    private static final TopicPartition OFFSETS = new TopicPartition(new TopicName("__consumer_offsets"), 0);
    private static final BrokerSettings WITHOUT_GROUPS = new BrokerSettings(
            true, Duration.ofMinutes(15), Map.of(), false, Optional.empty(), Optional.empty(), Optional.empty());

    private static final int COMMITS = Integer.getInteger("tidemark.commits", 5_000);

    /** Counts the store calls of a server, and delays them like S3 and DynamoDB. */
    private static final class Counter implements StoreInterceptor {
        private final AtomicInteger calls = new AtomicInteger();

        @Override
        public <T> T intercept(StoreCall call, Supplier<T> action) {
            calls.incrementAndGet();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(call.isForObjects() ? 25 : 5));
            return action.get();
        }
    }

    @Test
    void serverLoadsManyOffsetCommitsWithFewStoreCalls() {
        Counter counter = new Counter();
        // The first server only writes the offset commits, and coordinates no groups. So the second server must load
        // them, which is what the test measures.
        try (TestServer server = new TestServer(WITHOUT_GROUPS)) {
            fill(server.process());
            long start = System.nanoTime();
            try (KafkaServer loading = server.another(MultiServerGroupsIT.SHARED, counter);
                    KafkaConsumer<String, String> consumer = server.consumer(
                            Map.of("group.id", "group", "bootstrap.servers", loading.bootstrapServers()))) {
                org.apache.kafka.common.TopicPartition partition =
                        new org.apache.kafka.common.TopicPartition("orders", 0);
                assertThat(consumer.committed(Set.of(partition)))
                        .containsEntry(partition, new org.apache.kafka.clients.consumer.OffsetAndMetadata(COMMITS - 1));
                long ms = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
                System.out.println("Loaded " + COMMITS + " commits in " + ms + " ms, store calls: " + counter.calls);
            }
            assertThat(counter.calls.get()).isLessThan(COMMITS / 10);
        }
    }

    /** Writes {@link #COMMITS} offset commits of one group, each with its own append. */
    private static void fill(TestProcess process) {
        String leaderToken = "0/none/0";
        assertThat(process.topics().create(new NewTopic("orders", Optional.of(1), Map.of())))
                .isInstanceOf(ResultOrError.Success.class);
        assertThat(process.topics().createInternal(new NewTopic(OFFSETS.topic().value(), Optional.of(1), Map.of())))
                .isInstanceOf(ResultOrError.Success.class);
        assertThat(process.internalTopicWriter().becomeLeader(OFFSETS, Optional.empty(), leaderToken))
                .isInstanceOf(ResultOrError.Success.class);
        GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
        for (int i = 0; i < COMMITS; i++) {
            CoordinatorRecord record = GroupCoordinatorRecordHelpers.newOffsetCommitRecord(
                    "group",
                    "orders",
                    0,
                    new OffsetAndMetadata(
                            i,
                            OptionalInt.empty(),
                            "",
                            System.currentTimeMillis(),
                            OptionalLong.empty(),
                            Uuid.ZERO_UUID));
            MemoryRecords batch = MemoryRecords.withRecords(
                    Compression.NONE, new SimpleRecord(serde.serializeKey(record), serde.serializeValue(record)));
            assertThat(process.internalTopicWriter()
                            .append(
                                    new PartitionBatch(OFFSETS, Bytes.copyOf(batch.buffer())),
                                    Optional.empty(),
                                    false,
                                    new ProduceRequest.Leader(leaderToken, Optional.empty())))
                    .isInstanceOf(ResultOrError.Success.class);
        }
    }
}
