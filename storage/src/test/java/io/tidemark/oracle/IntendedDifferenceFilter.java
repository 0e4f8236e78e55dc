package io.tidemark.oracle;

import io.tidemark.oracle.ComparedLog.ListOffsetsOutcome;
import io.tidemark.oracle.ComparedLog.ProduceOutcome;
import io.tidemark.simulation.ManualClock;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/**
 * Removes intended differences from a broker's responses, so that tests can compare them with Tidemark's responses. The
 * differences are listed in docs/reference/kafka.md and docs/internals/protocol.md.
 */
final class IntendedDifferenceFilter {
    private static final long MAX_TIMESTAMP = -3;
    private static final long EARLIEST_PENDING_UPLOAD = -6;

    private IntendedDifferenceFilter() {}

    /**
     * Returns {@code intended} if this is a known case in which Tidemark differs from Kafka on purpose. Otherwise
     * returns {@code broker}.
     *
     * @param timestamp the timestamp in the ListOffsets request
     * @param broker the result from the Kafka broker
     * @param intended the result that Tidemark should give, according to the in-memory model
     */
    static ListOffsetsOutcome corrected(
            long timestamp, ListOffsetsOutcome broker, ListOffsetsOutcome intended, long logStartOffset) {
        boolean belowLogStart = timestamp == MAX_TIMESTAMP && broker.offset() >= 0 && broker.offset() < logStartOffset;
        boolean missesTimeless = timestamp == MAX_TIMESTAMP
                && broker.equals(ListOffsetsOutcome.NO_MATCH)
                && intended.timestampMs() == -1;
        boolean noTiers = timestamp == EARLIEST_PENDING_UPLOAD && broker.equals(ListOffsetsOutcome.NO_MATCH);
        return belowLogStart || missesTimeless || noTiers ? intended : broker;
    }

    /**
     * Advances the test clock to the broker's LogAppendTime, so that Tidemark stores the same timestamp. Never moves
     * the clock back: for a duplicate batch, the broker returns an old time.
     */
    static void follow(SortedMap<Integer, ProduceOutcome> answers, ManualClock clock) {
        answers.values().stream()
                .mapToLong(ProduceOutcome::logAppendTimeMs)
                .filter(stamped -> stamped >= clock.millis())
                .findFirst()
                .ifPresent(clock::setMillis);
    }

    /**
     * Removes the append time from the results, so that tests can compare them. For a duplicate batch, a broker and
     * Tidemark return different append times on purpose.
     */
    static SortedMap<Integer, ProduceOutcome> comparable(SortedMap<Integer, ProduceOutcome> answers) {
        SortedMap<Integer, ProduceOutcome> comparable = new TreeMap<>();
        answers.forEach((partition, answer) -> comparable.put(
                partition,
                answer.error() == Errors.NONE
                        ? new ProduceOutcome(
                                answer.error(), answer.baseOffset(), -1, answer.logStartOffset(), answer.recordErrors())
                        : ProduceOutcome.refused(answer.error())));
        return comparable;
    }
}
