package io.tidemark.benchmarks.bill;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.Tidemark;
import io.tidemark.TidemarkSettings;
import io.tidemark.admin.NewTopic;
import io.tidemark.benchmarks.bill.BilledStores.Phase;
import io.tidemark.benchmarks.bill.Tally.Counts;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.server.groups.LagMonitor;
import io.tidemark.server.kafka.KafkaServer;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.metered.ListPrices;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;

/** One run of a workload: the traffic, and then the merge and the sweep that it causes. */
final class Trial implements AutoCloseable {
    /** A tail is sealed after this many updates, in all partitions at about the same time. */
    private static final int FLUSHES_PER_SEAL = 16;

    /** Longer than the time between two offset commits, so that the first commit of an idle group is over. */
    private static final Duration WARM_UP = Duration.ofSeconds(6);

    private static final Duration WARM_UP_WITHOUT_READERS = Duration.ofSeconds(2);

    /** After so many intervals, the first probe of each connection is over, or has released it. */
    private static final int WARM_UP_INTERVALS = 20;

    /** A run that fell behind measures again, because the machine may have been busy only for a moment. */
    private static final int MAX_WINDOWS = 3;

    private static final Duration REAL_PATIENCE = Duration.ofMinutes(3);
    private static final Duration MAINTENANCE_BUDGET = Duration.ofMinutes(14);
    private static final Duration MERGE_EVERY = Duration.ofMinutes(10);
    private static final long CACHE_BYTES = 64L << 20;

    /** Timers may be late by this part of what a client waits for. Later timers mean fewer requests. */
    private static final double MAX_LATENESS = 0.02;

    private static final double UNPACED_ROUND_TRIP_MS = 50;

    /** The records may deviate from the rate by this part. More records mean that a backlog is being cleared. */
    private static final double MAX_DEVIATION = 0.03;

    private final Workload workload;
    private final Duration interval;
    private final SlowMotion time;
    private final BilledStores stores;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Tally tally = new Tally();
    private final Map<Cause, Price> bill = new EnumMap<>(Cause.class);
    private final List<String> doubts = new ArrayList<>();

    /**
     * @param bill dollars per month
     * @param promptRequests the Produce requests that did not wait for the interval, per second
     * @param doubts why the figures cannot be trusted; empty if they can
     */
    record Result(
            Map<Cause, Price> bill,
            double recordsPerSecond,
            double medianAckMs,
            double promptRequests,
            double latenessMs,
            List<String> doubts) {
        Price dollars() {
            return bill.values().stream().reduce(Price.ZERO, Price::plus);
        }
    }

    Trial(Workload workload, Duration interval, int slowMotion) {
        this.workload = workload;
        this.interval = interval;
        this.time = new SlowMotion(slowMotion);
        this.stores = new BilledStores(time);
    }

    Result run() throws IOException, InterruptedException {
        Tidemark tidemark = newProcess();
        tidemark.topics().create(new NewTopic(Clients.TOPIC, Optional.of(workload.partitions()), Map.of()));
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        BrokerSettings shared = new BrokerSettings(
                false, TidemarkSettings.DEFAULT.maxTransactionTimeout(), Map.of(), false, Optional.of(address));
        Result result;
        try (KafkaServer server =
                KafkaServer.start(address, tidemark, "bill", shared, new SlowServerEnvironment(time))) {
            Clients clients = new Clients(workload, server.bootstrapServers(), time, tally);
            try {
                clients.startConsumers();
                await("the groups are balanced", clients::areGroupsBalanced);
                clients.startProducers();
                await(
                        "a record is acknowledged",
                        () -> workload.producers() == 0 || tally.counts().acknowledged() > 0);
                time.sleep(warmUp());
                result = measure(server);
                for (int tries = 1; tries < MAX_WINDOWS && !doubts.isEmpty(); tries++) {
                    result = measure(server);
                }
                clients.stopProducers();
                await("each group has read each record once", this::isAllConsumed);
            } finally {
                clients.stopProducers();
                clients.stopConsumers();
            }
            billLagMonitor(server, tidemark);
        }
        billMaintenance(Duration.ofNanos(
                (long) (1e9 * tally.counts().acknowledged() / Math.max(1, result.recordsPerSecond()))));
        return result;
    }

