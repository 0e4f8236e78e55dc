package io.tidemark.oracle;

import io.tidemark.oracle.ComparedLog.Appended;
import io.tidemark.oracle.ComparedLog.Listed;
import io.tidemark.simulation.ManualClock;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/**
 * Removes intended differences from a broker's answers, so that tests can compare them with Tidemark's answers. The
 * differences are listed in docs/differences-from-kafka.md.
 */
final class IntendedDifferenceFilter {
    private static final long MAX_TIMESTAMP = -3;
    private static final long EARLIEST_PENDING_UPLOAD = -6;

    private IntendedDifferenceFilter() {}

    /**
     * Returns {@code right} if Tidemark differs from Kafka on purpose for this ListOffsets request. Otherwise returns
     * the broker's {@code answer}.
     *
     * @param asked timestamp in the request
     * @param right the answer that Tidemark must give
     */
    static Listed corrected(long asked, Listed answer, Listed right, long logStartOffset) {
        boolean belowLogStart = asked == MAX_TIMESTAMP && answer.offset() >= 0 && answer.offset() < logStartOffset;
        boolean missesTimeless = asked == MAX_TIMESTAMP && answer.equals(Listed.NO_MATCH) && right.timestampMs() == -1;
        boolean noTiers = asked == EARLIEST_PENDING_UPLOAD && answer.equals(Listed.NO_MATCH);
        return belowLogStart || missesTimeless || noTiers ? right : answer;
    }

    /**
     * Sets the test clock to the broker's append time, so that all compared logs store the same time. Ignores append
     * times in the past, which a broker returns for duplicate batches.
     */
    static void follow(SortedMap<Integer, Appended> answers, ManualClock clock) {
        answers.values().stream()
                .mapToLong(Appended::logAppendTimeMs)
                .filter(stamped -> stamped >= clock.millis())
                .findFirst()
                .ifPresent(clock::setMillis);
    }

    /**
     * Removes the append time from the answers, so that tests can compare them. For a duplicate batch, a broker and
     * Tidemark return different append times on purpose.
     */
    static SortedMap<Integer, Appended> comparable(SortedMap<Integer, Appended> answers) {
        SortedMap<Integer, Appended> comparable = new TreeMap<>();
        answers.forEach((partition, answer) -> comparable.put(
                partition,
                answer.error() == Errors.NONE
                        ? new Appended(
                                answer.error(), answer.baseOffset(), -1, answer.logStartOffset(), answer.recordErrors())
                        : Appended.refused(answer.error())));
        return comparable;
    }
}
