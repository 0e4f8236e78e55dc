package io.tidemark.layout;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.store.Item;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.RefusedColumns;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.TableColumns;
import io.tidemark.topic.TableProgress;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TableItemTest {
    private final StoredItemExample golden = StoredItemExample.read("table.txt");

    @Test
    void encodingMatchesGoldenFile() {
        StoredTable table = new StoredTable(
                new TopicName("Eu.orders"),
                TopicId.parse("00000000-0000-4000-8000-000000000001"),
                Instant.ofEpochMilli(1_700_000_000_789L),
                false,
                new TableProgress(
                        Optional.of("s3://log/tables/eu_orders/metadata/00001.metadata.json"),
                        List.of(7L, 0L, 12L),
                        value(TableColumns.parse("id long, city string /to/city")),
                        3,
                        Optional.of("disk full")));

        assertThat(new StoredItemExample(TableItem.key(table.topic()), TableItem.encode(table)))
                .isEqualTo(golden);
        assertThat(TableItem.decode(golden.key(), golden.item())).isEqualTo(table);
    }

    @Test
    void derivedColumnsAreOneMoreAttribute() {
        Item item = golden.with("derived", ItemValue.of("at timestamp without zone\nprice decimal(38,2)"));

        StoredTable table = TableItem.decode(golden.key(), item);

        assertThat(table.progress().derivedColumns())
                .isEqualTo(Map.of("at", "timestamp without zone", "price", "decimal(38,2)"));
        assertThat(TableItem.encode(table)).isEqualTo(item);
    }

    @Test
    void rowsWithErrorAreOneMoreAttribute() {
        Item item = golden.with("errorRows", ItemValue.of(7));

        StoredTable table = TableItem.decode(golden.key(), item);

        assertThat(table.progress().rowsWithError()).isEqualTo(7);
        assertThat(TableItem.encode(table)).isEqualTo(item);
    }

    @Test
    void refusedColumnsAndTheRequestToRepairThemAreTwoMoreAttributes() {
        Item named = golden.with("refused", ItemValue.of("_file RESERVED_NAME\nitems[].at TIME"));
        Item item = new StoredItemExample(golden.key(), named).with("repair", ItemValue.of(1_700_000_001_000L));

        StoredTable table = TableItem.decode(golden.key(), item);

        assertThat(table.progress().refusedColumns())
                .isEqualTo(new RefusedColumns(
                        Map.of("_file", "RESERVED_NAME", "items[].at", "TIME"),
                        Optional.of(Instant.ofEpochMilli(1_700_000_001_000L))));
        assertThat(TableItem.encode(table)).isEqualTo(item);
    }

    @ParameterizedTest
    @ValueSource(strings = {"v", "topic", "id", "next", "columns", "derived", "refused", "repair", "errorRows"})
    void damagedAttributeIsReported(String attribute) {
        assertThatThrownBy(() -> TableItem.decode(golden.key(), golden.with(attribute, ItemValue.of("?"))))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("table eu_orders");
    }
}
