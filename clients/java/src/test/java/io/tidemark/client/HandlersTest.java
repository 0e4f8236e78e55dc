package io.tidemark.client;

import static io.tidemark.client.ScriptedApi.fields;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@SuppressWarnings("FutureReturnValueIgnored") // a handler may drop a future
final class HandlersTest {
    private static final Map<String, Object> EVENT = TopicRecord.event(TopicRecord.of("", 7, 1));

    @AutoClose
    private final ScriptedApi api = new ScriptedApi();

    @ParameterizedTest
    @CsvSource({"ACCEPT, ''", "RELEASE, down", "REJECT, no such item"})
    @Timeout(600)
    void workAsyncAcknowledgesAsTheFutureEnds(String type, String reason) {
        api.answer(200, "{'data':[" + fields(0, "'v'", "") + "]}");
        Queue queue = api.topic.queue("q");
        Runnable work = () -> {
            queue.stop();
            if (!type.equals("ACCEPT")) {
                throw type.equals("REJECT") ? new RejectException(reason) : new IllegalStateException(reason);
            }
        };

        queue.workAsync(
                _ -> CompletableFuture.runAsync(work, CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS)));

        assertThat(acknowledged()).filteredOn(each -> !each.equals("RENEW")).containsExactly(type);
        assertThat(api.last().findPath("reason").asText()).isEqualTo(reason);
    }

    @Test
    void interruptCancelsTheFuture() {
        CompletableFuture<String> never = new CompletableFuture<>();
        TopicRecord record = TopicRecord.of("");
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> Handlers.awaiting(_ -> never).handle(record)).isInstanceOf(InterruptedException.class);
        assertThat(never).isCancelled();
    }

    @Test
    void handlerThatStartsAFutureIsCalledHoweverItIsWritten() {
        List<Object> seen = new ArrayList<>();

        Map<String, Object> answer = Tidemark.onRecords(record -> later(record).thenAccept(seen::add))
                .apply(EVENT);

        assertThat(answer).containsEntry("batchItemFailures", List.of());
        assertThat(seen).hasSize(1);
    }

    @Test
    void handlerSeesTheMarkOfAReplay() {
        List<OptionalLong> seen = new ArrayList<>();
        NewRecord plain = NewRecord.of(1);

        var _ = Tidemark.onRecords(record -> seen.add(record.replay()))
                .apply(TopicRecord.event(
                        plain, plain.header("tidemark-replay", "17"), plain.header("tidemark-replay", "soon")));

        assertThat(seen).containsExactly(OptionalLong.empty(), OptionalLong.of(17), OptionalLong.empty());
    }

    @Test
    void rejectionNeedsItsOption() {
        RecordHandler reject = _ -> {
            throw new RejectException("no such item");
        };

        assertThat(Tidemark.onRecords(reject).apply(EVENT).toString()).contains("reason=no such item}");
        assertThat(Tidemark.onRecordsWithDeadLetters(reject, Form.AUTO)
                        .apply(EVENT)
                        .toString())
                .contains("reason=no such item, reject=true}");
    }

    @Test
    @Timeout(600)
    void stopEndsALongPollAndSendsItsAcknowledgementAgain() {
        api.answer(200, "{'data':[" + fields(0, "'v'", "") + "]}");
        Queue queue = api.topic.queue("q").maxWait(Duration.ofSeconds(20));
        api.hanging.thenRun(queue::stop);

        queue.work(_ -> {});

        assertThat(api.requests)
                .map(request -> request.path().replaceAll(".*:", ""))
                .containsExactly("receive", "receive", "acknowledge");
        assertThat(api.last().at("/acknowledgements/0/type").asText()).isEqualTo("ACCEPT");
    }

    @Test
    @Timeout(600)
    void handlerThatSwallowsItsInterruptHasFailed() {
        api.answer(200, "{'data':[" + fields(0, "'v'", "") + "]}");
        for (int i = 0; i < 10_000; i++) {
            api.answer(200, "{'data':[],'retry_after_ms':50}");
        }
        Queue queue = api.topic.queue("q").handlerTimeout(Duration.ofMillis(50));
        CompletableFuture<Void> working = CompletableFuture.runAsync(() -> queue.work(_ -> {
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
        }));

        while (acknowledged().isEmpty() && !working.isDone()) {
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
        queue.stop();
        working.join();

        assertThat(acknowledged()).containsExactly("RELEASE");
    }

    private List<String> acknowledged() {
        return api.requests.stream()
                .flatMap(request ->
                        request.documents().get(0).path("acknowledgements").valueStream())
                .map(each -> each.path("type").asText())
                .toList();
    }

    private static CompletableFuture<String> later(TopicRecord record) {
        return CompletableFuture.completedFuture(record.topic());
    }
}
