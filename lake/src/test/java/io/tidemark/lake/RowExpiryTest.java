package io.tidemark.lake;

import static io.tidemark.lake.LakeFixture.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.SilencedLogger;
import io.tidemark.topic.TopicConfig;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.avro.file.DataFileReader;
import org.apache.avro.generic.GenericDatumReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The retention is 100 hours, so a row may be 10 hours late. The value of a record is its timestamp. */
class RowExpiryTest {
    @RegisterExtension
    static final SilencedLogger QUIET = SilencedLogger.of("io.tidemark.lake");

    private static final long HOUR_MS = 3_600_000;

    private final List<Long> written = new ArrayList<>();
    private final LakeFixture lake;

    RowExpiryTest(@TempDir Path root) {
        lake = new LakeFixture(root);
        lake.create(ORDERS, 1, "");
        lake.set("message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE));
        lake.set(TopicConfig.TABLE_RETENTION_MS, Long.toString(100 * HOUR_MS));
    }

    private long hoursAgo(long hours) {
        return lake.clock.millis() - hours * HOUR_MS;
    }

    private void append(long... timestamps) {
        LongStream.of(timestamps).forEach(written::add);
        lake.append(
                ORDERS,
                0,
                LongStream.of(timestamps)
                        .mapToObj(ms -> LakeFixture.record(ms, Long.toString(ms)))
                        .toList());
    }

    private Steps runAfter(Duration time) {
        lake.clock.advance(time);
        Steps steps = new Steps();
        assertThat(lake.process(steps).run(() -> true).failedTables())
                .as(() -> lake.progress(ORDERS).toString())
                .isEmpty();
        return steps;
    }

    private List<Long> timestamps() {
        return lake.rows().stream()
                .map(row -> Long.valueOf((String) row.getField("kafka_value")))
                .toList();
    }

    private void assertNoRowEarlyOrTooLate() {
        List<Long> rows = timestamps();
        assertThat(rows).isNotEmpty().allMatch(ms -> ms >= hoursAgo(110));
        assertThat(rows.stream().filter(ms -> ms >= hoursAgo(100)).toList())
                .isEqualTo(written.stream().filter(ms -> ms >= hoursAgo(100)).toList());
    }

    @Test
    @Exhaustive
    void unorderedRowsGoNeitherEarlyNorMoreThanATenthLate() {
        Random random = new Random(SeededTestRunner.firstSeed(1));
        // The first random rows can all be too old, and a table without rows would prove nothing.
        append(hoursAgo(0));
        for (int i = 0; i < (Boolean.getBoolean("tidemark.thorough") ? 600 : 24); i++) {
            long from = hoursAgo(random.nextInt(150));
            append(random.longs(20, from, from + (random.nextBoolean() ? 8 : 200) * HOUR_MS)
                    .toArray());
            runAfter(Duration.ofMinutes(random.nextInt(600)));
            assertNoRowEarlyOrTooLate();
        }

        runAfter(Duration.ofHours(301));
        assertThat(lake.liveFiles()).isEmpty();
    }

    @Test
    @Exhaustive
    void mergesKeepTimesCloseSoThatFilesGoWithoutBeingRead() {
        for (int i = 0; i < 20; i++) {
            append(hoursAgo(i % 2 * 50L));
            runAfter(Duration.ZERO);
        }
        assertThat(lake.liveFiles()).hasSize(2);

        Steps steps = runAfter(Duration.ofHours(51));

        assertThat(lake.rows()).hasSize(10);
        assertThat(steps.seen).extracting(Steps.Step::name).doesNotContain("read data");
    }

    @Test
    @Exhaustive
    void filesWithWideRangesAreMergedTooAndRewrittenOnceInATenth() {
        for (int i = 0; i < 10; i++) {
            append(hoursAgo(99 - i * 3L), hoursAgo(0));
            runAfter(Duration.ZERO);
        }
        assertThat(lake.liveFiles()).hasSize(1);

        int rewrites = 0;
        for (int i = 0; i < 10; i++) {
            rewrites += Collections.frequency(runAfter(Duration.ofHours(3)).seen, new Steps.Step("write data", true));
            assertNoRowEarlyOrTooLate();
        }
        assertThat(rewrites).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, Long.MAX_VALUE})
    void rowsStayUntilARetentionIsSetAlsoOnAPausedTable(long endless) {
        lake.set(TopicConfig.TABLE_RETENTION_MS, Long.toString(endless));
        append(0, hoursAgo(1));
        runAfter(Duration.ZERO);
        runAfter(Duration.ZERO);
        assertThat(timestamps()).isEqualTo(written);

        lake.set(TopicConfig.TABLE_ENABLE, "false");
        lake.set(TopicConfig.TABLE_RETENTION_MS, Long.toString(100 * HOUR_MS));
        runAfter(Duration.ZERO);

        assertThat(timestamps()).containsExactly(hoursAgo(1));
    }

