package io.tidemark.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.ops.audit.AuditRule;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.TransactionPartitionAdder;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.ReadCommittedFilter;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.embedded.EmbeddedStore;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * Runs random appends, transactions, deletions and maintenance on one partition, while some store calls fail. After
 * each operation, a READ_COMMITTED reader must return exactly the records that a simple model expects. Not thread-safe.
 */
final class RandomTransactionsWithFaults {
    private static final int STEPS = 120;
    private static final int PRODUCERS = 4;
    private static final int MAX_TRIES = 60;
    private static final int ONE_CALL_IN = 12;
    private static final Set<MaintenanceStepName> STRUCTURE = EnumSet.of(
            MaintenanceStepName.SEAL,
            MaintenanceStepName.RETENTION,
            MaintenanceStepName.REBUILD_INDEX,
            MaintenanceStepName.REMOVE,
            MaintenanceStepName.MERGE);

    private final Random random;
    private final TopicEnvironment env;
    private final TransactionWritingProcess reliable;
    private final List<TransactionWritingProcess> unreliable = new ArrayList<>();
    private final short[] epochs = new short[PRODUCERS];
    private final int[] sequences = new int[PRODUCERS];

    /** The records that a READ_COMMITTED reader must return. The key of the map is the offset. */
    private final Map<Long, String> committed = new TreeMap<>();

    /** The records of open transactions: one map for each producer. The key of the map is the offset. */
    private final List<Map<Long, String>> undecided = new ArrayList<>();

    private long high;
    private long lastStable;

    RandomTransactionsWithFaults(long seed) {
        random = new Random(seed);
        EmbeddedStore store = EmbeddedStore.inMemory();
        env = new TopicEnvironment(store.items(), store.objects(), 1, new Random(seed), Runnable::run);
        reliable = new TransactionWritingProcess(env);
        for (int i = 0; i < 2; i++) {
            unreliable.add(new TransactionWritingProcess(
                    env, new FaultInjector().loseAtRandom(random, ONE_CALL_IN), partitionAdder()));
        }
        for (int i = 0; i < PRODUCERS; i++) {
            undecided.add(new TreeMap<>());
        }
    }

    /** Returns a stub of the transaction coordinator, which accepts only each producer's current epoch. */
    private TransactionPartitionAdder partitionAdder() {
        return (_, transaction, _, _) -> transaction.epoch() == epochs[(int) transaction.producerId()]
                ? ResultOrError.of(TransactionWritingProcess.numbered(transaction))
                : ResultOrError.failure(KafkaError.INVALID_PRODUCER_EPOCH, "an old epoch");
    }

    void run() {
        for (int step = 0; step < STEPS; step++) {
            int producer = random.nextInt(PRODUCERS);
            switch (random.nextInt(14)) {
                case 0, 1 -> appendPlain();
                case 2, 3, 4, 5, 6, 7 -> write(producer);
                case 8, 9 -> end(producer, random.nextBoolean());
                case 10 -> zombie(producer);
                case 11 -> maintain();
                case 12 -> env.clock().advance(Duration.ofMinutes(random.nextInt(90)));
                default -> deleteSome();
            }
            check();
        }
        for (int producer = 0; producer < PRODUCERS; producer++) {
            end(producer, random.nextBoolean());
        }
        check();
        assertThat(lastStable).isEqualTo(high);
        maintain();
        check();
        audit();
    }

    private void appendPlain() {
        String name = "plain" + high;
        BatchAppendResult produced = TopicEnvironment.value(reliable.produce(0, RawBatchBuilder.plain(name, time())));
        assertThat(produced.baseOffset()).isEqualTo(high);
        committed.put(high, name + ".0");
        high++;
    }

    private void write(int producer) {
        ProducerEpoch transaction = new ProducerEpoch(producer, epochs[producer]);
        String name = transaction + "/" + sequences[producer];
        long[] times =
                random.longs(1 + random.nextInt(3), 0, 9).map(_ -> time()).toArray();
        ResultOrError<BatchAppendResult> answer = send(transaction, sequences[producer], name, times);
        assertThat(TopicEnvironment.value(answer).baseOffset()).as(name).isEqualTo(high);
        if (random.nextInt(4) == 0) {
            assertThat(TopicEnvironment.value(send(transaction, sequences[producer], name, times))
                            .baseOffset())
                    .as("%s again", name)
                    .isEqualTo(high);
        }
        for (int i = 0; i < times.length; i++) {
            undecided.get(producer).put(high + i, name + "." + i);
        }
        sequences[producer] += times.length;
        high += times.length;
    }

    private void zombie(int producer) {
        if (epochs[producer] > 0) {
            ProducerEpoch old = new ProducerEpoch(producer, (short) (epochs[producer] - 1));
            ResultOrError<BatchAppendResult> answer = send(old, random.nextInt(2), "zombie", time());
            assertThat(answer).isInstanceOf(ResultOrError.Failure.class);
            assertThat(((ResultOrError.Failure<BatchAppendResult>) answer)
                            .details()
                            .error())
                    .isIn(KafkaError.INVALID_PRODUCER_EPOCH, KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER);
        }
    }

