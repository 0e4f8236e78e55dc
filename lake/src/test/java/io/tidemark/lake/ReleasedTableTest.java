package io.tidemark.lake;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.ops.migration.ReleasedSample;
import io.tidemark.ops.migration.release.SampleWriter;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.iceberg.BaseTable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the Iceberg tables that the releases have written. That of the visits has 12 of the 15 records of its topic. */
@Exhaustive
class ReleasedTableTest {
    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void tableKeepsItsRowsAndGetsTheMissingOnesOnce(int layout, @TempDir Path directory) throws IOException {
        ReleasedSample sample = ReleasedSample.stopped(layout, directory);
        DirectoryCatalog catalog = new DirectoryCatalog(sample.data().resolve("tables"));
        assertThat(rows(catalog)).containsExactlyInAnyOrderElementsOf(firstRows(12));

        try (EmbeddedStore store = EmbeddedStore.open(sample.data())) {
            Clock clock = sample.clock();
            RuntimeEnvironment environment = new RuntimeEnvironment(clock, new Random(1), _ -> {}, Runnable::run);
            TestProcess log = new TestProcess(store.objects(), store.items(), environment);

            LakeReport report = new Lake(log.services(), catalog, clock).run(() -> true);

            assertThat(report.failedTables()).isEmpty();
            assertThat(report.rows()).isEqualTo(3);
        }
        assertThat(rows(catalog)).containsExactlyInAnyOrderElementsOf(firstRows(15));
    }

    @Test
    void tableOfLayout4KeepsItsColumnsFromTwoSchemas(@TempDir Path directory) throws IOException {
        DirectoryCatalog catalog =
                new DirectoryCatalog(ReleasedSample.stopped(4, directory).data().resolve("tables"));
        List<String> rows = new ArrayList<>();

        LakeFixture.forEachRow(
                new BaseTable(catalog.open("offers"), "offers", _ -> {}),
                row -> rows.add(row.getField("id") + " " + row.getField("city") + " " + row.getField("note")));

        assertThat(rows).containsExactlyInAnyOrder("1 Oslo null", "2 Bern null", "3 Riga new");
    }

    /** Returns offset, timestamp, id and city of each row. */
    private static List<List<Object>> rows(DirectoryCatalog catalog) {
        List<List<Object>> rows = new ArrayList<>();
        LakeFixture.forEachRow(
                new BaseTable(catalog.open(SampleWriter.VISITS), SampleWriter.VISITS, _ -> {}),
                row -> rows.add(List.of(
                        row.getField("kafka_offset"),
                        ((OffsetDateTime) row.getField("kafka_timestamp"))
                                .toInstant()
                                .toEpochMilli(),
                        row.getField("id"),
                        row.getField("city"))));
        return rows;
    }

    private static List<List<Object>> firstRows(int count) {
        return IntStream.range(0, count)
                .mapToObj(id -> List.<Object>of((long) id, 1_000 + 100L * id, (long) id, "city " + id))
                .toList();
    }
}
