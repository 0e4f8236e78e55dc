package io.tidemark.table;

import static io.tidemark.simulation.TestEnvironment.value;
import static io.tidemark.topic.TopicConfig.TABLE_COLUMNS;
import static io.tidemark.topic.TopicConfig.TABLE_ENABLE;
import static io.tidemark.topic.TopicConfigChange.reset;
import static io.tidemark.topic.TopicConfigChange.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.TableItem;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.Item;
import io.tidemark.store.ItemValue;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.table.TableStatus.State;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.TableColumns;
import io.tidemark.topic.TableProgress;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the life of a table in the store: its configs, its jobs, its status and its drop. */
final class TablesTest {
    private static final TopicName ORDERS = new TopicName("eu-orders");
    private static final Map<String, String> ENABLED = Map.of(TABLE_ENABLE, "true", TABLE_COLUMNS, "id long");
    private static final TableProgress FAILED = TableProgress.NONE.withError("disk full");

    private final TestEnvironment env = new TestEnvironment(1);
    private final TestProcess log = env.process();
    private final TableRegistry tables = log.tables();

    @Test
    void timestampColumnCanGetAZoneButNotAnotherOne() {
        createWithTable();
        value(alter(set(TABLE_COLUMNS, "id long, at timestamp /a/b, n long")));

        assertRefused(
                alter(set(TABLE_COLUMNS, "id long, at timestamp(Mars/Base) /a/b, n long")),
                "unknown time zone 'Mars/Base'");
        value(alter(set(TABLE_COLUMNS, "id long, at timestamp( europe/berlin ) /a/b, n long")));

        assertThat(status().columns()).hasToString("id long, at timestamp(Europe/Berlin) /a/b, n long");
        assertRefused(alter(set(TABLE_COLUMNS, "id long, at timestamp(UTC) /a/b, n long")), "cannot be changed");
        assertRefused(alter(set(TABLE_COLUMNS, "id long, at timestamp /a/b, n long")), "cannot be changed");
    }

    @Test
    void columnsCanOnlyBeAddedUntilTheTableIsDropped() {
        createWithTable();

        value(alter(set(TABLE_COLUMNS, "id  LONG /id, city string")));
        value(alter(set(TABLE_ENABLE, "false")));
        for (String changed : List.of("id long", "city string, id long", "id long /key, city string", "")) {
            assertRefused(alter(set(TABLE_COLUMNS, changed)), "cannot be changed, moved or removed");
        }
        assertRefused(alter(reset(TABLE_COLUMNS)), "'id long'");

        value(log.tableAdmin().drop(ORDERS));
        value(alter(set(TABLE_COLUMNS, "id string")));
    }

    @Test
    void runWithoutChangesWritesNothing() {
        tables.report(createWithTable(), FAILED);
        FaultInjector calls = new FaultInjector();
        TableRegistry watched = env.process(calls).tables();

        watched.report(watched.jobs().get(0).table(), FAILED);

        assertThat(calls.calls())
                .extracting(StoreCall::kind)
                .containsExactly(StoreCall.CallType.QUERY, StoreCall.CallType.QUERY);
        assertThat(status().error()).contains("disk full");
    }

    @Test
    void pausedTableHasNoJob() {
        createWithTable();
        value(alter(set(TABLE_ENABLE, "false")));

        assertThat(tables.jobs()).isEmpty();
        assertThat(status().state()).isEqualTo(State.PAUSED);
    }

    @Test
    void lateCallsOfARunChangeNeitherADropNorTheNextTable() {
        StoredTable first = createWithTable();
        value(log.tableAdmin().drop(ORDERS));
        tables.report(first, FAILED);
        TableJob drop = tables.jobs().get(0);
        assertThat(drop).isInstanceOf(TableJob.Drop.class);

        value(alter(set(TABLE_ENABLE, "true")));
        assertThat(tables.jobs()).containsExactly(drop);
        tables.dropped(drop.table());
        env.passes(Duration.ofSeconds(1));
        List<TableJob> next = tables.jobs();
        tables.report(first, FAILED);
        tables.dropped(drop.table());

        assertThat(next).singleElement().isInstanceOf(TableJob.Copy.class);
        assertThat(tables.jobs()).isEqualTo(next);
    }

