package io.tidemark.log;

import static io.tidemark.log.RunTestTopic.keyed;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.BatchReference.Run;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.SilencedLogger;
import io.tidemark.store.metered.StoreUsageCounter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests lookups in a run of several batches. */
final class LookupInRunTest {
    @RegisterExtension
    static final SilencedLogger DAMAGE = SilencedLogger.of("io.tidemark.partition.PartitionErrorConverter");

    private static final int VALUE_BYTES = 16_000;

    private final RunTestTopic log = new RunTestTopic(1, Map.of("retention.ms", "-1"));
    private final StoreUsageCounter usage = new StoreUsageCounter();

    static long[] seeds() {
        return SeededTestRunner.seeds(3);
    }

    @Test
    void lookupInARunOnS3MakesOneGet() {
        append(1, 2, 3, 4, 5, 6, 7, 8, 9, 1_000_000);

        assertThat(offsetAt(process(/* isLocal= */ false), 9)).contains(8L);
        assertThat(usage.reading().objectReads().gets()).isEqualTo(1);
    }

    @Test
    void damagedHeaderBeforeTheMatchNeverGivesAWrongOffset() {
        Run run = append(0, 100, 200, 300, 400);
        String key = run.object().objectKey();
        byte[] intact = log.objects().get(key, 0, run.sizeBytes()).orElseThrow().toByteArray();
        for (int position = 0; position < 80; position++) {
            byte[] damaged = intact.clone();
            damaged[position] ^= 1;
            log.objects().delete(List.of(key));
            log.objects().putIfAbsent(key, Bytes.wrap(damaged));

            ResultOrError<OffsetLookupResult> answer = TestEnvironment.list(process(true), log.name, 100);

            Object result = answer instanceof ResultOrError.Failure<?> failure
                    ? failure.details().error()
                    : value(answer).offset().orElseThrow();
            assertThat(result).as("byte %d", position).isIn(1L, KafkaError.CORRUPT_MESSAGE);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void lookupsInRunsOfAnyCodecAndOrderEqualAScan(long seed) {
        Random random = new Random(seed);
        List<Long> times = new ArrayList<>();
        for (int run = 0; run < 20; run++) {
            List<Bytes> batches = new ArrayList<>();
            for (int left = 1 + random.nextInt(8); left > 0; left--) {
                List<Long> own = random.longs(
                                1 + random.nextInt(3), times.size(), times.size() + 1L + random.nextInt(40))
                        .boxed()
                        .toList();
                times.addAll(own);
                batches.add(randomBatch(own, random));
            }
            log.commit(log.upload(batches));
        }
        int start = random.nextInt(30);
        log.deleteBefore(log.name, start);

        TestProcess local = process(/* isLocal= */ true);
        TestProcess remote = process(/* isLocal= */ false);
        for (long time = 0; time < times.size() + 50; time++) {
            long asked = time;
            Optional<Long> first = IntStream.range(start, times.size())
                    .filter(offset -> times.get(offset) >= asked)
                    .mapToObj(offset -> (long) offset)
                    .findFirst();
            assertThat(List.of(offsetAt(local, time), offsetAt(remote, time)))
                    .as("time %d", time)
                    .containsOnly(first);
        }
    }

    private static Bytes randomBatch(List<Long> timesMs, Random random) {
        List<NewRecord> records = new ArrayList<>();
        for (long timeMs : timesMs) {
            byte[] value = new byte[random.nextInt(10_000)];
            random.nextBytes(value);
            records.add(new NewRecord(timeMs, Optional.empty(), Optional.of(Bytes.wrap(value)), List.of()));
        }
        CompressionCodec[] codecs = CompressionCodec.values();
        return BatchWriter.write(records, codecs[random.nextInt(codecs.length)], Optional.empty(), false);
    }

    /** Appends one run, with a batch of one record for each time. */
    private Run append(long... timesMs) {
        Run run = log.upload(LongStream.of(timesMs)
                .mapToObj(time -> keyed("k", VALUE_BYTES, time))
                .toList());
        log.commit(run);
        return run;
    }

    private TestProcess process(boolean isLocal) {
        FaultInjector store = isLocal ? new FaultInjector().local() : new FaultInjector();
        return new TestProcess(usage.meteredKeepingLocality(log.objects(store)), log.items(), log.environment());
    }

    private Optional<Long> offsetAt(TestProcess process, long timeMs) {
        return value(TestEnvironment.list(process, log.name, timeMs)).offset();
    }
}