    private Duration warmUp() {
        Duration least = workload.isUnpaced() ? WARM_UP_WITHOUT_READERS : WARM_UP;
        Duration probed = interval.multipliedBy(workload.producers() == 0 ? 0 : WARM_UP_INTERVALS);
        return probed.compareTo(least) > 0 ? probed : least;
    }

    private Tidemark newProcess() {
        TidemarkSettings usual = TidemarkSettings.DEFAULT;
        TidemarkSettings settings = new TidemarkSettings(
                        usual.maintenance(), usual.maxTransactionTimeout(), CACHE_BYTES, /* sealsInBackground= */ true)
                .withCommitInterval(interval);
        RuntimeEnvironment environment =
                new RuntimeEnvironment(time.withZone(ZoneOffset.UTC), new SecureRandom(), time::sleep, threads);
        return new Tidemark(stores.objects(), stores.items(), environment, settings);
    }

    private void await(String what, BooleanSupplier condition) throws InterruptedException {
        long endRealNanos = System.nanoTime() + REAL_PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - endRealNanos > 0) {
                throw new IllegalStateException("waited in vain until " + what + ": " + tally.counts());
            }
            tally.counts();
            Thread.sleep(50);
        }
    }

    private boolean isAllConsumed() {
        Counts counts = tally.counts();
        return counts.consumed() == counts.sent() * workload.readers().groups();
    }

    /** Measures from the start of one upload to the start of another, over a whole number of seals. */
    private Result measure(KafkaServer server) throws InterruptedException {
        bill.clear();
        doubts.clear();
        stores.awaitUpload(interval);
        long startNanos = time.nanos();
        stores.takeDollars();
        tally.takeMedianMs();
        time.takeLatenessMs();
        long promptBefore = server.promptRequests();
        Counts before = tally.counts();

        time.sleep(window().minus(interval.dividedBy(2)));
        stores.awaitUpload(interval);

        Duration elapsed = Duration.ofNanos(time.nanos() - startNanos);
        stores.takeDollars().forEach((cause, dollars) -> add(cause, dollars, period(cause, elapsed)));
        Counts after = tally.counts();
        double seconds = elapsed.toNanos() / 1e9;
        double latenessMs = time.takeLatenessMs();
        checkLateness(latenessMs);
        if (workload.rate() > 0) {
            checkRecords("sent", after.sent() - before.sent(), seconds);
            checkRecords("acknowledged", after.acknowledged() - before.acknowledged(), seconds);
            checkRecords(
                    "consumed",
                    (after.consumed() - before.consumed()) / workload.readers().groups(),
                    seconds);
        }
        return new Result(
                bill,
                (after.acknowledged() - before.acknowledged()) / seconds,
                tally.takeMedianMs(),
                (server.promptRequests() - promptBefore) / seconds,
                latenessMs,
                doubts);
    }

    /** Returns how often the requests that were seen in the measured time recur. */
    private Duration period(Cause cause, Duration measured) {
        return switch (cause) {
            // These are real timers, which the slow motion does not reach.
            case TIMERS -> time.real(measured);
            case SCHEDULE -> MERGE_EVERY;
            default -> measured;
        };
    }

    private Duration window() {
        if (interval.isZero() || workload.rate() == 0) {
            return workload.window();
        }
        long sealMs = interval.toMillis() * FLUSHES_PER_SEAL;
        return Duration.ofMillis((workload.window().toMillis() + sealMs - 1) / sealMs * sealMs);
    }

    private void checkLateness(double latenessMs) {
        boolean waitsForInterval = !workload.isUnpaced() && !interval.isZero();
        double maxMs = MAX_LATENESS * (waitsForInterval ? interval.toNanos() / 1e6 : UNPACED_ROUND_TRIP_MS);
        if (latenessMs > maxMs) {
            doubts.add(String.format(Locale.ROOT, "timers were %.1f ms late, at most %.1f may be", latenessMs, maxMs));
        }
    }

    /** Allows for random arrivals, by three standard deviations. */
    private void checkRecords(String what, long records, double seconds) {
        double expected = workload.rate() * seconds;
        if (Math.abs(records - expected) > expected * MAX_DEVIATION + 3 * Math.sqrt(expected)) {
            doubts.add(String.format(Locale.ROOT, "%d of %.0f records were %s", records, expected, what));
        }
    }

    private void add(Cause cause, Price dollars, Duration period) {
        bill.merge(cause, dollars.times(ListPrices.perMonth(1, period)), Price::plus);
    }

    /** The server measures the lag each minute, so a short run would miss it. The first pass fills its cache. */
    private void billLagMonitor(KafkaServer server, Tidemark tidemark) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrapServers()))) {
            LagMonitor monitor =
                    new LagMonitor(admin, tidemark, time.withZone(ZoneOffset.UTC), new PrometheusRegistry());
            monitor.run();
            stores.takeDollars();
            monitor.run();
            add(Cause.SCHEDULE, stores.takeDollars().getOrDefault(Cause.READS, Price.ZERO), Duration.ofMinutes(1));
        }
    }

    /**
     * Merges and sweeps all that the run has written, in another process. Requests for batches count in proportion to
     * the traffic. The others count as if each partition were merged every ten minutes, and swept once a day.
     *
     * @param traffic how long the producers need for the records of this run
     */
    private void billMaintenance(Duration traffic) {
        Tidemark maintenance = newProcess();
        Set<MaintenanceStepName> steps = EnumSet.complementOf(EnumSet.of(MaintenanceStepName.SWEEP));
        stores.takeDollars();
        stores.begin(Phase.MERGE);
        time.skip(TidemarkSettings.DEFAULT.maintenance().mergeMaxAge());
        MaintenanceReport report;
        int merges = 0;
        do {
            time.skip(MERGE_EVERY.multipliedBy(2));
            report = maintain(maintenance, steps);
            merges += report.done().getOrDefault(MaintenanceStepName.MERGE, 0);
        } while (!report.done().isEmpty() || report.leftDue() > 0);
        if (workload.producers() > 0 && merges < workload.partitions()) {
            throw new IllegalStateException("only " + merges + " partitions were merged");
        }
        stores.begin(Phase.SWEEP);
        do {
            report = maintain(maintenance, Set.of(MaintenanceStepName.SWEEP));
        } while (!report.swept().orElseThrow().finished());
        stores.takeDollars().forEach((cause, dollars) -> {
            boolean growsWithData = cause == Cause.MERGED_DATA || cause == Cause.SWEPT_OBJECTS;
            if (cause == Cause.SWEPT_PARTITIONS) {
                add(cause, dollars, Duration.ofDays(1));
            } else if (!traffic.isZero()) {
                add(cause, dollars, growsWithData ? traffic : MERGE_EVERY);
            }
        });

        stores.begin(Phase.TRAFFIC);
        maintain(maintenance, steps);
        stores.takeDollars().values().forEach(dollars -> add(Cause.SCHEDULE, dollars, Duration.ofMinutes(1)));
    }

    private static MaintenanceReport maintain(Tidemark process, Set<MaintenanceStepName> steps) {
        MaintenanceReport report = process.maintain(new MaintenanceRequest(MAINTENANCE_BUDGET, steps, Set.of()));
        if (!report.failed().isEmpty()) {
            throw new IllegalStateException("maintenance has failed: " + report.failed());
        }
        return report;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        stores.close();
    }
}
