package io.tidemark.transaction;

import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsageCounter;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Checks how many write units a transaction with one small batch needs. */
final class TransactionCostTest {
    private static final int TRANSACTIONS = 160;

    private final StoreUsageCounter meter = new StoreUsageCounter();
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final TopicEnvironment env = new TopicEnvironment(
            new MeteredItemStore(store.items(), meter),
            new MeteredObjectStore(store.objects(), meter),
            1,
            new Random(17),
            Runnable::run);
    private final TestTransactionalProducer producer = TestTransactionalProducer.started(env.process());

    /**
     * Three write units are for the data: storing the batch, appending it, and writing the commit marker. Three are for
     * the transaction's states: open, decided and complete. Sealing adds a fraction of a unit on average.
     */
    @Test
    void committedTransactionCostsAboutSixWriteUnits() {
        assertThat(writeUnitsPerTransaction(true)).isBetween(6.0, 6.3);
    }

    /**
     * An abort needs two more write units: one for the item that tells readers about the abort, and one for a second
     * update of the partition head.
     */
    @Test
    void abortedTransactionCostsAboutEightWriteUnits() {
        assertThat(writeUnitsPerTransaction(false)).isBetween(8.0, 8.3);
    }

    private double writeUnitsPerTransaction(boolean commits) {
        run(commits);
        long before = meter.reading().itemWrites().writeUnits();
        for (int i = 0; i < TRANSACTIONS; i++) {
            run(commits);
        }
        return (double) (meter.reading().itemWrites().writeUnits() - before) / TRANSACTIONS;
    }

    private void run(boolean commits) {
        value(producer.send(0, "v"));
        value(producer.end(commits));
    }
}
