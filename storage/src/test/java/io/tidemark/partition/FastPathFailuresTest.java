package io.tidemark.partition;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.log.FetchRequest;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.ListOffsetsRequest.OffsetQuery;
import io.tidemark.maintenance.CapturedLogMessages;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TimedLog;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
final class FastPathFailuresTest {
    private final TimedLog log = new TimedLog(2).append(3, 3, 1);

    @AutoClose
    private final CapturedLogMessages messages = new CapturedLogMessages();

    @Test
    void bugInASharedReadIsAnError() {
        lookUp(withBugIn(FastPathFailuresTest::isSharedRead));

        assertThat(messages.lines(Level.SEVERE)).containsExactly("SEVERE a shared read has failed, lookups=2");
    }

    @Test
    void deniedSharedReadIsAWarning() {
        lookUp(new FaultInjector().withCause(Kind.DENIED).fail(FastPathFailuresTest::isSharedRead));

        assertThat(messages.lines(Level.WARNING)).containsExactly("WARNING a shared read has failed, lookups=2");
    }

    @Test
    void outageOfASharedReadIsOnlyADetail() {
        lookUp(new FaultInjector().fail(FastPathFailuresTest::isSharedRead));

        assertThat(messages.lines(Level.FINE)).contains("FINE a shared read has failed, lookups=2");
    }

    @Test
    void bugInAPrefetchIsAnError() {
        FetchRequest request = new FetchRequest(
                log.partition(0), 0, 1, IsolationLevel.READ_UNCOMMITTED, Duration.ZERO, Optional.empty());

        log.process(withBugIn(_ -> true)).log().prefetcher().start(List.of(request), Runnable::run);

        assertThat(messages.lines(Level.SEVERE)).singleElement().asString().startsWith("SEVERE prefetch failed");
    }

    private static boolean isSharedRead(StoreCall call) {
        return call.kind() == CallType.GET_ALL && call.key().startsWith("P#");
    }

    private static FaultInjector withBugIn(Predicate<StoreCall> selected) {
        return new FaultInjector().beforeFirst(selected, () -> {
            throw new IndexOutOfBoundsException("a bug");
        });
    }

    /** Checks that both partitions get their answer all the same. */
    private void lookUp(FaultInjector faults) {
        List<OffsetQuery> earliest = IntStream.range(0, 2)
                .mapToObj(partition -> new OffsetQuery(log.partition(partition), 0, Optional.empty()))
                .toList();

        assertThat(log.process(faults)
                        .listOffsets(new ListOffsetsRequest(IsolationLevel.READ_UNCOMMITTED, false, earliest)))
                .hasSize(2)
                .allSatisfy(answer -> assertThat(value(answer).offset()).contains(0L));
    }
}
