package io.tidemark.oracle;

import io.tidemark.LogStores;
import io.tidemark.TestProcess;
import io.tidemark.TidemarkSettings;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.partition.InMemoryTimeIndex;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.simulation.InterceptedObjectStore;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoredObject;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Item store and object store for one test. Several Tidemark instances can use them at the same time.
 *
 * @param access connects the test to a Tidemark instance, directly or over the network
 */
record TestStores(ObjectStore objects, ItemStore items, Function<TestProcess, ComparedLog> access) {
    private static final int MAX_LISTED = 1_000;
    private static final Executor CALLER = Runnable::run;
    private static final AtomicReference<Optional<AwsStores>> OPEN = new AtomicReference<>(Optional.empty());

    TestStores {
        objects = SizeRoutingObjectStore.of(objects, items, CALLER);
    }

    private TestStores(ObjectStore objects, ItemStore items) {
        this(objects, items, TidemarkLog::new);
    }

    static TestStores inMemory() {
        EmbeddedStore store = EmbeddedStore.inMemory();
        return new TestStores(store.objects(), store.items());
    }

    /**
     * Returns these stores as a server sees them that owns them, and so answers lookups from an in-memory time index.
     */
    TestStores withMemoryIndex() {
        return new TestStores(objects, new InMemoryTimeIndex(items, new MemoryBudget("time_steps", 1 << 20)), access);
    }

    TestStores withAccess(Function<TestProcess, ComparedLog> newAccess) {
        return new TestStores(objects, items, newAccess);
    }

    /** Returns a view of these stores that sends each call through the interceptor, for example to inject faults. */
    TestStores behind(StoreInterceptor interceptor) {
        return new TestStores(
                new InterceptedObjectStore(objects, interceptor), new InterceptedItemStore(items, interceptor));
    }

    /**
     * Creates a new table and a new bucket in the AWS emulator, and returns stores that use them. Closes the stores
     * that the previous call returned.
     */
    static TestStores onEndpoint() {
        AwsStores stores = AwsTestEndpoint.open(AwsTestEndpoint.newStores());
        OPEN.getAndSet(Optional.of(stores)).ifPresent(AwsStores::close);
        return new TestStores(stores.objects(), stores.items());
    }

    /**
     * Damages a stored batch: finds the object that contains only {@code batch}, and replaces its content with
     * {@code damaged}.
     */
    void overwrite(Bytes batch, Bytes damaged) {
        Bytes stored = RawBatch.withBaseOffset(batch, 0);
        String key = objects.list("data/", "", MAX_LISTED).stream()
                .map(StoredObject::key)
                .filter(candidate -> objects.get(candidate, 0, Integer.MAX_VALUE)
                        .filter(stored::equals)
                        .isPresent())
                .findFirst()
                .orElseThrow();
        objects.delete(List.of(key));
        objects.putIfAbsent(key, RawBatch.withBaseOffset(damaged, 0));
    }

    /** Returns a new Tidemark instance on these stores. Its caches are empty, as after the start of a process. */
    TestProcess tidemark(Clock clock, long seed) {
        RuntimeEnvironment environment = new RuntimeEnvironment(clock, new Random(seed), _ -> {}, CALLER);
        LogStores stores = items instanceof InMemoryTimeIndex index
                ? LogStores.withTimeIndex(objects, index, environment)
                : LogStores.of(objects, items, environment);
        return new TestProcess(stores, TidemarkSettings.DEFAULT);
    }

    RandomTimeIndexLoss indexEntries(String topic, RandomGenerator random) {
        ResultOrError<Topic> described = tidemark(Clock.systemUTC(), 0).topics().describe(new TopicName(topic));
        return new RandomTimeIndexLoss(items, ((ResultOrError.Success<Topic>) described).value(), random);
    }

    /**
     * Returns a log that spreads requests randomly over two Tidemark instances with shared stores and separate caches.
     */
    ComparedLog twoTidemarks(Clock clock, long seed) {
        List<TidemarkLog> processes =
                List.of(new TidemarkLog(tidemark(clock, seed)), new TidemarkLog(tidemark(clock, -seed)));
        return new MultiInstanceLog(processes, new Random(seed));
    }
}
