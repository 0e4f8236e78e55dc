package io.tidemark.server.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.concurrent.CountedCpu;
import io.tidemark.concurrent.CpuLimit;
import io.tidemark.concurrent.DaemonThreadFactory;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class PatternThreadTest {
    private static final String LARGE = "(?:a?){1000}".repeat(3) + "t0";

    private final CompletableFuture<Boolean> mayMatch = new CompletableFuture<>();

    /** The first try has time for 3 topics, and the second for 9. */
    private final PatternThread patterns = new PatternThread(
            task -> new DaemonThreadFactory("patterns").newThread(() -> {
                mayMatch.join();
                task.run();
            }),
            Runnable::run,
            new CpuLimit(0, Duration.ofSeconds(4), CountedCpu.secondPerLook()),
            CountedCpu.secondPerLook(1));

    @AfterEach
    void letTheThreadEnd() {
        mayMatch.complete(true);
    }

    @Test
    void shortMatchPassesCostlyOnesWhichWaitWithoutTheirCaller() {
        List<CompletableFuture<List<String>>> costly =
                Stream.generate(() -> match("t0", 8)).limit(70).toList();

        assertThat(match("t0", 2)).isCompletedWithValue(List.of("t0"));
        assertThat(costly).noneMatch(CompletableFuture::isDone);

        mayMatch.complete(true);
        assertThat(costly).allMatch(match -> match.join().equals(List.of("t0")));
    }

    @Test
    void patternThatNeedsMuchMemoryIsNotCompiledByItsCaller() {
        CompletableFuture<List<String>> match = match(LARGE, 1);

        assertThat(match).isNotDone();
        mayMatch.complete(true);
        assertThat(match.join()).containsExactly("t0");
    }

    @Test
    void patternAboveTheLimitIsRefusedAndNotMatchedInPart() {
        mayMatch.complete(true);

        assertThatThrownBy(match("t.*", 20)::join)
                .cause()
                .isInstanceOf(InvalidRegularExpression.class)
                .hasMessageEndingWith("10 seconds of CPU time. Use a simpler regular expression.");
    }

    @Test
    void fullQueueGivesAnErrorThatClientsRetry() {
        List<CompletableFuture<List<String>>> waiting = Stream.generate(() -> match("t0", 8))
                .limit(PatternThread.MAX_WAITING)
                .toList();

        assertThatThrownBy(() -> match("t0", 8).join()).isInstanceOf(CoordinatorLoadInProgressException.class);
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void smallPatternIsMatchedBeforeLargerOnesThatCameEarlier() {
        CompletableFuture<List<String>> large = match(LARGE, 8);
        CompletableFuture<Boolean> isFirst = match("t0", 8).thenApply(_ -> !large.isDone());

        mayMatch.complete(true);

        assertThat(isFirst.join()).isTrue();
    }

    @Test
    void smallPatternTakesThePlaceOfALargerOneInAFullQueue() {
        List<CompletableFuture<List<String>>> large = Stream.generate(() -> match("t{9}", 8))
                .limit(PatternThread.MAX_WAITING)
                .toList();

        CompletableFuture<List<String>> small = match("t0", 8);

        mayMatch.complete(true);
        assertThat(small.join()).containsExactly("t0");
        assertThatThrownBy(large.getLast()::join).hasCauseInstanceOf(CoordinatorLoadInProgressException.class);
    }

    private CompletableFuture<List<String>> match(String pattern, int topics) {
        PartitionCounts counts = new PartitionCounts(
                1,
                IntStream.range(0, topics)
                        .mapToObj(i -> "t" + i)
                        .collect(Collectors.toMap(Function.identity(), _ -> 1)));
        return patterns.call(() -> counts.matching(pattern), () -> Set.of(pattern));
    }
}
