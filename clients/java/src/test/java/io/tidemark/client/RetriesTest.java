package io.tidemark.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RetriesTest {
    private static final String TOO_LARGE = "{'error_code':41300,'error_name':'TOO_LARGE'}";
    private static final String TOO_MANY = "{'error_code':41300,'error_name':'TOO_MANY_RECORDS'}";

    @AutoClose
    private final ScriptedApi api = new ScriptedApi();

    private final Topic job = api.topic.withIdempotencyKey("job");

    @Test
    void onlyTidemarksOwn503IsRepeatedWithoutAKey() {
        api.answer(503, "{'error_code':50300}");
        api.answer(503, "{'message':'Service Unavailable'}");

        WriteException error = catchThrowableOfType(
                WriteException.class, () -> api.topic.withoutIdempotencyKey().write("a"));

        assertThat(error.unknown()).containsExactly(0L);
        assertThat(api.requests).hasSize(2);
    }

    @Test
    void failedWriteOfACollectionListsEachRecordAndOfAStreamNamesTheRest() {
        List<String> values = IntStream.range(0, 16_000).mapToObj(n -> "v" + n).toList();
        api.answer(200, "{'error_code':200,'partition_id':0,'offset':0}\n".repeat(5_000));
        api.answer(403, "{'error_code':40301}");
        api.answer(403, "{'error_code':40301}");

        WriteException ofList = catchThrowableOfType(WriteException.class, () -> api.topic.writeAll(values));

        assertThat(ofList).hasMessageContaining("5000 stored, 11000 refused").hasMessageNotContaining("not taken");
        assertThat(catchThrowableOfType(WriteException.class, () -> api.topic.writeAll(values.stream())))
                .hasMessageContaining("5000 refused, 0 unknown.) Any records after the first 5000 were not taken");
        assertThat(api.topic.writeAll(ofList.records().values())).isEqualTo(11_000);
        assertThat(api.lastValue()).isEqualTo("v15000");
    }

    @Test
    void recordsBehindOneThatCannotBeEncodedAreListed() {
        for (Topic topic : List.of(job, api.topic.unlessChanged(-1))) {
            WriteException error =
                    catchThrowableOfType(WriteException.class, () -> topic.writeAll(List.of("a", "\ud83c", "c")));

            assertThat(error.records()).containsOnlyKeys(0L, 1L, 2L);
        }
    }

    @Test
    void keysOfAProducerShareNoPart() {
        try (Producer producer = api.topic.producer()) {
            producer.send("a");
            producer.flush();
            producer.send("b");
        }

        assertThat(api.keys()).hasSize(2).map(key -> key.substring(0, 13)).doesNotHaveDuplicates();
    }

    @Test
    @Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void closingTheClientSendsTheBufferAndStopsTheProducer() {
        Producer producer = api.topic.producer(Duration.ofHours(1));
        producer.send("a");

        api.client.close();

        assertThat(api.lastValue()).isEqualTo("a");
        producer.send("b");
        assertThatThrownBy(producer::flush).hasMessageContaining("closed");
    }

    @Test
    void ownKeyHalvesRecordsThatFitAlone() {
        api.answer(200, (TOO_MANY + "\n").repeat(2));

        assertThat(job.writeAll(List.of("a", "x".repeat(200)))).isEqualTo(2);
        assertThat(api.keys()).containsExactly("job-1", "job-2", "job-3");
    }

    @Test
    void ownKeyHalvesAfterTheBareStatusOfAGateway() {
        api.answer(413, "{'message':'Request Too Long'}");

        assertThat(job.writeAll(List.of("a", "b"))).isEqualTo(2);
        assertThat(api.keys()).containsExactly("job-1", "job-2", "job-3");
    }

    @ParameterizedTest
    @ValueSource(strings = {TOO_LARGE, "{'error_code':42200}"})
    void ownKeyDoesNotHalveAroundABadRecord(String report) {
        api.answer(200, (report + "\n").repeat(2));

        assertThatThrownBy(() -> job.writeAll(List.of("a", "x".repeat(200))))
                .hasMessageContaining("repeat the whole call");
        assertThat(api.keys()).containsExactly("job-1");
    }

    @Test
    void failureAfterARepeatedRequestIsUnknown() {
        api.answer(200, "{'error_code':200,'repeated':true}");
        api.answer(403, "{'error_code':40301}");

        WriteException error = catchThrowableOfType(
                WriteException.class, () -> job.withBatchBytes(100).writeAll(Collections.nCopies(3, "a")));

        assertThat(error.unknown()).containsExactly(1L, 2L);
    }

    @Test
    void tokenFunctionMayFailOnce() {
        AtomicInteger calls = new AtomicInteger();
        Supplier<String> token = () -> "t" + 1 / calls.getAndIncrement();

        try (Tidemark client = Tidemark.builder().url(api.url()).token(token).connect()) {
            assertThat(client.topic("t").write("a")).isEqualTo(new Position(0, 0, false));
        }
    }

    @Test
    void tokenThatIsRefusedIsReplacedOnce() {
        AtomicInteger calls = new AtomicInteger();
        Stream.of(401, 401, 401).forEach(status -> api.answer(status, "{}"));
        try (Tidemark client = Tidemark.builder()
                .url(api.url())
                .token(() -> "t" + calls.incrementAndGet())
                .connect()) {
            assertThatThrownBy(() -> client.topic("t").write("x")).hasMessageContaining("401");

            client.topic("t").write("y");
        }

        assertThat(api.requests).hasSize(4);
    }

    @Test
    void expiredSignatureNamesTheClock() {
        api.answer(403, "{'message':'Signature expired: 20260520T160000Z is now earlier than 20260520T161000Z'}");

        assertThatThrownBy(() -> api.client.request("GET", "/topics", null)).hasMessageContaining("clock");
    }
}
