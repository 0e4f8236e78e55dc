package io.tidemark.ops.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.KeyFile;
import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.OrphanSweepCursor;
import io.tidemark.layout.PageKeyFilter;
import io.tidemark.layout.SwapItem;
import io.tidemark.layout.SweepClaim;
import io.tidemark.log.IsolationLevel;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.ops.migration.release.JavaApi;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeSelection;
import io.tidemark.range.RecordFilter;
import io.tidemark.range.TimeRange;
import io.tidemark.simulation.ManualClock;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Goes on with the joins, key indexes and sweep of release 0.8.0. The expected values are those in {@code WriteLayout5}. */
@Exhaustive
class ReleasedJoinsAndKeysTest {
    private static final int KEYS = 7;

    @AutoClose
    private final EmbeddedStore store;

    private final ManualClock clock;
    private final JavaApi api;

    ReleasedJoinsAndKeysTest(@TempDir Path directory) throws IOException {
        ReleasedSample sample = ReleasedSample.killed(5, directory);
        store = EmbeddedStore.open(sample.data());
        clock = sample.clock();
        api = new JavaApi(new TestProcess(
                store.objects(), store.items(), new RuntimeEnvironment(clock, new Random(8), _ -> {}, Runnable::run)));
    }

    @Test
    void keysAreFoundInATrimmedSegmentAPageWithFiltersAndTheTail() {
        assertThat(segments("trimmed")).map(LogSegment::fromOffset).containsExactly(7L);
        ItemKey page = BatchReferencePage.key(partition("trimmed"), 24);
        assertThat(BatchReferencePage.decode(page, item(page)).keyFilters())
                .hasSize(16)
                .doesNotContain(PageKeyFilter.ANY);

        assertReadsByKeyGive("trimmed", 7, 78);
    }

    /** A read would not show an unreadable index, because it then scans. */
    @Test
    void keyFilePassesItsCheckAndIsNotBuiltAgain() {
        List<KeyFile> released = keyFiles("trimmed");
        assertThat(released).map(KeyFile::entries).containsExactly(24 - 7);

        api.maintain(List.of("index-keys"), List.of("trimmed"));

        assertThat(keyFiles("trimmed")).isEqualTo(released);
    }

    @ParameterizedTest
    @CsvSource({"swap-committed, 4", "swap-half-done, 3"})
    void interruptedJoinIsReadableAndEndsWithTheSegmentOfTheRelease(String topic, int segmentItems) {
        SwapItem.Swap swap =
                SwapItem.read(store.items(), partition(topic)).swap().orElseThrow();
        assertThat(segments(topic)).hasSize(segmentItems);
        assertReadsByKeyGive(topic, 0, 24);

        maintainForDays(2);

        assertThat(segments(topic)).containsExactly(swap.result());
        assertReadsByKeyGive(topic, 0, 24);
    }

    @Test
    void reservationOfAnInterruptedMergeIsReplaced() {
        assertThat(segments("reserved")).anyMatch(LogSegment::isReservation);
        assertReadsByKeyGive("reserved", 0, 30);

        maintainForDays(2);

        assertThat(segments("reserved"))
                .noneMatch(LogSegment::isReservation)
                .anyMatch(segment -> segment.lastOffset() == 29);
        assertReadsByKeyGive("reserved", 0, 30);
    }

    @Test
    void tombstoneExpiresWithoutANewRecord() {
        assertThat(readByKey("tombstone", 24 % KEYS)).containsExactly("tombstone");

        maintainForDays(2);

        assertReadsByKeyGive("tombstone", 18, 24);
    }

    @Test
    void interruptedSweepGoesOnAfterItsClaimHasExpired() {
        assertThat(item(OrphanSweepCursor.key()).attribute("v")).contains(ItemValue.of(ItemFormatVersion.SWAPS));
        OrphanSweepCursor released = sweepCursor();
        assertThat(released.after()).startsWith(LogSegment.KEY_PREFIX);
        assertThat(released.done()).isFalse();

        maintainAfter(Duration.ZERO);
        assertThat(sweepCursor()).isEqualTo(released);
        maintainAfter(SweepClaim.TIME);

        assertThat(sweepCursor().done()).isTrue();
        assertThat(sweepCursor().begunAt()).isEqualTo(released.begunAt());
    }

    private void maintainForDays(int days) {
        for (int day = 0; day < days; day++) {
            maintainAfter(Duration.ofHours(25));
        }
    }

    private void maintainAfter(Duration time) {
        clock.advance(time);
        assertThat(api.log()
                        .maintain(MaintenanceRequest.due(Duration.ofMinutes(1)))
                        .failed())
                .isEmpty();
    }

    private void assertReadsByKeyGive(String topic, long from, long end) {
        LongStream.range(0, KEYS)
                .forEach(key -> assertThat(readByKey(topic, key))
                        .as("key %d", key)
                        .isEqualTo(LongStream.range(from, end)
                                .filter(offset -> offset % KEYS == key)
                                .mapToObj(offset -> "value " + offset)
                                .toList()));
    }

    private List<String> readByKey(String topic, long key) {
        RangeSelection all =
                new RangeSelection(new TopicName(topic), Set.of(), TimeRange.ALL, IsolationLevel.READ_COMMITTED);
        RecordFilter filter = RecordFilter.ofKey(Bytes.utf8("key " + key));
        RangeQuery query = new RangeQuery(all, Optional.of(filter), RangeQuery.Order.TIME, false);
        PageLimits limits = new PageLimits(2, 1 << 20, _ -> 100, RequestDeadline.NONE);
        List<String> values = new ArrayList<>();
        Optional<String> token = Optional.empty();
        do {
            RangePage page = JavaApi.value(api.log().readRange(query, token, limits));
            page.records()
                    .forEach(found ->
                            values.add(found.record().value().map(Bytes::utf8).orElse("tombstone")));
            token = page.nextToken();
        } while (token.isPresent());
        return values;
    }

    private List<LogSegment> segments(String topic) {
        return store.items().query(LogSegment.below(partition(topic), 100, 100)).entries().stream()
                .map(found -> LogSegment.decode(found.key(), found.item()))
                .toList();
    }

    private List<KeyFile> keyFiles(String topic) {
        return KeyFileList.read(store.items(), partition(topic)).files();
    }

    private OrphanSweepCursor sweepCursor() {
        return OrphanSweepCursor.decode(item(OrphanSweepCursor.key()));
    }

    private Item item(ItemKey key) {
        return store.items().get(key).orElseThrow();
    }

    private PartitionId partition(String topic) {
        return JavaApi.value(api.log().topics().describe(new TopicName(topic))).partition(0);
    }
}
