package io.tidemark.client.split;

import static io.tidemark.client.split.ModelledRead.MEMORY_BYTES;
import static io.tidemark.client.split.ModelledTopic.BLOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.page.ReadRecord;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the requests, bytes and memory of large reads, in simulated time. */
class SplitSchedulerTest {
    private static final long GB = 1L << 30;

    private static ModelledTopic rareMatches(int partitions, long bytes, int width) {
        ModelledTopic topic = new ModelledTopic(partitions, _ -> bytes / partitions, width, /* mixes= */ true);
        topic.matches = offset -> offset % 100 == 99;
        topic.recordBytes = 1_000;
        return topic;
    }

    @Test
    void searchOfADayReadsEachByteOnceWithinTheWidthAndTheRate() {
        ModelledTopic topic = rareMatches(6, 80 * GB, 400);

        ModelledRead read = new ModelledRead(topic).search();

        assertThat(topic.readBytes).isEqualTo(topic.bytes());
        assertThat(read.records)
                .hasSize(6 * 546)
                .isSortedAccordingTo(Comparator.comparingLong(ReadRecord::timestampMs));
        assertThat(read.mostRunning).isBetween(300, 400);
        assertThat(read.startsMs.size()).isBetween(1_280, 2_800);
        assertThat(IntStream.range(251, read.startsMs.size())
                        .mapToLong(i -> read.startsMs.get(i) - read.startsMs.get(i - 251))
                        .min()
                        .orElseThrow())
                .isGreaterThanOrEqualTo(1_000);
        assertThat(read.nowMs).isLessThan(20_000);
        assertThat(read.progress.readBytes()).isEqualTo(topic.bytes()).isEqualTo(read.progress.totalBytes());
    }

    @ParameterizedTest
    @CsvSource({"false, 1, 6, 18", "false, 74, 100, 135", "true, 1, 18, 45", "true, 74, 60, 135"})
    void exportReadsFarAheadOnlyOfSlowRequests(
            boolean mixes, int msPerMegabyte, int fewestMegabytes, int mostMegabytes) {
        ModelledRead read = new ModelledRead(new ModelledTopic(6, _ -> GB / 6, 32, mixes));
        read.overheadMs = 2;
        read.restoreMs = 0;
        read.msPerMegabyte = msPerMegabyte;
        read.printMs = 1;

        read.export();

        assertThat(read.topic.readBytes).isEqualTo(read.topic.bytes());
        assertThat(read.mostHeldBytes).isBetween(fewestMegabytes * 1_000_000L, mostMegabytes * 1_000_000L);
    }

    @Test
    void compressedTerabyteIsSearchedWithTheWholeWidthInAMinute() {
        ModelledRead read = SplitTimesReport.compressedTerabyte(250, 10).search();

        assertThat(read.topic.readBytes).isEqualTo(read.topic.bytes());
        assertThat(read.nowMs).isLessThan(55_000);
    }

