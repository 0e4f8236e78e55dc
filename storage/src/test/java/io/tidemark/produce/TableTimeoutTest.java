package io.tidemark.produce;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.VirtualTime;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests a one-minute outage in which writes to the table time out, while 64 producers append. */
@Exhaustive
final class TableTimeoutTest {
    private static final int PRODUCERS = 64;
    private static final Duration USUAL_CALL = Duration.ofMillis(50);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final Random random = new Random(5);
    private final VirtualTime time = new VirtualTime();
    private final TestProcess process = env.process(
            new FaultInjector().loseIf(this::timeOutDuringOutage),
            new RuntimeEnvironment(env.clock(), new Random(17), time, Runnable::run));

    private final Set<Long> acknowledged = new HashSet<>();
    private final Set<KafkaError> errors = new HashSet<>();
    private final Set<Integer> recovered = new HashSet<>();
    private boolean late;
    private boolean over;
    private boolean stopped;
    private long nextTimestamp;

    @Test
    void producersRecoverAfterTableOutage() throws Exception {
        List<Runnable> actors = new ArrayList<>();
        for (int i = 0; i < PRODUCERS; i++) {
            int producer = i;
            actors.add(() -> append(producer));
        }
        actors.add(this::controlTable);

        time.run(actors);

        List<Long> stored = TopicEnvironment.readFrom(env.process(), 0, 0).stream()
                .map(StoredRecord::timestampMs)
                .toList();
        assertThat(stored).doesNotHaveDuplicates().containsAll(acknowledged);
        assertThat(errors).isNotEmpty().allMatch(KafkaError::retriable);
        assertThat(recovered).hasSize(PRODUCERS);
    }

    private void append(int producer) {
        while (!stopped) {
            long timestamp = nextTimestamp++;
            ResultOrError<BatchAppendResult> answer = TopicEnvironment.produce(process, 0, plain("v", timestamp));
            if (answer instanceof ResultOrError.Failure<BatchAppendResult> refused) {
                errors.add(refused.details().error());
                continue;
            }
            acknowledged.add(timestamp);
            if (over) {
                recovered.add(producer);
            }
        }
    }

    private void controlTable() {
        time.sleep(Duration.ofSeconds(1));
        late = true;
        for (int read = 0; read < 6; read++) {
            time.sleep(Duration.ofSeconds(10));
            assertThat(TopicEnvironment.readFrom(process, 0, 0)).hasSizeGreaterThanOrEqualTo(acknowledged.size());
        }
        late = false;
        // Let the last requests of the outage time out.
        time.sleep(CALL_TIMEOUT.multipliedBy(2));
        over = true;
        time.sleep(Duration.ofSeconds(1));
        stopped = true;
    }

    /** Makes each put and update time out during the outage. About half of them still take effect. */
    private Optional<Loss> timeOutDuringOutage(StoreCall call) {
        boolean isWrite = call.kind() == CallType.PUT || call.kind() == CallType.UPDATE;
        if (!isWrite || !late) {
            time.sleep(USUAL_CALL);
            return Optional.empty();
        }
        time.sleep(CALL_TIMEOUT);
        return Optional.of(random.nextBoolean() ? Loss.LOST_REPLY : Loss.NO_EFFECT_UNKNOWN);
    }
}