    @Test
    void rowWithoutATimestampAgesFromItsCopy() {
        append(-1);
        runAfter(Duration.ZERO);
        append(-1, hoursAgo(90), hoursAgo(-500));
        runAfter(Duration.ZERO);

        runAfter(Duration.ofHours(100));
        assertThat(timestamps()).containsExactly(-1L, -1L, hoursAgo(-400));

        runAfter(Duration.ofHours(11));
        assertThat(timestamps()).containsExactly(hoursAgo(-389));
    }

    @Test
    @Exhaustive
    void fileOfExpiredRowsIsDeletedADayLaterAlthoughNothingIsWritten() {
        append(hoursAgo(0));
        runAfter(Duration.ZERO);
        runAfter(Duration.ofHours(101));
        assertThat(lake.rows()).isEmpty();
        assertThat(lake.files("orders/data")).as("a query may still read it").hasSize(1);

        runAfter(Duration.ofHours(25));

        assertThat(lake.files("orders/data")).isEmpty();
        assertThat(runAfter(Duration.ofHours(25)).writes()).isEmpty();
    }

    /** With 10 files, a merge has removed them before their rows expire. */
    @ParameterizedTest
    @ValueSource(ints = {1, 8, 10})
    @Exhaustive
    void valuesOfExpiredRowsLeaveTheStatisticsInManifests(int files) throws IOException {
        lake.set(TopicConfig.TABLE_COLUMNS, "name string");
        lake.append(ORDERS, 0, List.of(LakeFixture.record(hoursAgo(0), "{\"name\":\"young\"}")));
        runAfter(Duration.ZERO);
        for (int i = 0; i < files; i++) {
            lake.append(ORDERS, 0, List.of(LakeFixture.record(hoursAgo(90), "{\"name\":\"private\"}")));
            runAfter(Duration.ZERO);
        }
        assertThat(textOfManifests()).contains("private");

        runAfter(Duration.ofHours(11));
        runAfter(Duration.ofHours(25));

        assertThat(textOfManifests()).contains("young").doesNotContain("private");
        assertThat(lake.rows()).hasSize(1);
    }

    private String textOfManifests() throws IOException {
        StringBuilder text = new StringBuilder();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(lake.root.resolve("orders/metadata"), "*.avro")) {
            for (Path file : files) {
                try (DataFileReader<Object> entries = new DataFileReader<>(file.toFile(), new GenericDatumReader<>())) {
                    entries.forEach(text::append);
                }
            }
        }
        return text.toString();
    }

    @Test
    void rowsExpireWhileCopyingFails() {
        append(hoursAgo(0));
        runAfter(Duration.ZERO);
        lake.table().updateSchema().deleteColumn("kafka_key").commit();
        lake.clock.advance(Duration.ofHours(101));
        append(hoursAgo(0));

        assertThat(lake.run().failedTables()).containsExactly(ORDERS);

        assertThat(lake.rows()).isEmpty();
    }

    @Test
    void deleteFilesStopARewriteWithAnErrorButNotTheCopy() {
        append(hoursAgo(99), hoursAgo(0));
        runAfter(Duration.ZERO);
        lake.addDeleteFile(lake.root.resolve("orders/data/deletes.parquet"));
        lake.clock.advance(Duration.ofHours(20));
        append(hoursAgo(0));

        assertThat(lake.run().rows()).isEqualTo(1);

        assertThat(lake.progress(ORDERS).error().orElseThrow()).contains("Cannot remove the expired rows");
    }
}
