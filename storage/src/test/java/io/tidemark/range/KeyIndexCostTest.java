package io.tidemark.range;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.RemoteProcess;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counts reads by key, for docs/reference/reading.md. The key {@code wanted} has 20 records, spread over partition 0.
 */
@Exhaustive
@Isolated // other tests can take the memory for reading ahead
final class KeyIndexCostTest {

    private static LongFunction<String> keys(int partition, long records) {
        return offset -> partition == 0 && offset < records && offset % (records / 20) == 7
                ? "wanted"
                : "key " + offset % 50_000;
    }

    /** Each of four partitions has this many records in segments, and then single writes. */
    private static KeyedLog filled(int records, int singleWrites) {
        KeyedLog log = new KeyedLog(4);
        for (int day = 0; day < 25; day++) {
            for (int partition = 0; partition < 4; partition++) {
                log.append(partition, records / 25 / 100, 100, keys(partition, records));
            }
            log.maintain();
        }
        for (int partition = 0; partition < 4; partition++) {
            log.append(partition, singleWrites, 1, keys(partition, records));
        }
        return log;
    }

    private static void assertCosts(KeyedLog.Read read, int records, int gets, int units) {

        assertThat(read.offsets()).hasSize(records);
        assertThat(read.cost().gets()).isLessThanOrEqualTo(gets);
        assertThat(read.cost().units()).isLessThanOrEqualTo(units);
        assertThat(read.cost().roundTrips()).isLessThanOrEqualTo(10);
    }

    @Test
    void thousandUnmergedWrites() {
        KeyedLog log = new KeyedLog(1);
        log.append(0, 1_000, 1, keys(0, 1_000));

        assertCosts(log.history("wanted"), 20, 0, 27);
        assertCosts(log.history("new"), 0, 0, 17);
    }

    @Test
    @Nightly
    void millionRecordsCostAtMostTwiceAsMuchAsATenth() {
        KeyedLog log = filled(250_000, 504);

        assertCosts(log.history("wanted"), 20, 36, 76);
        assertCosts(log.newest("wanted", 20), 20, 36, 76);
        assertCosts(log.newest("wanted", 1), 1, 17, 57);
        assertCosts(log.history("new"), 0, 16, 56);
        assertCosts(log.newest("new", 1), 0, 16, 56);

        assertThat(log.history("new").cost().gets())
                .isLessThanOrEqualTo(2L * 4 * log.files().size());
        RemoteProcess.Cost tenth = filled(25_000, 504).history("wanted").cost();
        RemoteProcess.Cost whole = log.history("wanted").cost();
        assertThat(whole.requests()).isLessThanOrEqualTo(2 * tenth.requests());
    }

    /** One write a minute. */
    @Test
    @Nightly
    void slowYear() {
        KeyedLog log = new KeyedLog(4);
        for (int day = 0; day < 365; day++) {
            for (int partition = 0; partition < 4; partition++) {
                log.append(partition, 1, 360, keys(partition, 365 * 360));
            }
            log.maintain();
        }
        for (int partition = 0; partition < 4; partition++) {
            log.append(partition, 180, 1, offset -> "key " + offset);
        }

        assertCosts(log.history("wanted"), 20, 35, 61);
        assertCosts(log.newest("wanted", 1), 1, 11, 37);
        assertCosts(log.history("new"), 0, 10, 36);
    }

    @Test
    void smallLogTakesTenRoundTripsAtMost() {
        KeyedLog log = filled(10_000, 104);

        assertCosts(log.history("wanted"), 20, 13, 56);
        assertCosts(log.newest("wanted", 1), 1, 9, 42);
    }

    @Test
    void recentRecordNeedsNoFileOfAnyPartition() {
        KeyedLog log = filled(2_500, 100);

        assertThat(log.newest("key 2550", 1).cost().gets()).isZero();
        log.append(0, 1, 1, _ -> "last");
        assertCosts(log.newest("last", 1), 1, 0, 14);
    }

    @Test
    void manyPartitionsAreAskedAtOnce() {
        KeyedLog log = new KeyedLog(24);
        for (int partition = 0; partition < 24; partition++) {
            log.append(partition, 10, 100, keys(23 - partition, 1_000));
        }
        log.maintain();

        for (RangeQuery.Order order : RangeQuery.Order.values()) {
            assertCosts(log.read(log.query(KeyedLog.key("wanted"), order, TimeRange.ALL), 20), 20, 25, 96);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 17, 700})
    void frequentKeyCostsLittleMoreThanAScan(int everyNth) {
        KeyedLog log = new KeyedLog(1);
        log.change(TopicConfigChange.set("segment.bytes", "1048576"));
        // These values would shrink to almost nothing, unlike the hashes in the index.
        log.change(TopicConfigChange.set(TopicConfig.SEGMENT_COMPRESSION, "none"));
        log.append(0, 1_500, 100, offset -> offset % everyNth == 0 ? "hot" : "key " + offset);
        log.maintain();

        for (TimeRange times : List.of(TimeRange.ALL, TimeRange.between(0, 1_000))) {
            for (RangeQuery.Order order : List.of(RangeQuery.Order.TIME, RangeQuery.Order.NEWEST)) {
                KeyedLog.Read scan =
                        log.read(log.query(KeyedLog.scanning(KeyedLog.key("hot")), order, times), Integer.MAX_VALUE);
                KeyedLog.Read indexed = log.read(log.query(KeyedLog.key("hot"), order, times), Integer.MAX_VALUE);

                assertThat(indexed.offsets()).isEqualTo(scan.offsets());
                assertThat(indexed.cost().gets())
                        .isLessThanOrEqualTo(2 * scan.cost().gets() + 4);
                assertThat(indexed.cost().bytes())
                        .isLessThanOrEqualTo(scan.cost().bytes() * 5 / 4 + 500_000);
            }
        }
    }

    @Test
    void singleWriteCostsHalfAReadUnitMoreAndNoWriteUnit() {
        List<StoreUsage> used = new ArrayList<>();
        for (boolean isOn : List.of(false, true)) {
            KeyedLog log = new KeyedLog(1);
            log.change(TopicConfigChange.set(TopicConfig.KEY_INDEX, "" + isOn));
            StoreUsageCounter meter = new StoreUsageCounter();
            TestProcess writer =
                    new TestProcess(log.remote().objects, new MeteredItemStore(log.items(), meter), log.environment());
            for (int i = 0; i < 160; i++) {
                TestEnvironment.value(TestEnvironment.produce(
                        writer,
                        new TopicPartition(log.topic.name(), 0),
                        BatchWriter.plain(
                                List.of(new NewRecord(
                                        i, Optional.of(Bytes.utf8("k" + i)), Optional.empty(), List.of())),
                                Optional.empty())));
            }
            used.add(meter.reading());
        }

        assertThat(used.get(1).itemWrites()).isEqualTo(used.get(0).itemWrites());
        assertThat(used.get(1).minus(used.get(0)).itemReads().chargedUnits()).isEqualTo(80);
    }
}
