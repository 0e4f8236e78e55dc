package io.tidemark.admin;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.ResultOrError;
import io.tidemark.layout.GroupItem;
import io.tidemark.queue.group.Group;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.queue.group.GroupId;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.Item;
import io.tidemark.store.ItemValue;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.TopicConfigChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class GroupStoreTest {
    private static final GroupId ID = new GroupId("billing");
    private static final String LIMIT = "share.delivery.count.limit";

    private final TestEnvironment env = new TestEnvironment(1);
    private final FaultInjector calls = new FaultInjector();
    private final GroupStore groups = env.process(calls).groups();
    private final GroupStore other = env.process().groups();

    @Test
    void changeOfAnotherProcessIsSeenAfterThirtySecondsWithOneRead() {
        assertThat(groups.recent(ID)).isEqualTo(Group.unused(ID));
        other.change(ID, set(LIMIT, "3"));

        env.passes(Duration.ofSeconds(29));
        assertThat(groups.recent(ID).config().deliveryCountLimit()).isEqualTo(5);
        env.passes(Duration.ofSeconds(1));
        assertThat(groups.recent(ID).config().deliveryCountLimit()).isEqualTo(3);
        assertThat(calls.count()).isEqualTo(2);
    }

    @Test
    void ownChangeIsSeenAtOnceWithoutARead() {
        groups.change(ID, set(LIMIT, "3"));
        int forTheChange = calls.count();

        assertThat(groups.recent(ID).config().deliveryCountLimit()).isEqualTo(3);
        assertThat(calls.count()).isEqualTo(forTheChange);
    }

    @Test
    void slowReadDoesNotHideALaterChange() {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        calls.afterEach(_ -> {
            if (isFirst.getAndSet(false)) {
                groups.change(ID, set(LIMIT, "3"));
            }
        });

        assertThat(groups.fresh(ID).isUnused()).isTrue();

        assertThat(groups.recent(ID).config().deliveryCountLimit()).isEqualTo(3);
    }

    @Test
    void concurrentChangesBothApply() {
        AtomicBoolean isFirst = new AtomicBoolean(true);

        Group changed = value(groups.change(ID, group -> {
            if (isFirst.getAndSet(false)) {
                other.change(ID, set("share.isolation.level", "read_committed"));
            }
            return set(LIMIT, "3").apply(group);
        }));

        assertThat(changed.config().overrides()).containsOnlyKeys(LIMIT, "share.isolation.level");
        assertThat(other.fresh(ID)).isEqualTo(changed);
    }

    @Test
    void refusalAndUnchangedGroupWriteNothing() {
        assertThat(groups.change(ID, set(LIMIT, "0"))).isInstanceOf(ResultOrError.Failure.class);
        assertThat(value(groups.change(ID, ResultOrError::of)).isUnused()).isTrue();

        assertThat(env.items().get(GroupItem.key(ID))).isEmpty();
    }

    @Test
    void lateWriteDoesNotBringBackWhatWasRemovedSince() {
        calls.lose(2, FaultInjector.Loss.VERY_LATE);
        assertThatThrownBy(() -> groups.change(ID, set(LIMIT, "3"))).isInstanceOf(StoreUnavailableException.class);
        other.change(ID, set(LIMIT, "3"));
        other.change(ID, group -> ResultOrError.of(group.withConfig(GroupConfig.DEFAULTS)));

        calls.applyLateCalls();

        assertThat(other.fresh(ID).isUnused()).isTrue();
    }

    @Test
    void listHasAllIdsInOrderWithoutUnusedAndDamagedGroups() {
        List<String> ids = List.of("\u0000", "a b", "~~", "\uDBFF\uDFFF".repeat(63) + "\uFFFF");
        ids.forEach(id -> groups.change(new GroupId(id), set(LIMIT, "3")));
        env.items().put(GroupItem.key(ID), GroupItem.absent(ID).encode(), List.of());
        env.items().put(GroupItem.key(new GroupId("damaged")), new Item(Map.of("v", ItemValue.of(2))), List.of());

        assertThat(other.all().map(group -> group.id().value())).isEqualTo(ids);
    }

    private static Function<Group, ResultOrError<Group>> set(String name, String value) {
        return group -> group.config()
                .altered(List.of(TopicConfigChange.set(name, value)))
                .map(group::withConfig);
    }
}
