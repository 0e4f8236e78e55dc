package io.tidemark.ops.migration;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.layout.OrphanSweepCursor;
import io.tidemark.layout.StoreLayout;
import io.tidemark.layout.SweepItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LayoutRaisingItemStoreTest {
    private static final ItemKey KEY = new ItemKey("G", "any");
    private static final Item ITEM = new Item(Map.of("v", ItemValue.of(2)));

    private final TestEnvironment env = new TestEnvironment(1);
    private final FaultInjector calls = new FaultInjector();
    private final ItemStore items = LayoutRaisingItemStore.of(env.items(calls));

    @ParameterizedTest
    @CsvSource({"2, put", "3, update", "4, delete"})
    void eachKindOfWriteComesAfterTheCursorOfTheSweepAndTheLayout(int layout, String write) {
        oldStore(layout);

        switch (write) {
            case "put" -> items.put(KEY, ITEM, List.of());
            case "update" ->
                items.update(
                        KEY,
                        ItemUpdate.builder()
                                .set(AttributePath.of("n"), ItemValue.of(1))
                                .build());
            default -> items.delete(KEY, List.of());
        }

        assertThat(writtenKeys()).containsExactly("N sweep", "N layout", "G any");
        assertThat(StoreLayout.read(env.items())).isEqualTo(5);
        assertThat(env.items().get(OrphanSweepCursor.key()).orElseThrow().attribute("v"))
                .contains(ItemValue.of(5));
    }

    /** The first round of a sweep queues the idle partitions that have segments to join. */
    @Test
    void finishedSweepOfAnOldStoreBeginsAgain() {
        oldStore(4);
        env.runDue(calls);
        OrphanSweepCursor done = SweepItem.read(env.items()).orElseThrow().cursor();
        assertThat(done.done()).isTrue();
        env.items().put(OrphanSweepCursor.key(), done.encode(), List.of());

        items.put(KEY, ITEM, List.of());

        assertThat(SweepItem.read(env.items()))
                .contains(new SweepItem(OrphanSweepCursor.begin(done.begunAt()), Optional.empty()));
    }

    @Test
    void newStoreGetsOnlyTheLayout() {
        items.put(KEY, ITEM, List.of());

        assertThat(writtenKeys()).containsExactly("N layout", "G any");
        assertThat(StoreLayout.read(env.items())).isEqualTo(5);
    }

    @Test
    void raisedStoreCostsAProcessOneRead() {
        env.create("orders", 1, Map.of());

        items.put(KEY, ITEM, List.of());
        items.put(KEY, ITEM, List.of());

        assertThat(calls.calls()).extracting(StoreCall::key).containsExactly("N layout", "G any", "G any");
    }

    @ParameterizedTest
    @ValueSource(strings = {"R", "RS", "RG", "L"})
    void itemsOfTheFunctionsWithNarrowRolesNeedNoOtherWrite(String partitionKey) {
        oldStore(4);

        items.put(new ItemKey(partitionKey, "any"), ITEM, List.of());

        assertThat(calls.count()).isEqualTo(1);
    }

    @Test
    void newerLayoutRefusesEachWriteAndIsNeverLowered() {
        env.nameLayout(6);

        assertThatThrownBy(() -> items.put(KEY, ITEM, List.of()))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("the store has layout version 6");
        assertThatThrownBy(() -> StoreLayout.raise(env.items(calls))).hasMessageContaining("layout version 6");
        assertThat(writtenKeys()).isEmpty();
    }

    @Test
    void lostReplyOfTheRaiseSaysThatTheCallersWriteHadNoEffect() {
        oldStore(2);
        calls.lose(StoreCall::isWrite, 1, Loss.LOST_REPLY);

        assertThatThrownBy(() -> items.put(KEY, ITEM, List.of()))
                .isInstanceOfSatisfying(
                        StoreUnavailableException.class,
                        e -> assertThat(e.effect()).isEqualTo(StoreUnavailableException.Effect.NONE));
        assertThat(env.items().get(KEY)).isEmpty();

        items.put(KEY, ITEM, List.of());
        assertThat(StoreLayout.read(env.items())).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void lateWriteOfARaiseUndoesNeitherASweepNorALaterLayout(int write) {
        oldStore(3);
        env.items()
                .put(OrphanSweepCursor.key(), OrphanSweepCursor.begin(env.now()).encode(), List.of());
        List<Supplier<?>> late = new ArrayList<>();
        calls.lose(StoreCall::isWrite, write, Loss.LATE).delayWith(late::add);
        assertThatThrownBy(() -> items.put(KEY, ITEM, List.of())).isInstanceOf(StoreUnavailableException.class);
        items.put(KEY, ITEM, List.of());
        env.runDue(calls);
        Optional<SweepItem> swept = SweepItem.read(env.items());
        assertThat(swept.orElseThrow().cursor().done()).isTrue();
        env.nameLayout(6);

        assertThat(late)
                .singleElement()
                .satisfies(call -> assertThat(call.get()).isNotNull());

        assertThat(SweepItem.read(env.items())).isEqualTo(swept);
        assertThat(env.items().get(StoreLayout.key())).contains(StoreLayout.encode(6));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void topicOfAnOldStoreTakesEachNewerConfig(int layout) {
        oldStore(layout);

        TopicConfig config = value(env.process()
                        .topics()
                        .alterConfigs(
                                new TopicName("orders"),
                                List.of(
                                        TopicConfigChange.set(TopicConfig.KEY_INDEX, "true"),
                                        TopicConfigChange.set(TopicConfig.TABLE_ENABLE, "true"),
                                        TopicConfigChange.set("cleanup.policy", "compact"))))
                .config();

        assertThat(List.of(config.hasKeyIndex(), config.isTableEnabled(), config.isCompacted()))
                .containsOnly(true);
        assertThat(StoreLayout.read(env.items())).isEqualTo(5);
    }

    /** A store of layout 2 has no item for its layout. */
    private void oldStore(int layout) {
        env.create("orders", 1, Map.of());
        env.nameLayout(layout);
        if (layout == 2) {
            env.items().delete(StoreLayout.key(), List.of());
        }
    }

    private List<String> writtenKeys() {
        return calls.calls().stream()
                .filter(StoreCall::isWrite)
                .map(StoreCall::key)
                .distinct()
                .toList();
    }
}
