package io.tidemark.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.invocation.CallContext;
import io.tidemark.api.invocation.Caller;
import io.tidemark.api.json.DeliveryRequest;
import io.tidemark.api.suite.AwkwardRecords;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.group.GroupId;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Long polls on a server. The future of a pause gives true if a record has ended it, and false if its time has. */
class QueuePollTest {
    private final TestEnvironment env = new TestEnvironment(1);
    private final FaultInjector faults = new FaultInjector();
    private final TestProcess process = env.process(faults);
    private final HandlerDependencies service = TestDependencies.of(process, "test", env.clock());
    private final QueueName queue =
            new QueueName(env.create("orders", 1, Map.of()).name(), new GroupId("billing"));

    /** An idle queue has the longest pause, and the first append has loaded the classes. */
    @BeforeEach
    void createIdleQueue() {
        append("old");
        TestEnvironment.value(
                service.services().consumers().queues().admin().create(queue, Optional.empty(), List.of()));
        env.passes(Duration.ofHours(1));
    }

    @Test
    void newRecordEndsThePause() {
        ApiReply.Next waiting = poll();

        append("new");

        assertThat(waiting.due().join()).isEqualTo(true);
        assertThat(waiting.reply().get().body().utf8()).contains("\"data\":\"new\"");
    }

    /** The receive passes a deleted offset, so it writes after it has read the head. */
    @Test
    void recordThatArrivesAtTheEndOfAnEmptyReceiveEndsThePause() {
        append("deleted");
        env.deleteBefore(new TopicPartition(queue.topic(), 0), 2);
        faults.beforeFirst(StoreCall::isWrite, () -> append("new"));

        ApiReply.Next waiting = poll();

        assertThat(waiting.due().join()).isEqualTo(true);
        assertThat(waiting.reply().get().body().utf8()).contains("\"data\":\"new\"");
    }

    @Test
    @Exhaustive
    void workerThatWasWokenInVainKeepsItsNextPause() {
        ApiReply.Next winner = poll();
        ApiReply.Next loser = poll();
        append("first");
        assertThat(winner.reply().get().next()).isEmpty();
        ApiReply.Next paused = loser.reply().get().next().orElseThrow();

        append("second");

        assertThat(paused.due().join()).isEqualTo(false);
        assertThat(paused.reply().get().body().utf8()).contains("\"data\":\"second\"");
    }

    private void append(String value) {
        AwkwardRecords.append(process, "orders", value);
    }

    private ApiReply.Next poll() {
        DeliveryRequest request = DeliveryRequest.readReceive(queue, "{\"max_wait_ms\":20000}");
        return service.invocations()
                .run(
                        "http",
                        new CallContext("id", Caller.ANONYMOUS, Duration.ofSeconds(30)),
                        invocation -> new QueuePoll(
                                        new QueuePoll.Host(
                                                service.services().consumers().queues(),
                                                service.services().log().newRecords(),
                                                service.schemas().lookup(),
                                                service.clock(),
                                                /* isServer= */ true),
                                        queue,
                                        request,
                                        invocation)
                                .next())
                .next()
                .orElseThrow();
    }
}
