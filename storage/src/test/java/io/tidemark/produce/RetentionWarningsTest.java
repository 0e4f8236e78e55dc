package io.tidemark.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.maintenance.CapturedLogMessages;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.ManualClock;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class RetentionWarningsTest {
    private final ManualClock clock = ManualClock.atSystemTime();
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final TestProcess tidemark = new TestProcess(
            store.objects(),
            store.items(),
            new RuntimeEnvironment(clock, new Random(1), clock::advance, Runnable::run));

    @Test
    void topicThatGetsOldBatchesIsLoggedOnceInAnInterval() {
        List.of("a", "b", "recent")
                .forEach(name -> tidemark.topics()
                        .create(new NewTopic(name, Optional.of(1), Map.of("retention.ms", "604800000"))));
        try (CapturedLogMessages log = new CapturedLogMessages()) {
            append("a", 5);
            append("a", 5);
            append("b", 5);
            append("recent", clock.millis());
            append("recent", -1);
            clock.advance(RetentionWarnings.LOG_INTERVAL);
            append("a", 5);

            assertThat(log.lines(Level.WARNING))
                    .allMatch(line -> line.contains("Set retention.ms to -1"))
                    .extracting(line -> line.substring(0, line.indexOf(" is receiving")))
                    .containsExactly("WARNING Topic a", "WARNING Topic b", "WARNING Topic a");
        }
    }

    private void append(String topic, long timestampMs) {
        NewRecord record = new NewRecord(timestampMs, Optional.empty(), Optional.empty(), List.of());
        Bytes batch = BatchWriter.write(List.of(record), CompressionCodec.UNCOMPRESSED, Optional.empty(), false);
        PartitionBatch append = new PartitionBatch(new TopicPartition(new TopicName(topic), 0), batch);
        assertThat(tidemark.produce(new ProduceRequest(Optional.empty(), List.of(append), RequestDeadline.NONE)))
                .singleElement()
                .isInstanceOf(ResultOrError.Success.class);
    }
}
