package io.tidemark.simulation.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TransactionItem;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.simulation.ReadCommittedFilter;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The expected records and transactions of a simulation. Compares them with the stored items, and with the results of
 * READ_COMMITTED fetches.
 */
final class TransactionSimulationModel {
    private static final int MAX_FETCH_BYTES = 3_000;
    private static final Set<String> COORDINATOR_PARTITIONS =
            TransactionItem.ranges(1).stream().map(ItemRangeQuery::partition).collect(Collectors.toSet());

    private final TopicEnvironment env;
    private final WrittenKeyRecorder written;
    private final CoordinatorItemCheck coordinator = new CoordinatorItemCheck();
    private final List<ExpectedPartitionRecords> partitions = new ArrayList<>();
    private final Random random;
    private final int readOneIn;

    /**
     * Creates a model of the records and transactions that the simulation should have stored.
     *
     * @param readOneIn how often the model checks a partition with a READ_COMMITTED fetch. 4 means after about 1 in 4
     *     of the changes that can affect the fetch result.
     */
    TransactionSimulationModel(TopicEnvironment env, WrittenKeyRecorder written, Random random, int readOneIn) {
        this.env = env;
        this.written = written;
        this.random = random;
        this.readOneIn = readOneIn;
        for (int i = 0; i < env.topic().partitionCount(); i++) {
            partitions.add(new ExpectedPartitionRecords(env, env.topic().partition(i), coordinator));
        }
    }

    CoordinatorItemCheck coordinator() {
        return coordinator;
    }

    ExpectedPartitionRecords partition(int partition) {
        return partitions.get(partition);
    }

    int partitionCount() {
        return partitions.size();
    }

    void observe() {
        for (ItemKey key : written.take()) {
            if (COORDINATOR_PARTITIONS.contains(key.partitionKey())) {
                env.items()
                        .get(key)
                        .flatMap(item -> coordinator.observe(
                                TransactionItem.decode(key, item), env.clock().instant()))
                        .ifPresent(this::assertEndedEverywhere);
            }
            for (int i = 0; i < partitions.size(); i++) {
                if (key.equals(PartitionHead.key(env.topic().partition(i)))
                        && partitions.get(i).observe(env.head(i))
                        && random.nextInt(readOneIn) == 0) {
                    readCommitted(i);
                }
            }
        }
    }

    private void assertEndedEverywhere(ProducerAndTransactionNumber transaction) {
        assertThat(partitions)
                .as("%s has ended everywhere", transaction)
                .noneMatch(partition -> partition.open().contains(transaction));
    }

    /**
     * Reads a partition like a READ_COMMITTED consumer, from a random offset to the last stable offset. It must get
     * exactly the records that the model expects.
     */
    void readCommitted(int partition) {
        ExpectedPartitionRecords.TransactionalLogBounds now =
                partitions.get(partition).now();
        long from = now.low() + random.nextLong(now.stable() - now.low() + 1);
        assertThat(readCommitted(partition, from, now.stable()))
                .as("committed records of %d from %d at %s", partition, from, now)
                .isEqualTo(partitions.get(partition).records(from, now.stable(), true));
    }

    private List<String> readCommitted(int partition, long from, long stable) {
        TestProcess process = env.process();
        List<String> records = new ArrayList<>();
        long next = from;
        while (next < stable) {
            FetchedBatches fetched = (FetchedBatches) process.fetch(
                    request(partition, next, 1 + random.nextInt(MAX_FETCH_BYTES), IsolationLevel.READ_COMMITTED));
            assertThat(fetched.nextOffset()).as("the reader makes progress").isGreaterThan(next);
            ReadCommittedFilter.shown(fetched, next)
                    .forEach(found -> records.add(ExpectedPartitionRecords.shown(found)));
            next = fetched.nextOffset();
        }
        assertThat(next).isEqualTo(stable);
        return records;
    }

    static FetchRequest request(int partition, long offset, int sizeBytes, IsolationLevel isolation) {
        return new FetchRequest(
                TopicEnvironment.partition(partition), offset, sizeBytes, isolation, Duration.ZERO, Optional.empty());
    }

    /** Returns the open transactions whose timeout has passed. A maintenance run that starts now must abort them. */
    Set<ProducerAndTransactionNumber> overdue(Instant now) {
        Set<ProducerAndTransactionNumber> overdue = new HashSet<>(open());
        overdue.removeIf(transaction -> !coordinator.isOverdue(transaction, now));
        return overdue;
    }

    /** Returns the transactions that are open in at least one partition. */
    Set<ProducerAndTransactionNumber> open() {
        Set<ProducerAndTransactionNumber> open = new HashSet<>();
        partitions.forEach(partition -> open.addAll(partition.open()));
        return open;
    }
}
