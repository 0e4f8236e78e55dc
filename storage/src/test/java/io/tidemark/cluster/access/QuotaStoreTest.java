package io.tidemark.cluster.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cluster.access.QuotaStore.Alteration;
import io.tidemark.layout.QuotaItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import io.tidemark.store.StoreUnavailableException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Test;

final class QuotaStoreTest {
    private static final String RATE = "producer_byte_rate";
    private static final ItemKey KEY = new ItemKey("U", "quotas");

    private final TestEnvironment env = new TestEnvironment(1);
    private final QuotaStore store = new QuotaStore(env.items(), env.environment());

    private static Alteration set(String user, long rate) {
        return new Alteration(Map.of("user", user), Map.of(RATE, Optional.of(rate)));
    }

    private static Item golden(ItemValue rate) {
        ItemValue entry = new ItemValue.Dictionary(
                Map.of("user", ItemValue.of("ann"), "client-id", ItemValue.of(""), RATE, rate));
        return new Item(Map.of(
                "v", ItemValue.of(2), "revision", ItemValue.of(1), "quotas", new ItemValue.Sequence(List.of(entry))));
    }

    @Test
    void quotaEqualsTheGoldenItemWhichIsNeitherAUserNorAnAcl() {
        Map<String, String> entity = Map.of("user", "ann", "client-id", "");
        AccessStore.Contents before = new AccessStore(env.items()).load();

        store.alter(List.of(new Alteration(entity, Map.of(RATE, Optional.of(5L)))));

        assertThat(env.items().get(KEY)).contains(golden(ItemValue.of(5)));
        assertThat(store.load()).isEqualTo(Map.of(entity, Map.of(RATE, 5L)));
        assertThat(new AccessStore(env.items()).load()).isEqualTo(before);
        assertThat(env.audit().findings()).isEmpty();
    }

    @Test
    void entityGoesWithItsLastRateAndNoChangeWritesNothing() {
        Alteration removal = new Alteration(Map.of("user", "ann"), Map.of(RATE, Optional.empty()));
        store.alter(List.of(removal));
        assertThat(env.items().get(KEY)).isEmpty();

        store.alter(List.of(set("ann", 1), set("bob", 2)));

        assertThat(store.alter(List.of(removal))).containsOnlyKeys(List.of(Map.of("user", "bob")));
    }

    @Test
    void changeOfAnotherServerBetweenReadAndWriteIsKept() {
        for (int round = 1; round <= 2; round++) {
            Alteration theirs = set("theirs" + round, 1);
            FaultInjector race =
                    new FaultInjector().beforeFirst(StoreCall::isWrite, () -> store.alter(List.of(theirs)));

            new QuotaStore(env.items(race), env.environment()).alter(List.of(set("ours" + round, 1)));

            assertThat(store.load()).hasSize(2 * round);
        }
    }

    @Test
    void changeWhoseReplyIsLostCanBeRepeated() {
        QuotaStore failing =
                new QuotaStore(env.items(new FaultInjector().failAt(2, FaultInjector.Stop.AFTER)), env.environment());
        List<Alteration> both = List.of(set("ann", 1), set("bob", 2));

        assertThatThrownBy(() -> failing.alter(both)).isInstanceOf(StoreUnavailableException.class);

        assertThat(failing.alter(both)).hasSize(2).isEqualTo(store.load());
    }

    @Test
    void fiveThousandQuotasFitAndAChangeAboveTheLimitStoresNothing() {
        store.alter(IntStream.range(0, 5_000)
                .mapToObj(i -> set("user-" + i, 1_000_000))
                .toList());

        assertThatThrownBy(() -> store.alter(List.of(set("ann", 1), set("x".repeat(QuotaStore.MAX_BYTES / 2), 1))))
                .isInstanceOf(PolicyViolationException.class);

        assertThat(store.load()).hasSize(5_000);
    }

    @Test
    void damagedItemIsRefusedAndFoundByTheAudit() {
        env.items().put(QuotaItem.key(), golden(ItemValue.of(0)), List.of());

        assertThatThrownBy(store::load).isInstanceOf(UnreadableItemException.class);
        assertThat(env.audit().findings()).singleElement().asString().contains("quotas");
    }
}