    @Test
    void pageThatEndsWithoutBeingFullReservesLittleForItsRemainder() {
        ModelledTopic topic = rareMatches(6, 40 * GB, 250);
        topic.inflation = 8;

        ModelledRead read = new ModelledRead(topic).search();

        assertThat(topic.readBytes).isEqualTo(topic.bytes());
        assertThat(read.mostRunning).isEqualTo(250);
        assertThat(read.mostHeldBytes).isLessThan(MEMORY_BYTES / 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void oneFailureIn200CostsLittleTimeAndNoRecord(int seed) {
        ModelledRead read = SplitTimesReport.failing(250, 16, seed).search();

        assertThat(read.failed).isGreaterThan(5);
        assertThat(read.records).hasSize(6 * 11).doesNotHaveDuplicates();
        assertThat(read.nowMs).isLessThan(20_000);
    }

    @Test
    void widthOf1000IsAtMostATenthSlowerThanTheAdvisedOne() {
        long advisedMs = SplitTimesReport.plain(6, 250, 16).search().nowMs;

        assertThat(advisedMs).isLessThanOrEqualTo(13_500);
        assertThat(SplitTimesReport.plain(6, 1_000, 16).search().nowMs).isLessThanOrEqualTo(advisedMs * 11 / 10);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "6, true", "100, true", "1000, true", "6, false"})
    void searchThatStopsEarlyHasReadAtMostFourTimesItsChainAndAPage(int partitions, boolean mixes) {
        for (double part : new double[] {0.009, 0.02, 0.05, 0.2}) {
            ModelledTopic topic = new ModelledTopic(partitions, _ -> 40 * GB / partitions, 400, mixes);
            long match = (long) (part * topic.ends[0] * (mixes ? 1 : 4)) + 1;
            topic.matches = offset -> offset == match;
            topic.recordBytes = 1_000;

            ModelledRead read = new ModelledRead(topic).read(/* isSearch= */ true, 1, Map.of());

            long chainBytes = match * BLOCK * (mixes ? partitions : 1);
            long pageBytes = (ModelledTopic.PAGE_BLOCKS + partitions) * BLOCK;
            assertThat(read.records).containsExactly(ModelledTopic.block(0, match, topic.timeAt(0, match)));
            assertThat(topic.readBytes).as("%s of the topic", part).isLessThanOrEqualTo(4 * chainBytes + pageBytes);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "   6, false,  400000, 1000",
        "   6,  true,  400000, 1000",
        "1000,  true,   60000,  100",
        "1000,  true, 3000000,  100"
    })
    void exportStaysWithinItsMemory(int partitions, boolean mixes, long recordBytes, long printMs) {
        ModelledTopic topic =
                new ModelledTopic(partitions, _ -> GB * 3 / 4 / partitions, Math.max(32, partitions), mixes);
        topic.recordBytes = recordBytes;
        ModelledRead read = new ModelledRead(topic);
        read.printMs = printMs;

        read.export();

        assertThat(read.records)
                .hasSize((int) (topic.bytes() / BLOCK - (mixes ? Math.max(16, partitions) : 16)))
                .doesNotHaveDuplicates();
        assertThat(read.mostHeldBytes).isBetween(MEMORY_BYTES / 2, MEMORY_BYTES + 12_000_000);
    }

    @ParameterizedTest
    @CsvSource({
        // partitions, MB, width, search, by time, needs the chain
        "1000,  1000,  32,  true,  true,  true",
        "1000,  1000, 400,  true,  true, false",
        "1000,  6000,   4,  true,  true, false",
        "  32,   100,   4,  true,  true, false",
        " 100,   500,  32, false,  true,  true",
        " 100,   500, 400, false,  true, false",
        " 100,   500,  32, false, false, false",
        "1000,   300,  32, false, false,  true"
    })
    void manySmallSplitsGiveWayToTheChainAfterOnePlan(
            int partitions, long megabytes, int width, boolean isSearch, boolean mixes, boolean needsChain) {
        ModelledTopic topic = new ModelledTopic(partitions, _ -> megabytes * 1_000_000 / partitions, width, mixes);
        topic.matches = _ -> !isSearch;
        ModelledRead read = new ModelledRead(topic);

        if (needsChain) {
            assertThatThrownBy(() -> read.read(isSearch, Long.MAX_VALUE, Map.of()))
                    .isInstanceOf(ChainNeeded.class);
            assertThat(read.startsMs).hasSize(1);
        } else {
            read.read(isSearch, Long.MAX_VALUE, Map.of());
            assertThat(topic.readBytes).isEqualTo(topic.bytes());
        }
    }

    @Test
    void suddenHeapOfMatchesIsCutAgainAndReadSideBySide() {
        ModelledTopic topic = rareMatches(1, 8 * GB, 32);
        topic.matches = offset -> offset >= 16_000 && offset < 20_000;
        topic.recordBytes = BLOCK * 3 / 2;
        ModelledRead read = new ModelledRead(topic);

        read.search();

        assertThat(read.records).hasSize(4_000).isSortedAccordingTo(Comparator.comparingLong(ReadRecord::offset));
        assertThat(read.mostHeldBytes).isLessThan(MEMORY_BYTES + 12_000_000);
        // One request after the other would need 40 s for the heap alone.
        assertThat(read.nowMs).isLessThan(20_000);
    }

    @Test
    void defaultWidthLeavesSixOfTenFunctionsToWriters() {
        ModelledRead read = new ModelledRead(rareMatches(6, 8 * GB, 4));
        read.functions = 4;

        read.search();

        assertThat(read.refused).isZero();
        assertThat(read.mostRunning).isEqualTo(4);
    }

    @ParameterizedTest
    @CsvSource({"400, 10", "250, 10", "250, 100", "1000, 100"})
    void refusalsNarrowTheReadToWhatTheAccountHas(int width, int functions) {
        ModelledTopic topic = rareMatches(6, 20 * GB, width);
        ModelledRead read = new ModelledRead(topic);
        read.functions = functions;

        read.search();

        assertThat(topic.readBytes).isEqualTo(topic.bytes());
        assertThat(read.refused).isBetween(1, read.startsMs.size() / 5);
    }

    @ParameterizedTest
    @CsvSource({"32, 20, 110", "250, 80, 140"})
    void outageOfAMinuteIsWaitedOutWithFewRequests(int width, int gigabytes, long seconds) {
        ModelledTopic topic = rareMatches(6, gigabytes * GB, width);
        ModelledRead read = new ModelledRead(topic);
        read.isOutage = nowMs -> nowMs >= 6_000 && nowMs < 66_000;

        read.search();

        assertThat(topic.readBytes).isEqualTo(topic.bytes());
        assertThat(read.refused).isBetween(12, 80);
        assertThat(read.nowMs).isLessThan(1_000 * seconds);
    }

    @ParameterizedTest
    @CsvSource({"0, 32", "6000, 32", "0, 250", "6000, 250"})
    void longerOutageFailsWithTheLastError(long fromMs, int width) {
        ModelledRead read = new ModelledRead(rareMatches(6, 20 * GB, width));
        read.isOutage = nowMs -> nowMs >= fromMs;

        assertThatThrownBy(read::search).hasMessage("refused");
        assertThat(read.nowMs - fromMs).isBetween(60_000L, 80_000L);
    }

    @Test
    void resumedReadDropsTheSplitsThatItHasSeen() {
        ModelledTopic topic = rareMatches(1, 8 * GB, 32);

        ModelledRead read = new ModelledRead(topic).read(/* isSearch= */ true, Long.MAX_VALUE, Map.of(0, 30_000L));

        assertThat(read.records.stream().filter(record -> record.offset() > 30_000))
                .hasSize(27);
        assertThat(topic.readBytes)
                .isLessThanOrEqualTo((topic.ends[0] - 30_000 + 2 * ModelledTopic.PAGE_BLOCKS + 1) * BLOCK);
    }
}