    /** Produces a batch, and retries after each retriable error. */
    private ResultOrError<BatchAppendResult> send(ProducerEpoch transaction, int sequence, String name, long... times) {
        for (int tries = 0; ; tries++) {
            ResultOrError<BatchAppendResult> answer = anyUnreliable()
                    .produce(
                            0,
                            RawBatchBuilder.transactional(
                                    RawBatchBuilder.idAndSequence(
                                            transaction.producerId(), transaction.epoch(), sequence),
                                    name,
                                    times));
            if (!(answer instanceof ResultOrError.Failure<BatchAppendResult> refused)
                    || !refused.details().error().retriable()) {
                return answer;
            }
            assertThat(tries).as("%s", refused).isLessThan(MAX_TRIES);
        }
    }

    private void end(int producer, boolean commits) {
        ProducerEpoch transaction = new ProducerEpoch(producer, epochs[producer]);
        epochs[producer]++;
        sequences[producer] = 0;
        for (int tries = 0; !ended(transaction, commits); tries++) {
            assertThat(tries).isLessThan(MAX_TRIES);
            checkReader();
        }
        Map<Long, String> records = undecided.get(producer);
        if (commits) {
            committed.putAll(records);
        }
        high += records.isEmpty() ? 0 : 1;
        records.clear();
    }

    private boolean ended(ProducerEpoch transaction, boolean commits) {
        try {
            if (commits) {
                anyUnreliable().commit(0, transaction);
            } else {
                anyUnreliable().abort(0, transaction);
            }
            return true;
        } catch (StoreUnavailableException again) {
            return false;
        }
    }

    private TransactionWritingProcess anyUnreliable() {
        return unreliable.get(random.nextInt(unreliable.size()));
    }

    private void maintain() {
        env.clock().advance(Duration.ofMinutes(20));
        if (random.nextInt(3) == 0) {
            env.clock().advance(Duration.ofHours(25));
        }
        new MaintenanceRunner(env.objects(), env.items(), env.environment(), MaintenanceSettings.USUAL)
                .run(new MaintenanceRequest(Duration.ofMinutes(10), STRUCTURE, Set.of(TopicEnvironment.TOPIC)));
    }

    private void deleteSome() {
        long low = env.head(0).offsets().low();
        long before = low + random.nextLong(Math.max(1, (high - low) / 2 + 1));
        TopicEnvironment.value(reliable.tidemark()
                .deleteRecords(new DeleteRecordsRequest(
                        TopicEnvironment.TOPIC,
                        List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(before)))))
                .get(0));
    }

    /** Returns a random timestamp within the retention time (7 days), so that retention keeps the record. */
    private long time() {
        return env.clock().millis() - random.nextInt(10) * Duration.ofHours(18).toMillis();
    }

    private void check() {
        assertThat(env.head(0).offsets().high()).isEqualTo(high);
        long stable = undecided.stream()
                .flatMap(records -> records.keySet().stream())
                .min(Long::compare)
                .map(first -> Math.max(first, env.head(0).offsets().low()))
                .orElse(high);
        checkReader();
        assertThat(lastStable).isEqualTo(stable);
    }

    /** Checks that a READ_COMMITTED consumer gets exactly the committed records, from a random offset on. */
    private void checkReader() {
        long low = env.head(0).offsets().low();
        long next = low + random.nextLong(high - low + 1);
        Map<Long, String> expected = new TreeMap<>(committed);
        expected.keySet().removeIf(offset -> offset < low);
        long from = next;
        expected.keySet().removeIf(offset -> offset < from);
        Map<Long, String> shown = new TreeMap<>();
        while (true) {
            FetchResult answer = reliable.tryFetchCommitted(0, next, random.nextInt(2_000));
            FetchedBatches fetched = (FetchedBatches) answer;
            assertThat(fetched.lastStableOffset()).isGreaterThanOrEqualTo(lastStable);
            lastStable = fetched.lastStableOffset();
            for (StoredRecord found : ReadCommittedFilter.shown(fetched, next)) {
                shown.put(
                        found.offset(), new String(found.value().orElseThrow().toByteArray(), StandardCharsets.UTF_8));
            }
            if (fetched.nextOffset() == next) {
                break;
            }
            next = fetched.nextOffset();
        }
        long end = lastStable;
        expected.keySet().removeIf(offset -> offset >= end);
        assertThat(shown).isEqualTo(expected);
        assertThat(reliable.listCommitted(0, -1).offset()).contains(end);
    }

    private void audit() {
        assertThat(new DataIntegrityAudit(env.objects(), env.items(), env.clock(), Runnable::run)
                        .run(TestAudits.EVERYTHING)
                        .findings())
                .filteredOn(finding -> finding.rule() != AuditRule.ORPHANS_ARE_DELETED)
                .isEmpty();
    }
}
