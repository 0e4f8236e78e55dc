package io.tidemark.maintenance;

import io.tidemark.common.Bytes;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.VirtualTime;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoredObject;
import io.tidemark.store.metered.StoreUsageCounter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs of maintenance on Lambda, side by side in simulated time. A run waits for one thing after the other, so it is
 * slower than a real one, in which lanes, network and processor overlap.
 */
final class SimulatedFunctions {
    /** 625 Mbit/s. */
    private static final double NETWORK_MS_PER_MB = 12.8;

    /** A download of 8 MB waits 30 ms for its first byte. So does a part of an upload. */
    private static final double BUCKET_MS_PER_MB = 30.0 / 8;

    private static final Duration TABLE_CALL = Duration.ofMillis(6);
    private static final Duration INVOKE = Duration.ofMillis(30);
    private static final int MAX_START_MS = 1_000;

    final VirtualTime time;
    final List<MaintenanceReport> reports = new ArrayList<>();
    final StoreUsageCounter meter = new StoreUsageCounter();
    int mostAtOnce;

    /** A run adds up shorter waits, except those for the queue. Switches of threads take most of a long simulation. */
    Duration shortestWait = Duration.ZERO;

    private final TestEnvironment env;
    private final MergeLimits limits;
    private final double mbPerByte;
    private final double cpuMsPerMb;
    private int running;

    /** @param scale each stored byte takes the time of so many */
    SimulatedFunctions(TestEnvironment env, MergeLimits limits, double scale, double cpuMsPerMb) {
        this.env = env;
        this.limits = limits;
        this.mbPerByte = scale / 1e6;
        this.cpuMsPerMb = cpuMsPerMb;
        this.time = new VirtualTime(env::passes);
    }

    static double mergeMsPerMb(double cpuMsPerMb) {
        return 2 * (NETWORK_MS_PER_MB + BUCKET_MS_PER_MB) + cpuMsPerMb;
    }

    void start(Duration delay, int helpers) {
        start(
                delay,
                StoreInterceptor.NONE,
                runner -> runner.run(SharedObjectEnvironment.DUE, new MaintenanceHelpers(helpers, this::startHelper)));
    }

    private void startHelper(Instant deadline) {
        time.sleep(INVOKE);
        Duration delay = Duration.ofMillis(env.environment().random().nextInt(MAX_START_MS));
        start(delay, StoreInterceptor.NONE, runner -> runner.help(deadline));
    }

    void start(Duration delay, StoreInterceptor faults, Function<MaintenanceRunner, MaintenanceReport> run) {
        start(delay, faults, MaintenanceSettings.USUAL, run);
    }

    void start(
            Duration delay,
            StoreInterceptor faults,
            MaintenanceSettings settings,
            Function<MaintenanceRunner, MaintenanceReport> run) {
        time.schedule(delay, () -> {
            mostAtOnce = Math.max(mostAtOnce, ++running);
            Delays delays = new Delays();
            reports.add(run.apply(new MaintenanceRunner(
                    meter.metered(new SlowBucket(SizeRoutingObjectStore.bucketOf(env.objects(faults)), delays)),
                    meter.metered(env.items(delays.before(faults))),
                    new RuntimeEnvironment(env.clock(), env.environment().random(), time, Runnable::run),
                    settings,
                    limits)));
            running--;
        });
    }

    /** Lets the time pass until all runs have ended. */
    void finish() throws InterruptedException {
        time.run(List.of());
    }

    int visits() {
        return reports.stream().mapToInt(MaintenanceReport::partitionsVisited).sum();
    }

    private final class Delays implements StoreInterceptor {
        private Duration owed = Duration.ZERO;

        @Override
        public <T> T intercept(StoreCall call, Supplier<T> action) {
            pass(TABLE_CALL, call.key().startsWith("N#"));
            return action.get();
        }

        void transfer(long bytes, double cpuMs) {
            pass(
                    Duration.ofNanos((long) (1e6 * bytes * mbPerByte * (NETWORK_MS_PER_MB + BUCKET_MS_PER_MB + cpuMs))),
                    false);
        }

        private void pass(Duration wait, boolean atOnce) {
            owed = owed.plus(wait);
            if (atOnce || owed.compareTo(shortestWait) >= 0) {
                time.sleep(owed);
                owed = Duration.ZERO;
            }
        }
    }

    private final class SlowBucket implements ObjectStore {
        private final ObjectStore objects;
        private final Delays delays;

        SlowBucket(ObjectStore objects, Delays delays) {
            this.delays = delays;
            this.objects = objects;
        }

        @Override
        public boolean putIfAbsent(String key, Bytes content) {
            return objects.putIfAbsent(key, content);
        }

        @Override
        public List<StoredObject> list(String prefix, String after, int limit) {
            return objects.list(prefix, after, limit);
        }

        @Override
        public void delete(List<String> keys) {
            objects.delete(keys);
        }

        @Override
        public Optional<Bytes> get(String key, long position, int length) {
            return getAll(List.of(new ObjectRange(key, position, length))).get(0);
        }

        @Override
        public List<Optional<Bytes>> getAll(List<ObjectRange> ranges) {
            List<Optional<Bytes>> found = ranges.stream()
                    .map(range -> objects.get(range.key(), range.position(), range.length()))
                    .toList();
            delays.transfer(
                    found.stream()
                            .flatMap(Optional::stream)
                            .mapToLong(Bytes::size)
                            .sum(),
                    cpuMsPerMb);
            return found;
        }

        @Override
        public ObjectWriter write(String key) {
            ObjectWriter writer = objects.write(key);
            return new ObjectWriter() {
                @Override
                public void append(Bytes part) {
                    delays.transfer(part.size(), 0);
                    writer.append(part);
                }

                @Override
                public boolean commitIfAbsent() {
                    return writer.commitIfAbsent();
                }

                @Override
                public void close() {
                    writer.close();
                }
            };
        }
    }
}
