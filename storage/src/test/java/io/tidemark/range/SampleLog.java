package io.tidemark.range;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TimedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;

/** Logs of many pages. The time of a record follows from its offset, and each is built when a test first asks for it. */
enum SampleLog {
    MERGED(() -> new TimedLog(1).appendBatchesOf16Kb(4_400).merge()),
    MERGED_8(() -> new TimedLog(8).appendBatchesOf16Kb(550).merge()),
    /** Its segments are compressed to a quarter. */
    ZSTD_SEGMENTS(() ->
            new TimedLog(1).withCompressedSegments().appendBatchesOf16Kb(4_400).merge()),
    ZSTD_SEGMENTS_8(() ->
            new TimedLog(8).withCompressedSegments().appendBatchesOf16Kb(550).merge()),
    UNMERGED(() -> new TimedLog(1).appendBatchesOf16Kb(1_500)),
    UNMERGED_8(() -> new TimedLog(8).appendBatchesOf16Kb(200)),
    SINGLE_WRITES(() -> new TimedLog(1).append(3_000, 1, 100)),
    WIDE(() -> new TimedLog(1_000).append(3, 8, 1_000).merge()),
    /** Its records shrink to a tenth. */
    COMPRESSED(SampleLog::compressed),
    /** Six partitions with 364 segments of a day each. The last day is in a page and in the tail. */
    SLOW(SampleLog::slow);

    static final int RECORDS_PER_DAY = 10;

    private static final Map<SampleLog, TimedLog> BUILT = new EnumMap<>(SampleLog.class);

    @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
    private final Supplier<TimedLog> builder;

    SampleLog(Supplier<TimedLog> builder) {
        this.builder = builder;
    }

    TimedLog log() {
        return BUILT.computeIfAbsent(this, _ -> builder.get());
    }

    static void forgetAll() {
        BUILT.clear();
    }

    private static TimedLog slow() {
        TimedLog log = new TimedLog(6);
        for (int day = 0; day < 364; day++) {
            log.append(1, RECORDS_PER_DAY, 1_040).merge();
        }
        log.append(1, 3, 1_040).passes(Duration.ofHours(1));
        log.run(StoreInterceptor.NONE, MaintenanceStepName.SEAL);
        return log.append(1, 2, 1_040);
    }

    private static TimedLog compressed() {
        TimedLog log = new TimedLog(1);
        TestProcess writer = log.process();
        Random random = new Random(1);
        for (long first = 0; first < 50_000; first += 100) {
            List<NewRecord> records = new ArrayList<>();
            for (long offset = first; offset < first + 100; offset++) {
                byte[] noise = new byte[90];
                random.nextBytes(noise);
                Bytes value = Bytes.wrap(Arrays.copyOf(noise, 1_000));
                records.add(new NewRecord(TimedLog.timeOf(offset), Optional.empty(), Optional.of(value), List.of()));
            }
            TestEnvironment.value(TestEnvironment.produce(
                    writer,
                    log.partition(0),
                    BatchWriter.write(records, CompressionCodec.LZ4, Optional.empty(), false)));
        }
        return log.merge();
    }
}
