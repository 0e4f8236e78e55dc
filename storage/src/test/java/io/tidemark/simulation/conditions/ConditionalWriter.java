package io.tidemark.simulation.conditions;

import static io.tidemark.simulation.TopicEnvironment.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.ConditionalWriteOutcome;
import io.tidemark.produce.ConditionalWriteOutcome.Reason;
import io.tidemark.produce.ConditionalWriteOutcome.Results;
import io.tidemark.produce.ConditionalWriteOutcome.Unmet;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.produce.ProduceRecordsRequest.RecordWithPartition;
import io.tidemark.produce.RecordAppendResult;
import io.tidemark.produce.WriteCondition;
import io.tidemark.produce.WriteCondition.Scope;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.conditions.LogHistory.Entry;
import io.tidemark.simulation.run.SimulatedProcess;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Writes on condition, and notes each answer. {@link #check} compares them with the log when no request is in flight. */
final class ConditionalWriter implements Runnable {
    private static final int WRITES = 14;
    private static final int MAX_TRIES = 6;

    private final String name;
    private final List<SimulatedProcess> processes;
    private final TopicEnvironment env;
    private final LogHistory history;
    private final Supplier<NewRecord> records;
    private final Random random;
    private final List<Write> writes = new ArrayList<>();
    private final Set<String> answers = new HashSet<>();

    /** A request, and what the answers to its tries have said. */
    private static final class Write {
        final List<NewRecord> records;
        final Scope scope;
        final long offset;
        final Set<List<Long>> storedAt = new HashSet<>();
        long checkedUpTo;
        boolean mayBeStored;
        boolean hasConflict;

        Write(List<NewRecord> records, Scope scope, long offset) {
            this.records = records;
            this.scope = scope;
            this.offset = offset;
            this.checkedUpTo = offset;
        }

        boolean counts(Entry entry) {
            return entry.offset() >= offset
                    && (scope == Scope.PARTITION
                            || records.stream()
                                    .anyMatch(own ->
                                            own.key().orElseThrow().utf8().equals(entry.key())));
        }

        boolean owns(Entry entry) {
            return records.stream()
                    .anyMatch(own -> own.value().orElseThrow().utf8().strip().equals(entry.value()));
        }
    }

    ConditionalWriter(
            String name,
            List<SimulatedProcess> processes,
            TopicEnvironment env,
            LogHistory history,
            Supplier<NewRecord> records,
            Random random) {
        this.name = name;
        this.processes = processes;
        this.env = env;
        this.history = history;
        this.records = records;
        this.random = random;
    }

    @Override
    public void run() {
        for (int i = 0; i < WRITES; i++) {
            long behind = List.of(0, 0, 0, 2, 8, 100).get(random.nextInt(6));
            Write write = new Write(
                    Stream.generate(records).limit(1 + random.nextInt(2)).toList(),
                    random.nextInt(3) == 0 ? Scope.PARTITION : Scope.KEY,
                    Math.max(0, history.end() - random.nextLong(behind + 1)));
            writes.add(write);
            Optional<String> key = random.nextBoolean() ? Optional.of(name + "/" + i) : Optional.empty();
            boolean goesOn = true;
            for (int tries = 0; tries < MAX_TRIES && goesOn; tries++) {
                boolean isSettled = send(write, key);
                // A client also repeats a request whose answer it has not received.
                goesOn = key.isPresent() ? !isSettled || random.nextInt(3) == 0 : !isSettled && !write.mayBeStored;
            }
        }
    }

    /** Returns false if the answer asks for another try, or is missing. */
    private boolean send(Write write, Optional<String> key) {
        ProduceRecordsRequest request = new ProduceRecordsRequest(
                        TOPIC,
                        write.records.stream()
                                .map(record -> new RecordWithPartition(Optional.empty(), record))
                                .toList(),
                        Optional.empty(),
                        Optional.empty())
                .withIdempotencyKey(key);
        WriteCondition condition =
                new WriteCondition(write.scope, Map.of(0, write.checkedUpTo), Optional.empty(), Optional.empty());
        SimulatedProcess process = processes.get(random.nextInt(processes.size()));
        boolean wasStored = history.committed().stream().anyMatch(write::owns);
        Optional<ConditionalWriteOutcome> outcome =
                process.ask(log -> log.conditionalWrites().produce(request, condition, _ -> {}));
        if (outcome.isEmpty()) {
            answers.add("none");
            write.mayBeStored = true;
            return false;
        }
        if (outcome.get() instanceof Unmet unmet) {
            assertThat(wasStored).as("%s for a stored request", unmet).isFalse();
            return refused(write, unmet);
        }
        List<ResultOrError<RecordAppendResult>> results = ((Results) outcome.get()).records();
        if (results.get(0) instanceof ResultOrError.Failure<RecordAppendResult> failed) {
            boolean isUnknown = failed.details().equals(BatchAppendResult.OUTCOME_UNKNOWN);
            boolean isBusy = !isUnknown && failed.details().error() == KafkaError.REQUEST_TIMED_OUT;
            assertThat(isBusy || process.wasFaulty()).as("%s", failed).isTrue();
            answers.add(isUnknown ? "unknown" : "failed");
            write.mayBeStored |= isUnknown;
            return false;
        }
        answers.add(TopicEnvironment.value(results.get(0)).repeated() ? "repeated" : "stored");
        write.mayBeStored = true;
        write.storedAt.add(results.stream()
                .map(result -> TopicEnvironment.value(result).offset())
                .toList());
        return true;
    }

    private boolean refused(Write write, Unmet unmet) {
        answers.add(unmet.reason().name());
        switch (unmet.reason()) {
            case CHANGED -> {
                assertThat(history.committed())
                        .as("%s names a record that counts", unmet)
                        .anyMatch(entry -> entry.offset() == unmet.offset() && write.counts(entry));
                write.hasConflict = true;
            }
            case OPEN_TRANSACTION -> assertThat(unmet.offset()).isBetween(write.checkedUpTo, history.end() - 1);
            case UNFINISHED -> {
                assertThat(unmet.offset()).isBetween(write.checkedUpTo + 1, history.end());
                write.checkedUpTo = unmet.offset();
            }
            case DELETED ->
                assertThat(unmet.offset())
                        .isBetween(write.checkedUpTo + 1, env.head(0).offsets().low());
            case ABOVE_END, DROPPED -> throw new AssertionError(unmet + " for the valid offset " + write.checkedUpTo);
        }
        return unmet.reason() == Reason.CHANGED || unmet.reason() == Reason.DELETED;
    }

    /** Checks that all answers were true, and returns their kinds. */
    Set<String> check() {
        List<Entry> log = history.committed();
        for (Write write : writes) {
            List<Long> own = log.stream().filter(write::owns).map(Entry::offset).toList();
            String what = name + ", write " + writes.indexOf(write) + " from offset " + write.offset;
            assertThat(write.storedAt).as(what).allMatch(own::equals);
            if (own.isEmpty()) {
                continue;
            }
            assertThat(write.mayBeStored && !write.hasConflict)
                    .as("%s is stored at %s, against its answers", what, own)
                    .isTrue();
            assertThat(own).as(what).hasSameSizeAs(write.records).endsWith(own.get(0) + own.size() - 1);
            assertThat(log)
                    .as("%s is stored at %s", what, own)
                    .noneMatch(entry -> entry.offset() < own.get(0) && write.counts(entry));
        }
        return answers;
    }
}
