package io.tidemark.queue;

import static io.tidemark.queue.Acknowledgement.Type.ACCEPT;
import static io.tidemark.queue.Acknowledgement.Type.RELEASE;
import static io.tidemark.queue.QueueTestLog.DEAD_LETTERS;
import static io.tidemark.queue.QueueTestLog.deliveryCounts;
import static io.tidemark.queue.QueueTestLog.offsets;
import static io.tidemark.queue.QueueTestLog.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.simulation.TopicEnvironment;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how failed records wait. With 20 partitions, a queue has a board. */
final class RetryBackoffTest {
    private static QueueTestLog queue(int partitions, long backoffMs) {
        QueueTestLog log = new QueueTestLog(partitions).created();
        log.configure("errors.deadletterqueue.topic.name", DEAD_LETTERS);
        log.configure("tidemark.retry.backoff.ms", backoffMs);
        return log;
    }

    @Test
    void waitDoublesAndEndsOnTime() {
        QueueTestLog log = queue(1, 10_000);
        log.append(0, 1);
        Received got = log.receive(1);

        for (int failures = 1; failures <= 4; failures++) {
            log.acknowledge(say(RELEASE, got));
            log.env.passes(Duration.ofSeconds(5L << failures).minusMillis(1));
            assertThat(log.receive(1).records()).isEmpty();
            assertThat(log.status().partitions()).containsExactly(new QueueStatus.Partition(0, 0, 1, 0, 0, 0, 1));

            log.env.passes(Duration.ofMillis(1));
            assertThat(log.status().partitions().get(0).waiting()).isZero();
            got = log.receive(1);
            assertThat(deliveryCounts(got)).containsExactly(failures + 1);
        }
    }

    /** 2,500 records are more than a partition can have in work. */
    @ParameterizedTest
    @CsvSource({"1, 50, 10000, 50", "20, 50, 10000, 50", "1, 2500, 10000, 2500", "1, 50, 0, 0"})
    @Exhaustive
    void outageOfTwoMinutesMakesNoDeadLetterIfRecordsWait(int partitions, int records, long backoffMs, int handled) {
        QueueTestLog log = queue(partitions, backoffMs);
        log.append(0, records);
        Instant end = log.env.clock().instant().plusSeconds(120);
        List<Long> accepted = new ArrayList<>();

        Acknowledgement[] last = {};
        for (int i = 0; i < 5_000 && log.status().lag() > 0; i++) {
            Received got = log.receive(10, last);
            boolean works = log.env.clock().instant().isAfter(end);
            accepted.addAll(works ? offsets(got) : List.of());
            last = got.records().stream()
                    .map(ReceivedRecord::lock)
                    .distinct()
                    .map(lock -> new Acknowledgement(lock, works ? ACCEPT : RELEASE, Optional.empty()))
                    .toArray(Acknowledgement[]::new);
            log.env.passes(got.retryAfter());
        }

        assertThat(log.status().lag()).isZero();
        assertThat(accepted).hasSize(handled).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void emptyReceiveIsFullOnlyIfTheLimitOfLocksHoldsRecordsBack(int partitions) {
        QueueTestLog log = queue(partitions, 60_000);
        log.configure("share.partition.max.record.locks", 100);
        log.append(0, 100);
        log.acknowledge(say(RELEASE, log.receive(100)));
        assertThat(log.receive(1).isFull()).isFalse();

        log.append(0, 1);
        log.env.passes(Duration.ofSeconds(5));

        assertThat(List.of(log.receive(1), log.receive(1)))
                .allMatch(empty -> empty.records().isEmpty() && empty.isFull());
    }

    /** The 100 records that wait are in two leases, and the log start moves into the second or behind it. */
    @ParameterizedTest
    @CsvSource({"1, 100", "1, 70", "20, 70"})
    void deletedRecordsMakeRoomAtOnceAndTheirNeighboursGoOnWaiting(int partitions, int deleted) {
        QueueTestLog log = queue(partitions, 600_000);
        log.configure("share.partition.max.record.locks", 100);
        log.append(0, 200);
        log.acknowledge(say(RELEASE, log.receive(50)));
        log.acknowledge(say(RELEASE, log.receive(50)));

        log.env.deleteBefore(TopicEnvironment.partition(0), deleted);
        List<Long> received = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            log.env.passes(Duration.ofSeconds(5));
            received.addAll(offsets(log.receive(100)));
        }

        assertThat(received)
                .isEqualTo(LongStream.range(100, 100 + deleted).boxed().toList());
        QueueStatus.Partition status = log.status().partitions().get(0);
        assertThat(status.skipped()).isEqualTo(deleted);
        assertThat(status.waiting()).isEqualTo(100 - deleted);
    }

    @ParameterizedTest
    @CsvSource({"1, 1500, 1500", "20, 1500, 1500", "1, 1, 200", "1, 30000, 5000"})
    void pauseEndsWithTheFirstWait(int partitions, long leftMs, long pauseMs) {
        QueueTestLog log = queue(partitions, 600_000);
        log.append(0, 1);
        log.acknowledge(say(RELEASE, log.receive(1)));

        log.env.passes(Duration.ofMillis(600_000 - leftMs));

        assertThat(List.of(log.receive(1), log.receive(1)))
                .allSatisfy(empty -> assertThat(empty.retryAfter().toMillis()).isBetween(pauseMs, pauseMs * 5 / 4));
    }
}
