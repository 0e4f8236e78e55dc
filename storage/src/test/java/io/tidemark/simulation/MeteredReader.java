package io.tidemark.simulation;

import io.tidemark.TestProcess;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/** A process that counts what it reads of a log. Its stores count as remote, so it runs calls on threads, as on AWS. */
public class MeteredReader {
    public final StoreUsageCounter meter = new StoreUsageCounter();
    public final TimedLog log;
    public final TestProcess tidemark;
    private final RoundTrips roundTrips = new RoundTrips();

    /** What an operation has read. The bytes are those from the bucket. */
    public record Cost(double units, long gets, long bytes) {}

    public MeteredReader(TimedLog log) {
        this.log = log;
        this.tidemark = new TestProcess(
                new MeteredObjectStore(new InterceptedObjectStore(log.bucket(), roundTrips), meter),
                new MeteredItemStore(log.items(roundTrips), meter),
                new RuntimeEnvironment(log.clock(), new Random(1), _ -> {}, task -> new Thread(task).start()));
    }

    /** Puts the topic into the cache, but no object. */
    public final void learnTheTopic() {
        TestEnvironment.value(TestEnvironment.list(tidemark, log.partition(0), -1));
    }

    public final Cost cost(Runnable operation) {
        StoreUsage before = meter.reading();
        operation.run();
        StoreUsage used = meter.reading().minus(before);
        return new Cost(
                used.itemReads().chargedUnits(),
                used.objectReads().gets(),
                used.objectReads().bytes());
    }

    /** Also asserts that the operation makes exactly this many calls in each of its round trips. */
    public final Cost cost(List<Integer> callsPerRoundTrip, Supplier<?> operation) {
        return cost(() -> roundTrips.assertThatTakes(callsPerRoundTrip, operation));
    }
}
