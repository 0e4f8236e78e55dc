package io.tidemark.log;

import static io.tidemark.simulation.TestEnvironment.value;
import static io.tidemark.simulation.TimedLog.timeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.log.ListOffsetsRequest.OffsetQuery;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TimedLog;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests lookups in several partitions whose batch locations cannot be used. */
final class LookupRoundTest {
    private static final int PARTITIONS = 3;
    private static final long OFFSET = 7;

    private final TimedLog log = new TimedLog(PARTITIONS).append(3, 3, 1).merge();

    @Test
    void throttledReadOfTheHeadsIsNotRepeatedForEachPartition() {
        FaultInjector faults =
                new FaultInjector().withCause(Kind.THROTTLED).fail(call -> call.kind() == CallType.GET_ALL);

        assertThat(lookUp(log.process(faults))).containsOnly(KafkaError.KAFKA_STORAGE_ERROR);
        assertThat(faults.calls())
                .filteredOn(call -> call.key().startsWith("P#"))
                .isNotEmpty()
                .allMatch(call -> call.kind() == CallType.GET_ALL);
    }

    @Test
    void throttledReadOfTheLocationsStartsNoSearch() {
        FaultInjector faults =
                new FaultInjector().withCause(Kind.THROTTLED).fail(call -> call.kind() == CallType.GET_OBJECT);

        assertThat(lookUp(log.process(faults))).containsOnly(KafkaError.KAFKA_STORAGE_ERROR);
        assertThat(faults.count(CallType.QUERY)).isEqualTo(PARTITIONS);
    }

    @Test
    void roleWithoutBatchReadsStillGetsItsAnswers() {
        FaultInjector faults = new FaultInjector().withCause(Kind.DENIED).fail(call -> call.kind() == CallType.GET_ALL);

        assertThat(lookUp(log.process(faults))).containsExactly(OFFSET, OFFSET, OFFSET);
    }

    @Test
    void lostObjectFailsOnlyItsPartition() {
        log.objects().delete(List.of(objectKey()));

        assertThat(lookUp(log.process())).containsExactly(KafkaError.KAFKA_STORAGE_ERROR, OFFSET, OFFSET);
    }

    @Test
    void entryWithoutLocationsIsReadOnce() {
        log.entries().stream().map(TimeIndexEntry::withoutLocations).forEach(log::put);
        FaultInjector calls = new FaultInjector();

        assertThat(lookUp(log.process(calls))).containsExactly(OFFSET, OFFSET, OFFSET);
        assertThat(calls.calls())
                .filteredOn(call -> call.key().contains(" I1#"))
                .hasSize(PARTITIONS);
    }

    @Test
    void matchBelowTheLogStartIsPassedOver() {
        log.deleteBefore(log.partition(0), OFFSET + 1);
        log.deleteBefore(log.partition(1), OFFSET + 2);

        assertThat(lookUp(log.process())).containsExactly(OFFSET + 1, -1L, OFFSET);
    }

    @Test
    @Exhaustive
    void flippedBitInASpanNeverGivesAWrongOffset() {
        String key = objectKey();
        byte[] intact = log.objects().get(key, 0, 1 << 20).orElseThrow().toByteArray();
        for (int position = 0; position < intact.length; position++) {
            byte[] damaged = intact.clone();
            damaged[position] ^= 1;
            log.objects().delete(List.of(key));
            log.objects().putIfAbsent(key, Bytes.wrap(damaged));

            List<Object> answers = lookUp(log.process());

            // The leader epoch has no checksum, and decides nothing.
            assertThat(answers.get(0)).as("byte %d", position).isIn(OFFSET, KafkaError.CORRUPT_MESSAGE);
            assertThat(answers.subList(1, PARTITIONS)).containsOnly(OFFSET);
        }
    }

    private String objectKey() {
        return TimedLog.spansOf(log.entries().get(0)).objectKey(log.topic().partition(0));
    }

    /** Returns for each partition its offset, -1 if nothing matches, or its error. */
    private List<Object> lookUp(TestProcess reader) {
        List<OffsetQuery> entries = IntStream.range(0, PARTITIONS)
                .mapToObj(number -> new OffsetQuery(log.partition(number), timeOf(OFFSET), Optional.empty()))
                .toList();
        return reader.listOffsets(new ListOffsetsRequest(IsolationLevel.READ_UNCOMMITTED, false, entries)).stream()
                .<Object>map(answer -> answer instanceof ResultOrError.Failure<OffsetLookupResult> failure
                        ? failure.details().error()
                        : value(answer).offset().orElse(-1L))
                .toList();
    }
}
