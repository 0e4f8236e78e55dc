package io.tidemark.queue.function;

import static io.tidemark.queue.function.FunctionEnvironment.FAILED;
import static io.tidemark.queue.function.FunctionEnvironment.HANDLED;
import static io.tidemark.queue.function.FunctionEnvironment.QUEUE;
import static io.tidemark.queue.function.FunctionEnvironment.THROTTLED;
import static io.tidemark.queue.function.FunctionEnvironment.header;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.queue.function.FunctionEnvironment.Invocation;
import io.tidemark.queue.group.QueueFunction.Settings;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.TopicConfigChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the answers of a function mean for its records. */
final class QueueCallTest {
    private final FunctionEnvironment env = new FunctionEnvironment(1);

    /** Returns the records that come again, after a call with four has had this answer. */
    private List<String> againAfter(Response response) {
        env.answer(_ -> env.calls.size() == 1 ? response : HANDLED);
        env.append(0, "a", "b", "c", "d");
        env.setFunction(1, 10);
        env.seconds(11);
        assertThat(env.status().lag()).isZero();
        return env.calls.stream()
                .skip(1)
                .flatMap(call -> call.values().stream()
                        .map(value -> value + call.deliveryCount() + " at "
                                + call.at().toSeconds()))
                .toList();
    }

    @Test
    void returnAcceptsAll() {
        assertThat(againAfter(HANDLED)).isEmpty();
    }

    @Test
    void failureReleasesAll() {
        assertThat(againAfter(FAILED)).containsExactly("a2 at 10", "b2 at 10", "c2 at 10", "d2 at 10");
    }

    @Test
    void namedRecordIsReleasedWithAllLaterOnes() {
        assertThat(againAfter(new Response.Failed(Optional.of(2), "named"))).containsExactly("c2 at 10", "d2 at 10");
    }

    @Test
    void withOthersHandledOnlyTheNamedRecordsAreReleased() {
        assertThat(againAfter(new Response.Failed(Optional.of(0), "named", Set.of(0, 2))))
                .containsExactly("a2 at 10", "c2 at 10");
    }

    @Test
    void refusalGivesAllBackWithoutADelivery() {
        assertThat(againAfter(THROTTLED)).containsExactly("a1 at 1", "b1 at 1", "c1 at 1", "d1 at 1");
    }

    @Test
    void onlyTheRecordThatCrashesTheFunctionBecomesADeadLetterWithItsError() {
        env.answer(call -> call.values().contains("bad") ? FAILED : HANDLED);
        env.append(0, "a", "bad", "c");
        env.setFunction(1, 10);

        env.seconds(600);

        assertThat(env.deadLetters()).singleElement().satisfies(deadLetter -> {
            assertThat(deadLetter.value()).contains(Bytes.utf8("bad"));
            assertThat(header(deadLetter, "message")).isEqualTo("no such account");
        });
        assertThat(env.countedDeadLetters).isEqualTo(1);
        assertThat(env.status().lag()).isZero();
    }

    @Test
    void rejectedRecordBecomesADeadLetterAtOnceAndEachDeadLetterHasItsOwnReason() {
        env.configure("share.delivery.count.limit", 2);
        Response both = new Response.Failed(
                Optional.of(1), "no stock", Set.of(1, 2), Map.of(1, "no stock", 2, "no price"), Set.of(2), false);
        Response again =
                new Response.Failed(Optional.of(0), "other", Set.of(), Map.of(0, "still none"), Set.of(), false);
        env.answer(_ -> env.calls.size() == 1 ? both : again);
        env.append(0, "a", "b", "c", "d");
        env.setFunction(1, 10);

        env.seconds(1);

        assertThat(env.deadLetters()).hasSize(1);
        assertThat(env.stored().lastFailure().orElseThrow().error()).isEqualTo("no stock");
        env.seconds(10);
        assertThat(env.values()).containsExactly(List.of("a", "b", "c", "d"), List.of("b"));
        assertThat(env.deadLetters())
                .extracting(deadLetter -> header(deadLetter, "offset") + " " + header(deadLetter, "message"))
                .containsExactly("2 no price", "1 still none");
    }

    @Test
    @Exhaustive
    void allRecordsOfAFullEventCanBeRejectedAtOnce() {
        env.answer(call -> {
            Set<Integer> all = IntStream.range(0, call.records().size()).boxed().collect(Collectors.toSet());
            Map<Integer, String> reasons = all.stream().collect(Collectors.toMap(i -> i, call.values()::get));
            return new Response.Failed(Optional.of(0), "no", all, reasons, all, false);
        });
        IntStream.range(0, 500).forEach(i -> env.append(0, i + " " + "v".repeat(8_500)));
        env.setFunction(1, 500);

        env.seconds(1);

        assertThat(env.deadLetters())
                .hasSize(500)
                .allMatch(deadLetter ->
                        deadLetter.value().orElseThrow().utf8().startsWith(header(deadLetter, "message")));
    }

    @ParameterizedTest
    @CsvSource({"5, 5", "30, 60", "900, 900"})
    void retryAfterSetsThePause(long seconds, long nextCall) {
        env.answer(_ -> env.calls.size() == 1
                ? new Response.Unavailable("busy", false, Duration.ofSeconds(seconds), false)
                : HANDLED);
        env.append(0, "a");
        env.setFunction(1, 1);

        env.seconds(nextCall);

        assertThat(env.callSeconds()).containsExactly(0L, nextCall);
    }

