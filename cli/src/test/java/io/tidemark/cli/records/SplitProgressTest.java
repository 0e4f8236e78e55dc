package io.tidemark.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.client.Progress;
import io.tidemark.client.split.SplitScheduler;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SplitProgressTest {
    private static final long GB = 1_000_000_000;

    private final StringWriter err = new StringWriter();
    private long nowMs;
    private final SplitProgress progress =
            new SplitProgress(new Progress(new PrintWriter(err)), new PrintWriter(err, true), () -> nowMs);

    private String at(long timeMs, long readBytes, long totalBytes, Optional<String> setting) {
        nowMs = timeMs;
        return progress.describe(new SplitScheduler.Progress(readBytes, totalBytes, setting));
    }

    @Test
    void timeLeftFollowsTheSpeedOfTheLastSeconds() {
        assertThat(at(0, 0, 0, Optional.empty())).isEmpty();
        assertThat(at(0, 64_000_000, 500_000_000, Optional.empty())).isEqualTo(", 64 of about 500 MB");
        at(20_000, GB, 86 * GB, Optional.empty());

        assertThat(at(25_000, 31 * GB, 86 * GB, Optional.empty())).isEqualTo(", 31 of about 86 GB, 10 s left");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void longReadAtTheLimitOfTheDeploymentNamesTheSettingOnce() {
        for (int second = 0; second < 3; second++) {
            at(1_000L * second, second * GB / 5, 86 * GB, Optional.of("max_parallel_reads"));
        }

        assertThat(at(5_000, GB, 86 * GB, Optional.empty())).endsWith("7 min left");
        assertThat(err.toString()).hasLineCount(1).contains("raise max_parallel_reads");
    }
}
