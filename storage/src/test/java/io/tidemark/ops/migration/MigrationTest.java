package io.tidemark.ops.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.layout.StoreLayout;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.ops.migration.Migration.Mode;
import io.tidemark.ops.migration.release.JavaApi;
import io.tidemark.ops.migration.release.SampleWriter;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.StoreCall;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.embedded.AllItems;
import io.tidemark.store.embedded.EmbeddedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Migrates the items of layout 1 in memory, with faults. {@link ReleasedDirectoriesTest} checks what they mean. */
class MigrationTest {
    private static final ItemKey OPEN_TRANSACTION = new ItemKey("X", "open");

    private final ManualClock clock = new ManualClock(0);
    private final RuntimeEnvironment environment =
            new RuntimeEnvironment(clock, new Random(1), clock::advance, Runnable::run);

    private Map<ItemKey, Item> old = Map.of();

    @BeforeEach
    void readSample(@TempDir Path directory) throws IOException {
        old = AllItems.in(ReleasedSample.stopped(1, directory).data());
    }

    @ParameterizedTest
    @EnumSource
    @Exhaustive
    void migrationThatStopsAtAnyCallCanBeRunAgain(FaultInjector.Stop stop) {
        FaultInjector counter = new FaultInjector();
        Map<ItemKey, Item> expected = migrated(counter);
        for (int call = 1; call <= counter.count(); call++) {
            ItemStore items = layout1();
            FaultInjector faults = new FaultInjector().stopAt(call, stop);

            assertThatThrownBy(() -> run(items, faults, Mode.UNPACED)).isInstanceOf(StoreUnavailableException.class);

            assertThat(new Migration(items, environment).layout() == 1)
                    .as("needs the migration after call %s", call)
                    .isEqualTo(content(items).values().stream().anyMatch(Layout1Items::hasLayout1));
            run(items, new FaultInjector(), Mode.UNPACED);
            assertThat(content(items)).as("call %s", call).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Exhaustive
    void migrationSurvivesALostOrLateCall(FaultInjector.Loss loss) {
        FaultInjector counter = new FaultInjector();
        Map<ItemKey, Item> expected = migrated(counter);
        for (int call = 1; call <= counter.count(); call++) {
            assertThat(migrated(new FaultInjector().lose(call, loss)))
                    .as("call %s", call)
                    .isEqualTo(expected);
        }
    }

    @Test
    void newProcessBesideTheMigrationGetsAnswersOrIsSentToTheMigration(@TempDir Path directory) throws IOException {
        ItemStore items = layout1();
        EmbeddedStore sample =
                EmbeddedStore.openReadOnly(ReleasedSample.stopped(1, directory).data());
        FaultInjector beside = new FaultInjector().beforeEach((_, _) -> {
            JavaApi api = new JavaApi(new TestProcess(sample.objects(), items, environment));
            Throwable failure = catchThrowable(() ->
                    assertThat(api.lookUp(SampleWriter.ORDERS, 0, -2, false)).contains(0L));
            if (failure != null) {
                assertThat(failure).hasMessageContaining("run `tidemark migrate`");
            }
        });

        try (sample) {
            run(items, beside, Mode.UNPACED);
        }
    }

    @Test
    void eachItemIsWrittenOnceAndASecondRunWritesNothing() {
        ItemStore items = layout1();
        FaultInjector first = new FaultInjector();
        FaultInjector second = new FaultInjector();

        assertThat(run(items, first, Mode.UNPACED)).isEqualTo(new Migration.Result(1, old.size(), List.of()));
        assertThat(run(items, second, Mode.UNPACED)).isEqualTo(new Migration.Result(5, 0, List.of()));

        assertThat(first.count(StoreCall.CallType.PUT))
                .as("with the item that names the layout, and the cursor of the sweep")
                .isEqualTo(old.size() + 2);
        assertThat(second.calls()).isNotEmpty().noneMatch(StoreCall::isWrite);
    }

    @Test
    void dryRunCountsTheItemsAndWritesNothing() {
        FaultInjector calls = new FaultInjector();

        assertThat(run(layout1(), calls, Mode.DRY_RUN)).isEqualTo(new Migration.Result(1, old.size(), List.of()));
        assertThat(calls.calls()).isNotEmpty().noneMatch(StoreCall::isWrite);
    }

    @Test
    void pacedRunPausesForEachWrite() {
        FaultInjector calls = new FaultInjector();
        run(layout1(), calls, Mode.UNPACED);
        assertThat(clock.millis()).isZero();

        run(layout1(), new FaultInjector(), Mode.PACED);

        long conversions = calls.calls().stream().filter(StoreCall::isWrite).count() - 2;
        assertThat(clock.millis()).isEqualTo(conversions * 1_000 / Migration.WRITE_UNITS_PER_SECOND);
    }

    @Test
    void newerLayoutIsRefusedWithoutAWrite() {
        ItemStore items = layout1();
        items.put(StoreLayout.key(), StoreLayout.encode(StoreLayout.NEWEST + 1), List.of());
        FaultInjector calls = new FaultInjector();

        assertThatThrownBy(() -> run(items, calls, Mode.UNPACED))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("Run the release that wrote it");
        assertThat(calls.calls()).isNotEmpty().noneMatch(StoreCall::isWrite);
    }

    @Test
    void changeOfAnOldProcessIsNotOverwritten() {
        ItemStore items = layout1();
        ItemKey moved = Layout1Items.convert(OPEN_TRANSACTION);
        ItemUpdate change = ItemUpdate.builder()
                .add(AttributePath.of("changed"), 1)
                .add(AttributePath.of("epoch"), 1)
                .build();
        FaultInjector oldProcess = new FaultInjector()
                .beforeFirst(call -> call.isFor(OPEN_TRANSACTION), () -> items.update(OPEN_TRANSACTION, change));

        run(items, oldProcess, Mode.UNPACED);

        assertThat(TransactionItem.decode(moved, items.get(moved).orElseThrow())
                        .next()
                        .epoch())
                .isEqualTo((short) 1);
        assertThat(items.get(OPEN_TRANSACTION)).isEmpty();
    }

    @Test
    void oldProcessThatKeepsWritingStopsTheMigration() {
        ItemStore items = layout1();
        ItemKey head = firstHead();
        FaultInjector oldProcess = new FaultInjector()
                .beforeEach((_, _) -> items.update(
                        head,
                        ItemUpdate.builder().add(AttributePath.of("floor"), 1).build()));

        assertThatThrownBy(() -> run(items, oldProcess, Mode.UNPACED))
                .hasMessageContaining("Stop all functions and servers of the earlier release");
        assertThat(new Migration(items, environment).layout()).isEqualTo(1);
    }

    @Test
    void damagedItemIsNamedAndKeptWhileAllOthersAreConverted() {
        ItemStore items = layout1();
        ItemKey head = firstHead();
        items.update(
                head,
                ItemUpdate.builder()
                        .set(AttributePath.of("tail"), ItemValue.of("no list"))
                        .build());
        Optional<Item> damaged = items.get(head);

        Migration.Result result = run(items, new FaultInjector(), Mode.UNPACED);

        assertThat(result.damaged()).singleElement().asString().contains(head.partitionKey());
        assertThat(result.items()).isEqualTo(old.size() - 1);
        assertThat(items.get(head)).isEqualTo(damaged);
    }

    private ItemKey firstHead() {
        return old.keySet().stream()
                .filter(key -> key.sortKey().equals("H"))
                .findFirst()
                .orElseThrow();
    }

    private ItemStore layout1() {
        ItemStore items = EmbeddedStore.inMemory().items();
        old.forEach((key, item) -> items.put(key, item, List.of()));
        return items;
    }

    private Map<ItemKey, Item> migrated(FaultInjector faults) {
        ItemStore items = layout1();
        run(items, faults, Mode.UNPACED);
        faults.applyLateCalls();
        return content(items);
    }

    private Migration.Result run(ItemStore items, FaultInjector faults, Mode mode) {
        return new Migration(new InterceptedItemStore(items, faults), environment).run(mode, _ -> {});
    }

    /** Returns the items under all keys that they have before or after the migration. */
    private Map<ItemKey, Item> content(ItemStore items) {
        Map<ItemKey, Item> found = new HashMap<>();
        old.keySet().stream()
                .flatMap(key -> Stream.of(key, Layout1Items.convert(key), StoreLayout.key()))
                .forEach(key -> items.get(key).ifPresent(item -> found.put(key, item)));
        return found;
    }
}
