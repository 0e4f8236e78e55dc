package io.tidemark.simulation;

import io.tidemark.TestProcess;
import io.tidemark.topic.SegmentCompression;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import java.util.List;

/** Gives a random test mixed, compressed or plain segments, for the seeds 1, 2 and 3, and so on. */
public final class SegmentForms {
    private final long seed;
    private int calls;

    public SegmentForms(long seed) {
        this.seed = seed;
    }

    /** Configures the form of the topic's next segments. Call this before each run of maintenance. */
    public void chooseNext(TestProcess process, TopicName topic) {
        boolean compresses = switch (Math.floorMod(seed, 3)) {
            case 1 -> calls++ % 2 == 0;
            case 2 -> true;
            default -> false;
        };
        configure(process, topic, compresses ? SegmentCompression.ZSTD : SegmentCompression.NONE);
    }

    public static void configure(TestProcess process, TopicName topic, SegmentCompression compression) {
        TestEnvironment.value(process.topics()
                .alterConfigs(
                        topic,
                        List.of(TopicConfigChange.set(TopicConfig.SEGMENT_COMPRESSION, compression.configValue()))));
    }
}