    @Test
    void retryAfterOutlastsTheAnswersOfCallsThatEndLater() {
        env.answer(call -> {
            env.time.sleep(Duration.ofMillis(100L * call.records().get(0).sourceOffset()));
            return switch (call.at().isZero() ? call.values().get(0) : "later") {
                case "0", "2" -> THROTTLED;
                case "1" -> new Response.Unavailable("busy", false, Duration.ofSeconds(8), false);
                default -> HANDLED;
            };
        });
        env.append(0, "0", "1", "2", "3");
        env.setFunction(4, 1);

        env.seconds(9);

        assertThat(env.callSeconds()).containsOnly(0L, 8L);
    }

    @Test
    void refusalThatNamesRecordsAcceptsTheOthersAndCostsNoDelivery() {
        List<String> handled = new ArrayList<>();
        env.answer(call -> env.limited(call, handled, true));
        env.append(0, FunctionEnvironment.jobs(12));
        env.setFunction(1, 10);

        env.seconds(9);

        assertThat(env.calls).hasSize(1);
        assertThat(env.status().lag()).isEqualTo(7);
        env.seconds(20);
        assertThat(handled).containsExactlyInAnyOrder(FunctionEnvironment.jobs(12));
        assertThat(env.calls).isNotEmpty().allMatch(call -> call.deliveryCount() == 1);
    }

    @Test
    void callsThatDropTheirConnectionsTogetherEachCountForThirtySeconds() {
        Response dropped = new Response.Failed(Optional.empty(), "dropped", Set.of(), Map.of(), Set.of(), true);
        env.answer(_ -> {
            env.time.sleep(Duration.ofSeconds(40));
            return dropped;
        });
        env.append(0, "a", "b", "c");
        env.setFunction(3, 1);

        env.seconds(72);

        assertThat(env.callSeconds()).containsExactly(0L, 0L, 0L, 70L, 70L, 70L);
    }

    @Test
    @Exhaustive
    void callThatDropsItsConnectionCountsForTheConcurrencyAndAsADelivery() {
        Response dropped = new Response.Failed(Optional.empty(), "dropped", Set.of(), Map.of(), Set.of(), true);
        env.answer(_ -> env.calls.size() == 1 ? dropped : HANDLED);
        env.append(0, "a");
        env.setFunction(1, 1);

        env.seconds(60);

        assertThat(env.callSeconds()).containsExactly(0L, 30L);
        assertThat(env.calls.get(1).deliveryCount()).isEqualTo(2);
    }

    @Test
    void recordThatFitsNoEventBecomesADeadLetterAtOnce() {
        value(env.log
                .process()
                .topics()
                .alterConfigs(QUEUE.topic(), List.of(TopicConfigChange.set("max.message.bytes", "9000000"))));
        env.append(0, "a", "v".repeat(5_000_000), "c");
        env.setFunction(1, 10);

        env.seconds(1);

        assertThat(env.values()).containsExactly(List.of("a", "c"));
        assertThat(header(env.deadLetters().get(0), "message")).isEqualTo("The record is too large for an event.");
        assertThat(env.status().lag()).isZero();
    }

    @Test
    void recordsThatOutgrowTheEventWhenDecodedGoBackWithoutADelivery() {
        var json = new DeliveredRecord.Json("AVRO", 1, Bytes.wrap(new byte[2_000_000]));
        env.deliver.useDecoders(() -> record -> record.withJson(Optional.empty(), Optional.of(json)));
        env.append(0, "a", "b", "c");
        value(env.functions.put(QUEUE, new Settings("function", 1, 10, true), 100, /* startsPaused= */ false));

        env.seconds(1);

        assertThat(env.values()).containsExactly(List.of("a", "b"), List.of("c"));
        assertThat(env.calls.get(1).records().get(0).decodedValue()).contains(json);
        assertThat(env.calls.get(1).deliveryCount()).isEqualTo(1);
    }

    @Test
    void longOutageOfTheSchemasNeitherLengthensThePauseNorShrinksTheCalls() {
        env.deliver.useDecoders(() -> record -> {
            if (env.time.elapsed().toSeconds() < 20) {
                throw new StoreUnavailableException(StoreUnavailableException.Effect.NONE, "away");
            }
            return record;
        });
        env.append(0, "a", "b", "c", "d");
        value(env.functions.put(QUEUE, new Settings("function", 2, 10, true), 100, /* startsPaused= */ false));

        env.seconds(22);

        assertThat(env.values()).containsExactlyInAnyOrder(List.of("a", "b"), List.of("c", "d"));
        assertThat(env.callSeconds()).containsOnly(20L);
    }

    @Test
    void schemaThatCannotBeReadCostsNoDelivery() {
        env.deliver.useDecoders(() -> record -> {
            if (env.time.elapsed().isZero()) {
                throw new StoreUnavailableException(StoreUnavailableException.Effect.NONE, "away");
            }
            return record;
        });
        env.append(0, "a");
        value(env.functions.put(QUEUE, new Settings("function", 1, 10, true), 100, /* startsPaused= */ false));

        env.seconds(2);

        assertThat(env.calls).extracting(Invocation::deliveryCount).containsExactly(1);
        assertThat(env.stored().lastFailure().orElseThrow().error()).startsWith("cannot read a schema");
    }
}
