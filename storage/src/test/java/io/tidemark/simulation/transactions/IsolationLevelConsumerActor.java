package io.tidemark.simulation.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.ResultOrError;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.ReadCommittedFilter;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.run.ConsumerPosition;
import io.tidemark.simulation.run.SimulatedProcess;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Simulated consumer of one partition, with READ_COMMITTED or READ_UNCOMMITTED. It must get exactly the records that
 * this isolation level allows. Sometimes it goes back to an earlier offset. Used by one thread.
 */
final class IsolationLevelConsumerActor implements Runnable {
    private static final int FETCHES = 45;
    private static final int MAX_SIZE_BYTES = 1_500;
    private static final long LATEST = -1;

    private final SimulatedProcess process;
    private final ExpectedPartitionRecords partition;
    private final int number;
    private final IsolationLevel isolation;
    private final Random random;
    private final ConsumerPosition reading;

    IsolationLevelConsumerActor(
            SimulatedProcess process,
            TransactionSimulationModel model,
            int partition,
            IsolationLevel isolation,
            Random random) {
        this.process = process;
        this.partition = model.partition(partition);
        this.number = partition;
        this.isolation = isolation;
        this.random = random;
        this.reading = new ConsumerPosition(process);
    }

    @Override
    public void run() {
        for (int i = 0; i < FETCHES; i++) {
            if (random.nextInt(8) == 0) {
                askLatest();
            }
            if (random.nextInt(5) == 0) {
                long next = reading.next();
                long low = Math.min(next, partition.now().low());
                reading.moveTo(random.nextBoolean() ? low : low + random.nextLong(next - low + 1));
            }
            fetch();
        }
    }

    private void fetch() {
        int mark = partition.mark();
        int sizeBytes = 1 + random.nextInt(MAX_SIZE_BYTES);
        long wanted = sizeBytes % 2 == 0 ? Long.MAX_VALUE : 1 + sizeBytes % 7;
        reading.fetch((log, next) -> log.fetch(TransactionSimulationModel.request(number, next, sizeBytes, isolation)
                        .wanting(wanted)))
                .ifPresent(fetched -> read(fetched, mark));
    }

    private void read(FetchedBatches fetched, int mark) {
        assertThat(partition.during(mark))
                .contains(new ExpectedPartitionRecords.TransactionalLogBounds(
                        fetched.logStartOffset(), fetched.highWatermark(), fetched.lastStableOffset()));
        long end = committed() ? fetched.lastStableOffset() : fetched.highWatermark();
        long next = reading.next();
        long reached = next;
        for (StoredBatch batch : fetched.batches()) {
            assertThat(batch.baseOffset()).as("no offset is skipped").isLessThanOrEqualTo(reached);
            assertThat(batch.lastOffset()).as("no batch is repeated").isBetween(reached, end - 1);
            reached = batch.lastOffset() + 1;
        }
        assertThat(fetched.nextOffset()).isEqualTo(reached);
        assertThat(reached).as("the reader makes progress").isGreaterThan(next < end ? next : next - 1);
        assertThat(records(fetched, next))
                .as("records of %d from %d to %d", number, next, reached)
                .isEqualTo(partition.records(next, reached, committed()));
        reading.moveTo(reached);
    }

    private List<String> records(FetchedBatches fetched, long next) {
        List<StoredRecord> records = committed()
                ? ReadCommittedFilter.shown(fetched, next)
                : fetched.batches().stream()
                        .filter(batch -> !batch.isControl())
                        .flatMap(batch -> batch.records().stream())
                        .filter(found -> found.offset() >= next)
                        .toList();
        return records.stream().map(ExpectedPartitionRecords::shown).toList();
    }

    private void askLatest() {
        int mark = partition.mark();
        Optional<ResultOrError<OffsetLookupResult>> answer = process.ask(log -> log.listOffsets(new ListOffsetsRequest(
                        isolation,
                        false,
                        List.of(new ListOffsetsRequest.OffsetQuery(
                                TopicEnvironment.partition(number), LATEST, Optional.empty()))))
                .get(0));
        if (answer.isPresent() && answer.get() instanceof ResultOrError.Success<OffsetLookupResult> success) {
            assertThat(partition.during(mark).stream().map(state -> committed() ? state.stable() : state.high()))
                    .contains(success.value().offset().orElseThrow());
            return;
        }
        assertThat(process.wasFaulty()).as("%s", answer).isTrue();
    }

    private boolean committed() {
        return isolation == IsolationLevel.READ_COMMITTED;
    }
}
