package io.tidemark.queue;

import static io.tidemark.queue.Acknowledgement.Result.LOCK_LOST;
import static io.tidemark.queue.Acknowledgement.Type.ACCEPT;
import static io.tidemark.queue.Acknowledgement.Type.REJECT;
import static io.tidemark.queue.Acknowledgement.Type.RENEW;
import static io.tidemark.queue.QueueTestLog.QUEUE;
import static io.tidemark.queue.QueueTestLog.all;
import static io.tidemark.queue.QueueTestLog.assertRefused;
import static io.tidemark.queue.QueueTestLog.page;
import static io.tidemark.queue.QueueTestLog.say;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.layout.LeaseToken;
import io.tidemark.queue.group.GroupId;
import io.tidemark.store.Item;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class RecordLockTest {
    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_=+/ ä";
    private static final RecordLock LARGEST = new RecordLock(
            999, Long.MIN_VALUE, new LeaseToken(0xffffffffffffL), Long.MAX_VALUE - 3_999, Long.MAX_VALUE);

    private final QueueTestLog log = new QueueTestLog(2).created();

    @Test
    void textGivesTheSameLock() {
        assertThat(LARGEST.text(QUEUE)).hasSize(RecordLock.LENGTH);
        assertThat(value(RecordLock.parse(QUEUE, LARGEST.text(QUEUE)))).isEqualTo(LARGEST);
    }

    @Test
    void cutOrExtendedLockIsRefused() {
        String text = LARGEST.text(QUEUE);
        for (int length = 0; length < text.length(); length++) {
            assertUnreadable(QUEUE, text.substring(0, length));
            assertUnreadable(QUEUE, text.substring(0, length) + "=".repeat(text.length() - length));
        }
        assertUnreadable(QUEUE, text + "A");
    }

    @Test
    void lockWithAnyChangedCharacterIsRefused() {
        String text = LARGEST.text(QUEUE);
        for (int i = 0; i < text.length(); i++) {
            for (int sign = 0; sign < ALPHABET.length(); sign++) {
                if (ALPHABET.charAt(sign) != text.charAt(i)) {
                    assertUnreadable(QUEUE, text.substring(0, i) + ALPHABET.charAt(sign) + text.substring(i + 1));
                }
            }
        }
    }

    @Test
    void lockOfAnotherQueueIsRefused() {
        assertUnreadable(new QueueName(QUEUE.topic(), new GroupId("shipping")), LARGEST.text(QUEUE));
        assertUnreadable(new QueueName(new TopicName("returns"), QUEUE.group()), LARGEST.text(QUEUE));
    }

    /** Anybody can compute the checksum, so these locks pass {@link RecordLock#parse}. */
    @ParameterizedTest
    @EnumSource(Acknowledgement.Type.class)
    void forgedLockIsLostAndChangesNothing(Acknowledgement.Type type) {
        log.append(0, 10);
        RecordLock real = log.receive(3).records().get(0).lock();
        Item before = log.shareItem();
        List<RecordLock> forged = List.of(
                new RecordLock(0, real.epoch(), new LeaseToken(real.token().bits() ^ 1), 0, 2),
                new RecordLock(0, real.epoch() + 1, real.token(), 0, 2),
                new RecordLock(0, real.epoch(), real.token(), 0, 9),
                new RecordLock(0, real.epoch(), real.token(), Long.MAX_VALUE, Long.MAX_VALUE),
                new RecordLock(1, real.epoch(), real.token(), 0, 2));

        for (RecordLock lock : forged) {
            assertThat(log.acknowledge(new Acknowledgement(lock, type, Optional.empty())))
                    .containsExactly(LOCK_LOST);
        }
        assertThat(log.shareItem()).isEqualTo(before);
    }

    @Test
    void lockOfAPartitionThatDoesNotExistRefusesTheWholeRequest() {
        log.append(0, 3);
        Acknowledgement valid = say(ACCEPT, log.receive(3));
        Item before = log.shareItem();

        assertRefused(
                log.tryToReceive(3, valid, new Acknowledgement(LARGEST, ACCEPT, Optional.empty())),
                KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
                "has no partition 999");
        assertThat(log.shareItem()).isEqualTo(before);
    }

    @Test
    void requestThatBreaksARuleIsRefusedAndChangesNothing() {
        log.configure("share.renew.acknowledge.enable", false);
        log.append(0, 9);
        Received got = log.receive(3);
        Acknowledgement valid = say(ACCEPT, got);
        Item before = log.shareItem();
        Acknowledgement[] manyLocks = LongStream.rangeClosed(0, Acknowledgements.MAX_LOCKS)
                .mapToObj(i -> new RecordLock(0, 0, new LeaseToken(i), 0, 0))
                .map(lock -> new Acknowledgement(lock, ACCEPT, Optional.empty()))
                .toArray(Acknowledgement[]::new);
        Map<String, Acknowledgements> bad = Map.of(
                "offsets 0 to 2", all(valid, say(REJECT, got, 3L)),
                "Specify one or more", all(new Acknowledgement(valid.lock(), ACCEPT, Optional.of(Set.of()))),
                "cannot be renewed", all(valid, say(RENEW, got)),
                "and 20 locks", all(manyLocks),
                "500 acknowledgements", new Acknowledgements(Collections.nCopies(501, valid), Optional.empty()),
                "one second", new Acknowledgements(List.of(valid), Optional.of(Duration.ofMillis(999))),
                "one hour", new Acknowledgements(List.of(valid), Optional.of(Duration.ofMillis(3_600_001))));

        bad.forEach((message, request) ->
                assertRefused(log.queues.receive(QUEUE, request, page(3, 100)), KafkaError.INVALID_REQUEST, message));
        assertRefused(log.tryToReceive(501, valid), KafkaError.INVALID_REQUEST, "at most 500 records");
        assertThat(log.shareItem()).isEqualTo(before);
    }

    private static void assertUnreadable(QueueName queue, String text) {
        assertRefused(RecordLock.parse(queue, text), KafkaError.INVALID_REQUEST, "does not belong to the " + queue);
    }
}
