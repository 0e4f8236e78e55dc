package io.tidemark.client;

import static io.tidemark.client.ScriptedApi.fields;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@SuppressWarnings("FutureReturnValueIgnored") // the mistake that is tested
final class HandlersTest {
    private static final Map<String, Object> EVENT = TopicRecord.event(TopicRecord.of("", 7, 1));

    @AutoClose
    private final ScriptedApi api = new ScriptedApi();

    @Test
    void handlerThatReturnsAFutureIsRefusedBeforeTheFirstRecord() {
        ExecutorService pool = ForkJoinPool.commonPool();
        List<RecordHandler> handlers = List.of(
                HandlersTest::later,
                record -> later(record).thenApply(text -> text + 1L + 0.5),
                record -> later(record).minimalCompletionStage(),
                record -> CompletableFuture.runAsync(record::offset),
                record -> pool.submit(record::offset));
        api.answer(403, "{}");

        for (RecordHandler handler : handlers) {
            assertThatIllegalArgumentException().isThrownBy(() -> Tidemark.onRecords(handler));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> api.topic.queue("q").work(handler))
                    .withMessageContaining("join()");
        }
        assertThat(api.requests).isEmpty();
    }

    @Test
    void otherHandlersAreCalled() {
        List<Object> seen = new ArrayList<>();
        List<RecordHandler> handlers =
                List.of(seen::add, record -> seen.add(later(record).join()), record -> {
                    seen.add(record);
                    later(record);
                });

        handlers.forEach(handler ->
                assertThat(Tidemark.onRecords(handler).apply(EVENT)).containsEntry("batchItemFailures", List.of()));

        assertThat(seen).hasSize(3);
    }

    @Test
    void rejectionNeedsItsOption() {
        RecordHandler reject = record -> {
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

        queue.work(record -> {});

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
        CompletableFuture<Void> working = CompletableFuture.runAsync(() -> queue.work(record -> {
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
        }));

        while (acknowledged().isEmpty() && !working.isDone()) {
            Api.sleep(Duration.ofMillis(10));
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