    @Test
    void dropThatStopsHalfWayLeavesAPausedTableAndCanBeRepeated() {
        createWithTable();
        FaultInjector faults = new FaultInjector().fail(call -> call.isWrite() && call.isFor(TableItem.key(ORDERS)));

        assertThatThrownBy(() -> env.process(faults).tableAdmin().drop(ORDERS))
                .isInstanceOf(StoreUnavailableException.class);
        assertThat(status().state()).isEqualTo(State.PAUSED);

        assertThat(value(log.tableAdmin().drop(ORDERS))).isTrue();
        tables.dropped(tables.jobs().get(0).table());
        assertThat(log.tableAdmin().list(_ -> true)).isEmpty();
        assertThat(value(log.tableAdmin().drop(ORDERS))).isFalse();
    }

    @Test
    void tableOfADeletedTopicBlocksItsSuccessorUntilItIsDropped() {
        createWithTable();
        value(log.topics().delete(ORDERS));
        assertThat(status().state()).isEqualTo(State.TOPIC_DELETED);
        assertThat(tables.jobs()).isEmpty();

        env.create(ORDERS.value(), 1, ENABLED);
        assertThat(tables.jobs()).singleElement().isInstanceOf(TableJob.Blocked.class);
        assertThat(status().error().orElseThrow()).contains("an earlier topic", "tidemark tables drop eu-orders");

        value(log.tableAdmin().drop(ORDERS));
        tables.dropped(tables.jobs().get(0).table());
        assertThat(tables.jobs()).singleElement().isInstanceOf(TableJob.Copy.class);
    }

    @Test
    void topicWithTheSameTableNameNeitherTakesNorDropsTheTable() {
        TopicName rival = new TopicName("eu_orders");
        env.create(rival.value(), 1, ENABLED);
        createWithTable();

        assertThat(log.tableAdmin().list(_ -> true))
                .extracting(TableStatus::state)
                .containsExactly(State.ACTIVE, State.BLOCKED);
        value(log.tableAdmin().drop(rival));
        assertThat(log.tableAdmin().list(_ -> true)).containsExactly(status());
        assertThat(status().state()).isEqualTo(State.ACTIVE);
        assertRefused(
                log.topics().alterConfigs(rival, List.of(set(TABLE_ENABLE, "true"))),
                "already used by the topic eu-orders");
    }

    @Test
    void damagedItemIsFoundByTheAuditAndStopsNoOtherTable() {
        createWithTable();
        env.assertAudited("with a table");
        env.create("other", 1, ENABLED);

        env.items().put(TableItem.key(ORDERS), new Item(Map.of("v", ItemValue.of(2))), List.of());

        assertThat(env.audit().text()).contains("table eu_orders");
        assertThat(tables.jobs()).extracting(job -> job.table().name()).containsExactly("other");
    }

    @Test
    void sweepLeavesTheFilesOfTablesAlone() {
        createWithTable();
        env.objects().putIfAbsent("tables/eu_orders/data/1.parquet", Bytes.utf8("rows"));

        boolean hasSwept = false;
        for (int day = 0; day < 4; day++) {
            env.passes(Duration.ofDays(1));
            hasSwept |= env.runDue(new FaultInjector()).swept().isPresent();
        }

        assertThat(hasSwept).isTrue();
        assertThat(env.objects().list("tables/", "", 10)).hasSize(1);
        env.assertAudited("with the files of a table");
    }

    @Test
    void reportOfARunThatBeganEarlierKeepsTheRequestForARepair() {
        TableProgress created =
                new TableProgress(Optional.of("1.json"), List.of(), TableColumns.NONE, 0, Optional.empty());
        tables.report(createWithTable(), created);
        StoredTable read = tables.list().get(0);

        assertThat(log.tableAdmin().repair(ORDERS)).isTrue();
        tables.report(read, created.withError("disk full"));

        assertThat(status().refusedColumns().repairRequestedAt()).isPresent();
    }

    private StoredTable createWithTable() {
        env.create(ORDERS.value(), 1, ENABLED);
        return tables.jobs().get(0).table();
    }

    private ResultOrError<?> alter(TopicConfigChange... changes) {
        return log.topics().alterConfigs(ORDERS, List.of(changes));
    }

    private TableStatus status() {
        return log.tableAdmin().describe(ORDERS).orElseThrow();
    }

    private static void assertRefused(ResultOrError<?> answer, String reason) {
        assertThat(answer).isInstanceOfSatisfying(ResultOrError.Failure.class, refused -> {
            assertThat(refused.details().error()).isEqualTo(KafkaError.INVALID_CONFIG);
            assertThat(refused.details().message()).contains(reason);
        });
    }
}
