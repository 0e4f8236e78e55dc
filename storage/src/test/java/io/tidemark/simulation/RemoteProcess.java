package io.tidemark.simulation;

import io.tidemark.TestProcess;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import java.time.Clock;
import java.time.Duration;
import java.util.Random;

/** A process whose stores are as far away as on AWS. It counts its {@link Waits}, and what it reads. */
public final class RemoteProcess {
    public final ObjectStore objects;
    public final ItemStore items;
    public final RuntimeEnvironment environment;
    public final TestProcess tidemark;

    private final Waits waits = new Waits();
    private final StoreUsageCounter meter = new StoreUsageCounter();

    /** The bytes are those from the bucket. The requests are all reads of both stores. */
    public record Cost(int roundTrips, Duration time, double units, long gets, long bytes, long requests) {}

    public RemoteProcess(TimedLog log) {
        this(log.bucket(), log.items(), log.clock());
    }

    public RemoteProcess(ObjectStore bucket, ItemStore table, Clock clock) {
        this.objects = new MeteredObjectStore(new InterceptedObjectStore(bucket, waits), meter);
        this.items = new MeteredItemStore(new InterceptedItemStore(table, waits), meter);
        this.environment = new RuntimeEnvironment(clock, new Random(1), waits, waits);
        this.tidemark = new TestProcess(objects, items, environment);
    }

    /** See {@link Waits#work}. */
    public void work(Duration duration) {
        waits.work(duration);
    }

    /** The stores of this process answer only inside this method. */
    public Cost cost(Runnable operation) {
        StoreUsage before = meter.reading();
        Waits.Count count = waits.count(operation);
        StoreUsage used = meter.reading().minus(before);
        return new Cost(
                count.roundTrips(),
                count.time(),
                used.itemReads().chargedUnits(),
                used.objectReads().gets(),
                used.objectReads().bytes(),
                used.itemReads().gets()
                        + used.itemReads().queries()
                        + used.objectReads().gets()
                        + used.objectReads().lists());
    }
}
