package io.tidemark.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.invocation.CallContext;
import io.tidemark.api.invocation.Caller;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.route.RouteTable;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.RecordError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.store.StoreUnavailableException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what {@link HttpApi} does around a handler. */
class HttpApiFailureTest {
    private static final Caller ALICE = Caller.withoutLogin("alice", "10.0.0.1");

    @Test
    void unexpectedExceptionReturns500WithRequestIdButNoDetails() {
        ApiReply response = failing(new IllegalStateException("secret"));
        assertThat(response.status()).isEqualTo(500);
        assertThat(response.body().utf8())
                .isEqualTo("{\"error_code\":50000,\"message\":\"Unexpected error. It was logged with request id"
                        + " request-1.\"}");
    }

    @ParameterizedTest
    @EnumSource
    void unavailableStoreCauses503WithRetryAfterHeader(StoreUnavailableException.Kind kind) {
        ApiReply response =
                failing(new StoreUnavailableException(StoreUnavailableException.Effect.NONE, kind, "secret"));
        assertThat(response.status()).isEqualTo(503);
        assertThat(response.headers()).containsEntry("retry-after", "1");
        assertThat(response.body().utf8())
                .contains("\"KAFKA_STORAGE_ERROR\"", kind.advice())
                .doesNotContain("secret");
    }

    @Test
    void corruptBatchInTheStoreReturns500WithKafkaErrorCorruptMessage() {
        ApiReply response = failing(new CorruptBatchException(KafkaError.CORRUPT_MESSAGE, "CRC at 5"));
        assertThat(response.status()).isEqualTo(500);
        assertThat(StrictJsonMapper.read(response.body().utf8())
                        .path("kafka_error")
                        .textValue())
                .isEqualTo("CORRUPT_MESSAGE");
    }

    @Test
    void itemOfAnEarlierReleaseReturnsTheAdviceToMigrate() {
        ApiReply response = failing(new UnreadableItemException("run `tidemark migrate`"));
        assertThat(response.status()).isEqualTo(503);
        assertThat(response.body().utf8()).contains("run `tidemark migrate`");
    }

    @ParameterizedTest
    @CsvSource({"4499999,200", "4500000,200", "4500001,500"})
    void oversizedResponseIsReplacedByAnError(int size, int status) {
        ApiReply response = answer(_ -> ApiReply.binary(Bytes.wrap(new byte[size])));
        assertThat(response.status()).isEqualTo(status);
    }

    @Test
    @Exhaustive
    void errorAboveTheLimitKeepsItsCodeAndTheStartOfItsMessage() {
        ApiReply reply = failing(HttpErrorException.badRequest("Unknown: " + "\0".repeat(2_000_000)));

        assertThat(reply.status()).isEqualTo(400);
        assertThat(StrictJsonMapper.read(reply.body().utf8()).path("message").asText())
                .startsWith("Unknown: ")
                .endsWith("…");
        assertThat(GatewayResponse.encode(reply).length).isLessThan(6 << 20);
    }

    @Test
    void errorAboveTheLimitKeepsItsFirstRecordErrors() {
        List<RecordError> errors = IntStream.range(0, 10_000)
                .mapToObj(i -> new RecordError(i, KafkaError.INVALID_RECORD, "\"".repeat(200)))
                .toList();

        ApiReply reply = failing(new HttpErrorException(HttpErrorConverter.problem(
                new KafkaErrorDetails(KafkaError.INVALID_RECORD, "invalid records", errors))));

        JsonNode json = StrictJsonMapper.read(reply.body().utf8());
        assertThat(json.path("message").asText()).isEqualTo("invalid records");
        assertThat(json.findValues("batch_index"))
                .map(JsonNode::intValue)
                .isEqualTo(IntStream.range(0, 5_000).boxed().toList());
        assertThat(GatewayResponse.encode(reply).length).isLessThan(6 << 20);
    }

    @Test
    void handlerKnowsTheCaller() {
        ApiReply reply = answer(request -> ApiReply.binary(
                Bytes.utf8(request.invocation().context().caller().name())));

        assertThat(reply.body().utf8()).isEqualTo("alice");
    }

    @Test
    void exceptionInALaterReplyBecomesAnErrorReply() {
        ApiReply first = answer(_ -> ApiReply.noContent().followedBy(new CompletableFuture<>(), () -> {
            throw new IllegalStateException("secret");
        }));

        assertThat(first.next().orElseThrow().reply().get().status()).isEqualTo(500);
    }

    @Test
    void handlerWithoutARouteIsRejected() {
        assertThatThrownBy(() -> new HttpApi("test").add(Map.of("backDoor", _ -> ApiReply.noContent())))
                .hasMessageContaining("backDoor");
    }

    private static ApiReply failing(RuntimeException failure) {
        return answer(_ -> {
            throw failure;
        });
    }

    private static ApiReply answer(RouteHandler handler) {
        String path = "/v3/clusters";
        RequestHead head =
                new RequestHead("request-1", path, "", Map.of(), RouteMatch.of(RouteTable.ALL, "GET", path), false);
        CallContext call = new CallContext("request", ALICE, Duration.ofSeconds(25));
        return new HttpApi("test")
                .add(Map.of("listClusters", handler))
                .answer(
                        head,
                        () -> Bytes.EMPTY,
                        new FunctionInvocation("admin", call, false, RequestDeadline.NONE, Clock.systemUTC()));
    }
}
