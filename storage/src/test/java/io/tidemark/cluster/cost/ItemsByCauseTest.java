package io.tidemark.cluster.cost;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.registry.RegistryStore;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.transaction.TestTransactionalProducer;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The causes follow from the keys, so this test lets the log itself make the calls. */
final class ItemsByCauseTest {
    @AutoClose
    private final EmbeddedStore store = EmbeddedStore.inMemory();

    private final StoreUsageCounter whole = new StoreUsageCounter();
    private final Map<CostCause, StoreUsageCounter> parts = new EnumMap<>(CostCause.class);
    private final MeteredItemStore metered = new MeteredItemStore(store.items(), whole);
    private final ItemStore items = new ItemsByCause(cause -> metered.countingIn(part(cause)));
    private final TopicEnvironment env = new TopicEnvironment(
            items, new MeteredObjectStore(store.objects(), whole), 1, new Random(17), Runnable::run);

    @Test
    void writesOfTransactionsGoToTheirCauses() {
        TestTransactionalProducer producer = TestTransactionalProducer.started(env.process());
        long statesBefore = writes(CostCause.TRANSACTIONS);

        for (int i = 0; i < 10; i++) {
            value(producer.send(0, "v"));
            value(producer.end(true));
        }

        assertThat(writes(CostCause.SMALL_UPLOADS)).isEqualTo(10);
        assertThat(writes(CostCause.APPENDS)).isEqualTo(10);
        assertThat(writes(CostCause.MARKERS)).isEqualTo(10);
        assertThat(writes(CostCause.TRANSACTIONS) - statesBefore).isEqualTo(30);
        assertThat(writes(CostCause.SEALS))
                .as("a page, an index entry and the head")
                .isEqualTo(3);
        assertThat(parts.keySet().stream().mapToLong(this::writes).sum())
                .isEqualTo(whole.reading().itemWrites().requests());
    }

    @Test
    void pollsAndTheListOfServersHaveCausesOfTheirOwn() {
        StoreUsage clusterBefore = part(CostCause.CLUSTER).reading();

        items.getAllEventuallyConsistent(Set.of(new ItemKey("P#topic#0", "H")));
        env.process().servers().join("host", 9092, "process", Optional.empty());

        StoreUsage cluster = part(CostCause.CLUSTER).reading().minus(clusterBefore);
        assertThat(part(CostCause.POLLS).reading().itemReads().chargedUnits()).isEqualTo(0.5);
        assertThat(cluster.itemReads().queries()).isEqualTo(1);
        assertThat(cluster.itemWrites().puts()).isEqualTo(1);
    }

    @Test
    void itemsOfTheRegistryHaveACauseOfTheirOwn() {
        RegistryStore registry = env.process().registryStore();

        registry.addGuid(new UUID(1, 2), 1);
        registry.subject("s");
        registry.schemaWithHighestId();

        assertThat(writes(CostCause.SCHEMAS)).isEqualTo(1);
        assertThat(part(CostCause.SCHEMAS).reading().itemReads())
                .extracting("gets", "queries")
                .containsExactly(1L, 1L);
    }

    private long writes(CostCause cause) {
        return part(cause).reading().itemWrites().requests();
    }

    private StoreUsageCounter part(CostCause cause) {
        return parts.computeIfAbsent(cause, _ -> whole.newPart());
    }
}
