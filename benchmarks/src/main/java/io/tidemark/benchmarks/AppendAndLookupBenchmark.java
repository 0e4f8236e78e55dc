package io.tidemark.benchmarks;

import io.tidemark.log.OffsetLookupResult;
import io.tidemark.produce.BatchAppendResult;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures how long an append and an offset lookup by timestamp take, in logs with 10, 1,000 and 100,000 batches. The
 * stores are in memory.
 *
 * <p>A long log should be as fast as a short one. Compare only results from the same machine.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 2, time = 2)
@Measurement(iterations = 3, time = 2)
@Fork(1)
public class AppendAndLookupBenchmark {
    @Param({"10", "1000", "100000"})
    public int batches;

    private final SplittableRandom random = new SplittableRandom(1);
    private InMemoryBenchmarkLog log = new InMemoryBenchmarkLog(0);

    @Setup
    public void fill() {
        log = new InMemoryBenchmarkLog(batches);
    }

    @Benchmark
    public OffsetLookupResult lookUpTime() {
        return log.lookUp(random.nextInt(batches));
    }

    @Benchmark
    public BatchAppendResult appendTenRecords() {
        return log.append();
    }
}
