package io.tidemark.ops.repair;

import static io.tidemark.simulation.TestEnvironment.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.cluster.InternalTopicWriter;
import io.tidemark.common.Bytes;
import io.tidemark.ops.repair.Cutover.CarriedOffsets;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.SilencedLogger;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The value of an offset is opaque to the cutover, so these tests use a string. {@code RestoreDirectoryIT} has real ones. */
@ResourceLock(SilencedLogger.LOCK)
final class GroupOffsetCarrierTest {
    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    private static final TopicPartition OFFSETS = new TopicPartition(new TopicName("__consumer_offsets"), 0);

    private final RestorableLog live = newLog();

    private static RestorableLog newLog() {
        RestorableLog log = new RestorableLog(1, "delete");
        log.adopt();
        log.append(10, "k1");
        return log;
    }

    @ParameterizedTest
    @EnumSource
    void cutoverThatIsKilledAtAnyWriteAndRepeatedKeepsTheOffset(FaultInjector.Stop stop) {
        boolean wasKilled = true;
        for (int write = 1; wasKilled; write++) {
            assertThat(write).isLessThan(200);
            RestorableLog old = newLog();
            RestorableLog restored = old.restoreAs("restored");
            createOffsetsTopic(old);
            commit(old, "young", "orders", "1");

            try {
                wasKilled = RestoreSimulationTest.isKilledAtWrite(
                        write, stop, kill -> restored.cutOverFrom(Optional.of(old), kill));
            } catch (RepairException e) {
                // An append turns the kill into an error of its batch.
                assertThat(e).hasMessageContaining("consumer groups cannot be stored");
            }
            restored.cutOverFrom(Optional.of(old));

            assertThat(offsetsOf(restored)).as("write %d", write).isEqualTo(Map.of("young", "1"));
        }
    }

    @Test
    void offsetsThatFillSeveralBatchesAllArrive() {
        RestorableLog restored = live.restoreAs("restored");
        createOffsetsTopic(live);
        IntStream.range(0, 40).forEach(group -> commit(live, "g" + group, "orders", "v".repeat(30_000)));

        assertThat(cutOver(restored).groups()).hasSize(40);
        assertThat(offsetsOf(restored)).hasSize(40);
    }

    @Test
    void offsetOfAnEarlierTopicWithTheSameNameIsReplaced() {
        createOffsetsTopic(live);
        commit(live, "g", "again", "of the deleted topic");
        live.passes(Duration.ofMinutes(1));
        live.env.create("again", 1, Map.of());
        RestorableLog restored = live.restoreAs("restored");
        commit(live, "g", "again", "of the new topic");

        cutOver(restored);

        assertThat(offsetsOf(restored)).isEqualTo(Map.of("g", "of the new topic"));
    }

    @Test
    void damagedOffsetIsReportedAndTheOthersArrive() {
        RestorableLog restored = live.restoreAs("restored");
        createOffsetsTopic(live);
        commit(live, "damaged", "orders", "v".repeat(RestorableLog.LARGE));
        commit(live, "sound", "orders", "1");
        live.env.damageBatch(OFFSETS, 0);

        assertThat(cutOver(restored)).isEqualTo(new CarriedOffsets(List.of("sound"), false));
        assertThat(offsetsOf(restored)).isEqualTo(Map.of("sound", "1"));
    }

    private CarriedOffsets cutOver(RestorableLog restored) {
        return restored.cutover(StoreInterceptor.NONE)
                .adopt(Optional.of(live.table(StoreInterceptor.NONE)))
                .orElseThrow()
                .groupOffsets();
    }

    private static void createOffsetsTopic(RestorableLog log) {
        TestProcess server = log.process();
        value(server.topics()
                .createInternal(
                        new NewTopic(OFFSETS.topic().value(), Optional.of(1), Map.of("cleanup.policy", "compact"))));
        value(server.internalTopicWriter().becomeLeader(OFFSETS, Optional.empty(), "server"));
    }

    private static void commit(RestorableLog log, String group, String topic, String offset) {
        ByteBuffer key = ByteBuffer.allocate(100).putShort((short) 1);
        key.putShort((short) group.length()).put(group.getBytes(UTF_8));
        key.putShort((short) topic.length()).put(topic.getBytes(UTF_8));
        NewRecord record = new NewRecord(
                log.environment().clock().millis(),
                Optional.of(Bytes.copyOf(key.putInt(0).flip())),
                Optional.of(Bytes.utf8(offset)),
                List.of());
        InternalTopicWriter writer = log.process().internalTopicWriter();
        value(writer.append(
                new PartitionBatch(OFFSETS, BatchWriter.plain(List.of(record), Optional.empty())),
                Optional.empty(),
                false,
                new ProduceRequest.Leader("server", Optional.empty())));
    }

    private static Map<String, String> offsetsOf(RestorableLog log) {
        Map<String, String> byGroup = new HashMap<>();
        CommittedOffsets.read(LogRepair.Stores.of(
                        log.bucket(StoreInterceptor.NONE), log.table(StoreInterceptor.NONE), log.environment()))
                .records()
                .forEach((key, record) ->
                        byGroup.put(key.group(), record.value().orElseThrow().utf8()));
        return byGroup;
    }
}
