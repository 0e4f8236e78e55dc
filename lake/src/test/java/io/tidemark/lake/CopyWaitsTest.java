package io.tidemark.lake;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.RemoteProcess;
import io.tidemark.simulation.TimedLog;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Exhaustive
@Isolated
final class CopyWaitsTest {
    @Test
    void copyOfAHundredBlocksTakesFewRoundTrips(@TempDir Path root) {
        TimedLog log = new TimedLog(1).append(100, 10, 27_000).merge();
        value(log.process()
                .topics()
                .alterConfigs(log.topic().name(), List.of(TopicConfigChange.set(TopicConfig.TABLE_ENABLE, "true"))));
        RemoteProcess process = new RemoteProcess(log);
        Lake lake = new Lake(
                process.tidemark.services(),
                new DirectoryCatalog(root, new DirectoryFiles(false), false),
                ManualClock.atSystemTime());

        RemoteProcess.Cost cost = process.cost(() -> lake.run(() -> true));

        assertThat(cost.bytes()).isBetween(27_000_000L, 29_000_000L);
        // Two of them ask for waiting erasures, one in each pass of the run.
        assertThat(cost.roundTrips()).isLessThanOrEqualTo(29);
    }
}
