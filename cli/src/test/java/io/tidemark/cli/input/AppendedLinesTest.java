package io.tidemark.cli.input;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lines that a followed file gets after its first pass. */
class AppendedLinesTest {
    @TempDir
    Path directory;

    private final List<String> times = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();

    @Test
    @Exhaustive
    void appendedBadRowIsNamedAndAnOldOneIsNotNamedAgain() throws IOException {
        follow("t,v\n2024-03-09,1\nold,2\n", "2024-03-10,\"3\"3\n2024-03-11,4\n", "--skip-bad");

        assertThat(times).containsExactly("2024-03-08T23:00:00Z", "2024-03-10T23:00:00Z");
        assertThat(skipped).singleElement().asString().startsWith("skipped line 4: a quote");
    }

    @Test
    void appendedLinesFollowTheRepeatedHour() throws IOException {
        follow("t,v\n2024-10-27 02:10,1\n", "2024-10-27 02:50,2\n2024-10-27 02:10,3\n", "--dst=earlier");

        assertThat(times).containsExactly("2024-10-27T00:10:00Z", "2024-10-27T00:50:00Z", "2024-10-27T01:10:00Z");
    }

    private void follow(String checked, String appended, String option) throws IOException {
        Path path = Files.writeString(directory.resolve("a.csv"), checked);
        try (FileChannel channel = FileChannel.open(path)) {
            InputFile file = InputFile.check(
                    new FileBytes("a.csv", channel, channel.size()),
                    Samples.options(List.of(option)),
                    Clock.fixed(Samples.NOW, ZoneId.of("Europe/Berlin")),
                    Optional.empty(),
                    Optional.empty(),
                    Spool.none(),
                    _ -> {});
            AtomicBoolean hasGrown = new AtomicBoolean();
            assertThatThrownBy(() -> file.follow(this::add, skipped::add, _ -> {
                        if (hasGrown.getAndSet(true)) {
                            throw new CancellationException();
                        }
                        append(path, appended);
                    }))
                    .isInstanceOf(CancellationException.class);
        }
    }

    private void add(InputRecord input) {
        times.add(Instant.ofEpochMilli(input.record().timestampMs()).toString());
    }

    private static void append(Path path, String text) {
        try {
            Files.writeString(path, text, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
