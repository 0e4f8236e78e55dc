package io.tidemark.queue;

import static io.tidemark.queue.Acknowledgement.Result.APPLIED;
import static io.tidemark.queue.Acknowledgement.Type.ACCEPT;
import static io.tidemark.queue.Acknowledgement.Type.REJECT;
import static io.tidemark.queue.Acknowledgement.Type.RELEASE;
import static io.tidemark.queue.QueueTestLog.DEAD_LETTERS;
import static io.tidemark.queue.QueueTestLog.EXPIRY;
import static io.tidemark.queue.QueueTestLog.QUEUE;
import static io.tidemark.queue.QueueTestLog.all;
import static io.tidemark.queue.QueueTestLog.offsets;
import static io.tidemark.queue.QueueTestLog.page;
import static io.tidemark.queue.QueueTestLog.say;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Stop;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class DeadLetterWriterTest {
    private final QueueTestLog log = withDeadLetters();

    private static QueueTestLog withDeadLetters() {
        QueueTestLog log = new QueueTestLog(1);
        value(log.admin.create(QUEUE, Optional.of(QueueEntry.EARLIEST), QueueAdmin.deadLetterDefaults(QUEUE.group())));
        return log;
    }

    @Test
    void deadLetterWhoseRepairKeepsFailingStaysOpenAndComesEveryQuarterOfAnHour() {
        log.append(0, 1);
        log.acknowledge(say(REJECT, log.receive(1)));
        QueueName repair = new QueueName(DEAD_LETTERS, QUEUE.group());
        value(log.admin.create(repair, Optional.of(QueueEntry.EARLIEST), List.of()));

        for (int delivery = 1; delivery <= 20; delivery++) {
            Received got = value(log.queues.receive(repair, all(), page(1, 1 << 20)));
            assertThat(QueueTestLog.deliveryCounts(got)).containsExactly(Math.min(delivery, 6));
            if (delivery % 7 == 0) {
                log.env.passes(EXPIRY);
                continue;
            }
            value(log.queues.acknowledge(repair, all(say(RELEASE, got))));
            if (delivery >= 5) {
                log.env.passes(Duration.ofMinutes(14));
                assertThat(offsets(value(log.queues.receive(repair, all(), page(1, 1 << 20)))))
                        .isEmpty();
                log.env.passes(Duration.ofMinutes(1));
            }
            assertThat(value(log.admin.describe(repair)).lag()).isOne();
        }

        Received last = value(log.queues.receive(repair, all(), page(1, 1 << 20)));
        value(log.queues.acknowledge(repair, all(say(REJECT, last))));
        assertThat(value(log.admin.describe(repair)).lag()).isZero();
        assertThat(deadLetters(log)).hasSize(1);
    }

    @Test
    void rejectedRecordIsCopiedWithHeadersThatNameIt() {
        List<RecordHeader> headers = List.of(header("trace", "abc"), header("__dlq.errors.offset", "99"));
        log.append(log.sized(1), new NewRecord(5, Optional.of(Bytes.utf8("k")), Optional.of(Bytes.utf8("v")), headers));
        Received got = log.receive(2);

        log.acknowledge(say(REJECT, got, 1L), say(ACCEPT, got));

        assertThat(deadLetters(log))
                .containsExactly(new StoredRecord(
                        0,
                        log.env.clock().millis(),
                        Optional.of(Bytes.utf8("k")),
                        Optional.of(Bytes.utf8("v")),
                        List.of(
                                header("trace", "abc"),
                                header("__dlq.errors.topic", "orders"),
                                header("__dlq.errors.partition", "0"),
                                header("__dlq.errors.offset", "1"),
                                header("__dlq.errors.group", "billing"),
                                header("__dlq.errors.delivery.count", "1"),
                                header("__dlq.errors.message", "Offset rejected by client."),
                                header("__dlq.errors.timestamp", "5"),
                                header(
                                        "__dlq.errors.topic.id",
                                        log.env.topic().id().toString()))));
        assertThat(log.status().lag()).isZero();
    }

    @Test
    void deadLetterHasNoContentUnlessTheGroupAsksForIt() {
        log.configure("errors.deadletterqueue.copy.record.enable", false);
        log.append(0, 1);

        log.acknowledge(say(REJECT, log.receive(1)));

        assertThat(deadLetters(log))
                .singleElement()
                .satisfies(deadLetter -> assertThat(deadLetter.value()).isEmpty());
    }

    @Test
    void recordThatCrashesItsWorkersBecomesADeadLetterWithoutItsNeighbours() {
        log.append(0, 3);

        for (int i = 0; i < 20; i++) {
            Received got = log.receive(3);
            if (!got.records().isEmpty() && !offsets(got).contains(1L)) {
                log.acknowledge(say(ACCEPT, got));
            }
            log.env.passes(EXPIRY);
        }

        assertThat(deadLetters(log))
                .singleElement()
                .satisfies(deadLetter -> assertThat(deadLetter.headers())
                        .contains(
                                header("__dlq.errors.offset", "1"),
                                header("__dlq.errors.delivery.count", "5"),
                                header("__dlq.errors.message", "Offset delivery count exceeded the threshold.")));
        assertThat(log.status().lag()).isZero();
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    void crashAtAnyCallOfARejectionLosesNoDeadLetter(Stop stop) {
        boolean hasCrashed = true;
        for (int call = 1; hasCrashed; call++) {
            QueueTestLog each = withDeadLetters();
            each.append(0, 1);
            Received got = each.receive(1);
            FaultInjector crash = new FaultInjector().stopAt(call, stop);
            each.env.process(crash).queues().acknowledge(QUEUE, all(say(REJECT, got)));
            hasCrashed = crash.triggered();

            // The creation of the dead letters' topic may have stopped half way, which blocks its name for a while.
            each.env.passes(Duration.ofHours(1));
            Received again = each.receive(1);
            if (!again.records().isEmpty()) {
                each.acknowledge(say(REJECT, again));
            }

            assertThat(deadLetters(each)).as("call %d", call).hasSizeBetween(1, 2);
            assertThat(each.status().lag()).as("call %d", call).isZero();
        }
    }

    @Test
    void recordStaysDeadUntilItsTopicTakesTheDeadLetter() {
        log.env.create(DEAD_LETTERS.value(), 1, Map.of("max.message.bytes", "1000"));
        log.append(log.sized(2_000));

        assertThat(log.acknowledge(say(REJECT, log.receive(1)))).containsExactly(APPLIED);
        assertThat(log.status().partitions()).containsExactly(new QueueStatus.Partition(0, 0, 1, 0, 1, 0, 0));

        value(log.process
                .topics()
                .alterConfigs(DEAD_LETTERS, List.of(TopicConfigChange.set("max.message.bytes", "9000"))));
        log.env.passes(EXPIRY);
        assertThat(log.receive(1).records()).isEmpty();
        assertThat(deadLetters(log)).hasSize(1);
        assertThat(log.status().lag()).isZero();
    }

    @Test
    void largeLeaseIsCopiedInBatchesThatATopicWithDefaultsTakes() {
        log.env.create(DEAD_LETTERS.value(), 1, Map.of());
        for (int i = 0; i < 8; i++) {
            log.append(log.sized(600_000));
        }

        log.acknowledge(say(REJECT, value(log.queues.receive(QUEUE, all(), page(8, 6_000_000)))));
        assertThat(log.status().partitions().get(0).dead()).isEqualTo(2);
        log.env.passes(EXPIRY);
        log.receive(1);

        assertThat(deadLetters(log)).hasSize(8);
    }

    @Test
    void rejectedDeadLetterOfTheSameGroupGetsNoCopy() {
        log.append(0, 1);
        log.acknowledge(say(REJECT, log.receive(1)));
        QueueName redrive = new QueueName(DEAD_LETTERS, QUEUE.group());
        value(log.admin.create(redrive, Optional.of(QueueEntry.EARLIEST), List.of()));

        Received deadLetter = value(log.queues.receive(redrive, all(), page(1, 1_000)));
        value(log.queues.acknowledge(redrive, all(say(REJECT, deadLetter))));

        assertThat(deadLetters(log)).hasSize(1);
        assertThat(value(log.admin.describe(redrive)).lag()).isZero();
    }

    @Test
    void eachDeadLetterHasTheReasonOfTheAcknowledgementThatGaveItsRecordUp() {
        log.configure("share.delivery.count.limit", 2);
        log.append(0, 4);
        Received first = log.receive(4);
        String tooLong = "\uD83D\uDE00".repeat(Acknowledgement.MAX_REASON_CHARS);

        log.acknowledge(
                because("no item", say(REJECT, first, 0L)),
                say(REJECT, first, 1L),
                because(tooLong + "!", say(REJECT, first, 2L)),
                because("first failure", say(RELEASE, first)));
        log.receive(1, because("second failure", say(RELEASE, log.receive(1))));

        assertThat(deadLetters(log))
                .map(deadLetter ->
                        deadLetter.headers().get(5).value().orElseThrow().utf8())
                .containsExactly("no item", "Offset rejected by client.", tooLong, "second failure");
    }

    @Test
    void recordThatIsRejectedAtItsLastDeliveryCountsAsRejected() {
        log.configure("share.delivery.count.limit", 2);
        log.append(0, 1);
        log.acknowledge(say(RELEASE, log.receive(1)));

        log.acknowledge(say(REJECT, log.receive(1)));

        assertThat(deadLetters(log))
                .singleElement()
                .satisfies(deadLetter -> assertThat(deadLetter.headers())
                        .contains(header("__dlq.errors.message", "Offset rejected by client.")));
    }

    @Test
    void deadLettersWithLongReasonsFitIntoATopicWithDefaults() {
        log.env.create(DEAD_LETTERS.value(), 1, Map.of());
        log.append(0, 500);

        log.acknowledge(because("\u20AC".repeat(5_000), say(REJECT, log.receive(500))));

        assertThat(deadLetters(log)).hasSize(500);
    }

    private static Acknowledgement because(String reason, Acknowledgement plain) {
        return new Acknowledgement(plain.lock(), plain.type(), plain.offsets(), Optional.of(reason));
    }

    private static RecordHeader header(String name, String value) {
        return new RecordHeader(name, Optional.of(Bytes.utf8(value)));
    }

    private static List<StoredRecord> deadLetters(QueueTestLog log) {
        return log.env.fetch(new TopicPartition(DEAD_LETTERS, 0), 0, 8 << 20).batches().stream()
                .flatMap(batch -> batch.records().stream())
                .toList();
    }
}
