package io.tidemark.queue.function;

import static io.tidemark.queue.function.FunctionEnvironment.DEAD_LETTERS;
import static io.tidemark.queue.function.FunctionEnvironment.FAILED;
import static io.tidemark.queue.function.FunctionEnvironment.HANDLED;
import static io.tidemark.queue.function.FunctionEnvironment.QUEUE;
import static io.tidemark.queue.function.FunctionEnvironment.THROTTLED;
import static io.tidemark.queue.function.FunctionEnvironment.header;
import static io.tidemark.queue.function.FunctionEnvironment.jobs;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.maintenance.GapWriter;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.group.QueueFunction.Settings;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RedriveTest {
    private final FunctionEnvironment env = new FunctionEnvironment(2);

    /** Lets the function fail for all records so far, until they are dead letters. Then it works. */
    private void giveUpAll() {
        env.configure("share.delivery.count.limit", 2);
        env.configure("tidemark.retry.backoff.ms", 0);
        env.answer(_ -> FAILED);
        env.setFunction(4, 10);
        env.seconds(1);
        env.calls.clear();
        env.answer(_ -> HANDLED);
    }

    private void redrive() {
        value(env.functions.redrive(QUEUE));
        env.seconds(5);
    }

    private List<String> sent() {
        return env.calls.stream()
                .flatMap(call -> call.records().stream())
                .map(each -> each.source() + "@" + each.sourceOffset() + " #"
                        + each.deliveryCount().orElseThrow())
                .toList();
    }

    @Test
    void functionGetsEachDeadLetterOnceUnderItsFirstPartitionAndOffset() {
        env.append(0, "a");
        env.append(1, "b", "c");
        giveUpAll();

        redrive();
        redrive();

        assertThat(sent()).containsExactlyInAnyOrder("orders-0@0 #3", "orders-1@0 #3", "orders-1@1 #3");
        assertThat(env.calls).allSatisfy(call -> {
            assertThat(call.records().stream().map(DeliveredRecord::source).distinct())
                    .hasSize(1);
            assertThat(call.records())
                    .isNotEmpty()
                    .allMatch(each -> each.record().headers().isEmpty());
        });
        assertThat(env.functions.redriveLag(env.stored())).isZero();
    }

    @Test
    void textOfTheLastErrorExpiresAfterTwoDays() {
        env.append(0, "a");
        giveUpAll();

        env.log.passes(Duration.ofDays(1));
        env.log.runDue(StoreInterceptor.NONE);
        assertThat(env.stored().lastFailure().orElseThrow().error()).contains("no such account");
        env.log.passes(Duration.ofHours(25));
        env.log.runDue(StoreInterceptor.NONE);

        assertThat(env.stored().lastFailure().orElseThrow().error()).contains("has expired");
        assertThat(env.log.scan().toString()).doesNotContain("no such account");
    }

    @Test
    void lagLeavesOutTheGapOfARestore() {
        env.append(0, "a", "b");
        giveUpAll();
        Topic deadLetters = value(env.deliver.topics().describe(FunctionEnvironment.DEAD_LETTERS));
        GapWriter gaps = new GapWriter(env.log.objects(), env.log.items(), env.log.environment());
        gaps.mergeAll(deadLetters, deadLetters.partitions());
        gaps.dropUpTo(deadLetters.partition(0), 1L << 40);

        value(env.functions.redrive(QUEUE));

        assertThat(env.functions.redriveLag(env.stored())).isEqualTo(2);
        env.seconds(5);
        assertThat(sent()).hasSize(2);
        assertThat(env.stored().unfinishedRedrive()).isEmpty();
    }

    @Test
    void deadLetterThatFailsAgainBecomesANewDeadLetterForTheNextRedrive() {
        env.append(0, "a", "bad", "c");
        giveUpAll();
        env.answer(call -> new Response.Failed(
                Optional.of(0), "still bad", Set.of(call.values().indexOf("bad"))));

        redrive();

        assertThat(env.calls).hasSize(1);
        assertThat(env.deadLetters())
                .hasSize(4)
                .last()
                .satisfies(deadLetter -> assertThat(
                                Stream.of("offset", "delivery.count", "message").map(name -> header(deadLetter, name)))
                        .containsExactly("1", "3", "still bad"));
        env.calls.clear();
        redrive();
        assertThat(sent()).containsExactly("orders-0@1 #4");
    }

    @Test
    void erasedDeadLetterThatFailsAgainBecomesNoNewDeadLetter() {
        NewRecord record = new NewRecord(
                env.log.clock().millis(), Optional.of(Bytes.utf8("ann")), Optional.of(Bytes.utf8("secret")), List.of());
        value(TestEnvironment.produce(
                env.deliver,
                new TopicPartition(QUEUE.topic(), 0),
                BatchWriter.plain(List.of(record), Optional.empty())));
        giveUpAll();
        env.answer(_ -> {
            value(env.deliver
                    .erasures()
                    .erase(new TopicPartition(DEAD_LETTERS, 0), Bytes.utf8("ann"), RequestDeadline.NONE));
            return FAILED;
        });

        redrive();

        assertThat(env.calls).hasSize(1);
        assertThat(env.deadLetters())
                .extracting(deadLetter -> deadLetter.value().isPresent())
                .containsExactly(true, false);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void deadLetterOfAnErasedKeyIsPassedOver(boolean hasErasureAmongTheDeadLetters) {
        List<NewRecord> records = Stream.of("ann", "bob")
                .map(name -> Optional.of(Bytes.utf8(name)))
                .map(name -> new NewRecord(env.log.clock().millis(), name, name, List.of()))
                .toList();
        TopicPartition source = new TopicPartition(QUEUE.topic(), 1);
        value(TestEnvironment.produce(env.deliver, source, BatchWriter.plain(records, Optional.empty())));
        giveUpAll();
        value(env.functions.pause(QUEUE));
        TopicPartition erased = hasErasureAmongTheDeadLetters ? new TopicPartition(DEAD_LETTERS, 0) : source;
        value(env.deliver.erasures().erase(erased, Bytes.utf8("ann"), RequestDeadline.NONE));

        redrive();

        assertThat(env.values()).containsExactly(List.of("bob"));
        assertThat(env.functions.redriveLag(env.stored())).isZero();
    }

    private List<String> newDeadLetters(int old) {
        return env.deadLetters().stream()
                .skip(old)
                .map(deadLetter -> deadLetter.value().orElseThrow().utf8())
                .toList();
    }

    /** Makes a dead letter of each record, in their order. */
    private void appendDeadLetters(String... values) {
        env.answer(_ -> FunctionEnvironment.rejecting(0, "no"));
        env.append(0, values);
        env.setFunction(1, 1);
        env.seconds(1);
        env.setFunction(1, 10);
        env.calls.clear();
    }

    @ParameterizedTest
    @CsvSource({"0, false", "4, false", "9, false", "0, true", "4, true"})
    void onlyTheDeadLetterAtWhichTheFunctionFailsBecomesANewDeadLetter(String bad, boolean isNamed) {
        appendDeadLetters(jobs(10));
        List<String> handled = new ArrayList<>();
        env.answer(call -> {
            int index = call.values().indexOf(bad);
            handled.addAll(index < 0 ? call.values() : call.values().subList(0, isNamed ? index : 0));
            if (index < 0) {
                return HANDLED;
            }
            return new Response.Failed(isNamed ? Optional.of(index) : Optional.empty(), "bad");
        });

        redrive();

        assertThat(newDeadLetters(10)).containsExactly(bad);
        assertThat(handled).hasSize(9).doesNotHaveDuplicates();
        assertThat(env.functions.redriveLag(env.stored())).isZero();
    }

    @Test
    @Exhaustive
    void searchForTheBadDeadLetterGoesOnInTheNextRun() {
        appendDeadLetters(jobs(10));
        env.answer(call -> {
            env.time.sleep(Duration.ofSeconds(call.values().contains("0") ? 300 : 0));
            return call.values().contains("0") ? FAILED : HANDLED;
        });
        redrive();

        env.seconds(1_800);

        assertThat(newDeadLetters(10)).containsExactly("0");
        assertThat(env.functions.redriveLag(env.stored())).isZero();
    }

    @Test
    void callWhoseAnswerWasLostDoesNotHoldUpARedrive() {
        env.configure("share.delivery.count.limit", 2);
        env.configure("tidemark.retry.backoff.ms", 0);
        env.answer(_ -> new Response.Failed(Optional.empty(), "dropped", Set.of(), Map.of(), Set.of(), true));
        env.append(0, "a");
        env.setFunction(10, 10);
        env.seconds(1);
        env.answer(_ -> HANDLED);

        redrive();

        assertThat(env.calls).hasSize(3);
    }

    @Test
    void functionGetsTheTimeOfTheRecordInEachRedrive() {
        long writtenMs = env.log.clock().millis();
        env.append(0, "a");
        env.seconds(180);
        giveUpAll();
        env.answer(_ -> FAILED);

        redrive();
        redrive();

        assertThat(env.calls)
                .extracting(call -> call.records().get(0).record().timestampMs())
                .containsExactly(writtenMs, writtenMs);
        assertThat(env.deadLetters())
                .isNotEmpty()
                .allMatch(deadLetter -> deadLetter.timestampMs() >= writtenMs + 180_000);
    }

    @Test
    void redriveStopsAtANewDeadLetterThatItsTopicRefusesAndGoesOnThereNextTime() {
        appendDeadLetters("a", "bad", "c");
        env.answer(call -> call.values().contains("bad")
                ? FunctionEnvironment.rejecting(call.values().indexOf("bad"), "no")
                : HANDLED);
        limitDeadLetters(100);

        redrive();
        env.seconds(180);

        assertThat(env.calls).hasSize(1);
        assertThat(env.functions.redriveLag(env.stored())).isZero();
        assertThat(env.stored().lastFailure().orElseThrow().error()).contains("redrive has stopped", "redrive again");
        limitDeadLetters(100_000);
        redrive();
        assertThat(env.values().get(1)).containsExactly("bad", "c");
        assertThat(newDeadLetters(3)).containsExactly("bad");
    }

    @ParameterizedTest
    @CsvSource({"0", "2", "9"})
    void deadLetterThatGets404AloneBecomesANewDeadLetterWithoutADelivery(String bad) {
        appendDeadLetters(jobs(10));
        env.answer(call ->
                call.values().contains(bad) ? new Response.Unavailable("404", false, Duration.ZERO, true) : HANDLED);

        redrive();

        assertThat(env.values().stream().filter(call -> !call.contains(bad)).flatMap(List::stream))
                .hasSize(9)
                .doesNotHaveDuplicates();
        assertThat(newDeadLetters(10)).containsExactly(bad);
        assertThat(header(env.deadLetters().get(10), "delivery.count")).isEqualTo("1");
        assertThat(env.functions.redriveLag(env.stored())).isZero();
        assertThat(env.stored().pause().refusals()).isZero();
        assertThat(env.stored().lastFailure().orElseThrow().error()).contains("404", "offset " + bad + " of orders-0");
    }

    @Test
    void redriveGoesOnAtTheFirstDeadLetterThatARefusalNames() {
        appendDeadLetters(jobs(12));
        List<String> handled = new ArrayList<>();
        env.answer(call -> env.limited(call, handled, true));

        redrive();

        assertThat(env.stored().lastFailure().orElseThrow().error()).endsWith("is waiting at offset 5 of orders-0.");
        env.seconds(20);
        assertThat(handled).containsExactly(jobs(12));
        assertThat(newDeadLetters(12)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, 2", "true, 4", "false, 2", "false, 4"})
    void recordThatIsRejectedBeforeAPauseDoesNotComeAgain(boolean isRedrive, int count) {
        Response.Failed rejected =
                new Response.Failed(Optional.of(0), "no address", Set.of(0), Map.of(), Set.of(0), false);
        Response pause =
                new Response.Unavailable("429", false, Duration.ofSeconds(3), false, Set.of(1), Optional.of(rejected));
        if (isRedrive) {
            appendDeadLetters(jobs(count));
            env.answer(_ -> env.calls.size() == 1 ? pause : HANDLED);
            redrive();
        } else {
            env.answer(_ -> env.calls.size() == 1 ? pause : HANDLED);

            env.append(0, jobs(count));
            env.setFunction(1, 10);
        }

        env.seconds(30);

        assertThat(env.values().stream().skip(1).flatMap(List::stream))
                .containsExactlyElementsOf(List.of(jobs(count)).subList(2, count));
        assertThat(newDeadLetters(isRedrive ? count : 0)).containsExactly("0");
    }

    @Test
    void redriveThatIsRefusedInTheMiddleOfItsBatchAdvancesWithSmallerOnes() {
        appendDeadLetters(jobs(12));
        List<String> handled = new ArrayList<>();
        env.answer(call -> env.limited(call, handled, false));

        redrive();
        env.seconds(50);

        assertThat(handled).contains(jobs(12));
        assertThat(env.functions.redriveLag(env.stored())).isZero();
        assertThat(newDeadLetters(12)).isEmpty();
    }

    @Test
    void deadLetterThatIsAlwaysRefusedLeavesTheFirstCallAfterAPauseToNewRecords() {
        appendDeadLetters("bad");
        env.answer(call -> call.values().contains("bad")
                ? new Response.Unavailable("429", false, Duration.ofSeconds(30), false)
                : HANDLED);
        redrive();
        env.append(0, "new");
        env.append(1, "new");

        env.seconds(60);

        assertThat(env.status().lag()).isZero();
        assertThat(env.functions.redriveLag(env.stored())).isEqualTo(1);
    }

    private void limitDeadLetters(int bytes) {
        value(env.log
                .process()
                .topics()
                .alterConfigs(
                        DEAD_LETTERS, List.of(TopicConfigChange.set("max.message.bytes", Integer.toString(bytes)))));
        // The run has a cache of topics.
        env.seconds(60);
    }

    @Test
    void deadLettersOfAnotherTopicAndRecordsOfStrangersArePassedOver() {
        QueueName other = new QueueName(new TopicName("refunds"), QUEUE.group());
        env.log.create(other.topic(), 1);
        env.createQueue(other);
        env.append(new TopicPartition(other.topic(), 0), "refund");
        env.append(new TopicPartition(DEAD_LETTERS, 0), "no letter");
        env.append(0, "order");
        value(env.functions.put(other, new Settings("function", 1, 1, false), 100, /* startsPaused= */ false));
        giveUpAll();

        redrive();

        assertThat(env.deadLetters()).hasSize(3);
        assertThat(env.values()).containsExactly(List.of("order"));
        assertThat(env.functions.redriveLag(env.stored())).isZero();
    }

    @Test
    void deadLetterWithoutContentIsNotSentAndStaysADeadLetter() {
        env.configure("errors.deadletterqueue.copy.record.enable", false);
        env.append(0, "a");
        giveUpAll();
        assertThat(env.functions.redrive(QUEUE).toString()).contains("does not keep the content of its dead letters");
        env.configure("errors.deadletterqueue.copy.record.enable", true);

        redrive();

        assertThat(env.calls).isEmpty();
        assertThat(env.deadLetters()).hasSize(2);
    }

    @Test
    void refusedCallAndLostStartPassNoDeadLetter() {
        env.append(0, "a");
        giveUpAll();
        env.answer(_ -> env.calls.size() == 1 ? THROTTLED : HANDLED);
        env.losesStarts = true;
        redrive();
        env.losesStarts = false;
        assertThat(env.functions.redriveLag(env.stored())).isEqualTo(1);

        env.seconds(60);

        assertThat(sent()).containsExactly("orders-0@0 #3", "orders-0@0 #3");
        assertThat(env.deadLetters()).hasSize(1);
    }

    @Test
    @Exhaustive
    void longRedriveSharesTheThreadsWithNewRecordsAndSendsNothingTwiceAtAHandOver() {
        env.append(0, jobs(8));
        giveUpAll();
        env.setFunction(2, 1);
        env.answer(call -> env.handledAfter(Duration.ofSeconds(call.values().contains("new") ? 0 : 100)));
        redrive();
        env.append(1, "new");
        env.seconds(1);
        assertThat(env.status().lag()).isZero();

        env.seconds(800);

        assertThat(sent()).hasSize(9).doesNotHaveDuplicates();
        assertThat(env.functions.redriveLag(env.stored())).isZero();
    }

    @Test
    void redriveEndsWithItsTopicAndBeginsAnewInTheNextOne() {
        env.append(0, "a", "b");
        giveUpAll();
        value(env.functions.redrive(QUEUE));
        value(env.log.process().topics().delete(DEAD_LETTERS));
        env.seconds(31);
        assertThat(env.functions.redriveLag(env.stored())).isZero();
        env.append(0, "c");
        giveUpAll();

        redrive();

        assertThat(env.values()).containsExactly(List.of("c"));
    }

    @Test
    void topicThatIsMadeAgainGetsNoDeadLetterOfTheDeletedOne() {
        env.append(0, "old");
        giveUpAll();
        StoredRecord old = env.deadLetters().get(0);
        appendAsAnEarlierRelease(old);
        value(env.log.process().topics().delete(QUEUE.topic()));
        env.seconds(31);
        env.log.create(QUEUE.topic(), 2);
        env.createQueue(QUEUE);
        // A dead letter can land after its topic was made again.
        appendDeadLetter(new NewRecord(env.log.clock().millis(), old.key(), old.value(), old.headers()));
        env.append(0, "new");
        giveUpAll();
        appendAsAnEarlierRelease(env.deadLetters().get(3));

        redrive();

        assertThat(env.values()).containsExactly(List.of("new", "new"));
        assertThat(env.functions.redriveLag(env.stored())).isZero();
    }

    private void appendAsAnEarlierRelease(StoredRecord deadLetter) {
        appendDeadLetter(new NewRecord(
                deadLetter.timestampMs(),
                deadLetter.key(),
                deadLetter.value(),
                deadLetter.headers().stream()
                        .filter(header -> !header.name().endsWith("topic.id"))
                        .toList()));
    }

    private void appendDeadLetter(NewRecord deadLetter) {
        value(TopicEnvironment.produce(
                env.log.process(),
                new TopicPartition(DEAD_LETTERS, 0),
                BatchWriter.plain(List.of(deadLetter), Optional.empty())));
    }
}
