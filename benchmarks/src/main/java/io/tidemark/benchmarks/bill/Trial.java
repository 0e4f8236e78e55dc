package io.tidemark.benchmarks.bill;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.LogStores;
import io.tidemark.RecordPlugins;
import io.tidemark.TidemarkServices;
import io.tidemark.TidemarkSettings;
import io.tidemark.admin.NewTopic;
import io.tidemark.benchmarks.bill.BilledStores.Phase;
import io.tidemark.benchmarks.bill.Tally.Counts;
import io.tidemark.benchmarks.bill.Workload.Arrivals;
import io.tidemark.benchmarks.bill.Workload.Library;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.server.groups.LagMonitor;
import io.tidemark.server.kafka.KafkaServer;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.metered.ListPrices;
import io.tidemark.topic.TopicDefaults;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;

/** One run of a workload: the traffic, and then the merge and the sweep that it causes. */
final class Trial implements AutoCloseable {
    /** A tail is sealed after this many updates. A probe is over after as many intervals. */
    private static final int FLUSHES_PER_SEAL = 16;

    /** A server probes each streaming connection at the multiples of so many intervals. */
    private static final int INTERVALS_PER_PROBE = 256;

    /** Longer than the time between two offset commits, so that the first commit of an idle group is over. */
    private static final Duration WARM_UP = Duration.ofSeconds(6);

    private static final Duration WARM_UP_WITHOUT_INTERVAL = Duration.ofSeconds(3);

    /** A client that waits has this time to get its speed, or more with a long interval. */
    private static final Duration WARM_UP_OF_WAITING_CLIENT = Duration.ofSeconds(10);

    /** After so many intervals, the first probes of a stream are over. At least as many are measured. */
    private static final int STREAM_INTERVALS = 32;

    /** After so many intervals, a client that waits must have its speed. At least as many are measured. */
    private static final int WAITING_INTERVALS = 20;

    /** A brief run of a stream warms up and measures for this part of the usual times. */
    private static final int BRIEF_DIVISOR = 8;

    private static final Duration REAL_PATIENCE = Duration.ofMinutes(3);
    private static final Duration MAINTENANCE_BUDGET = Duration.ofMinutes(14);
    private static final Duration MERGE_EVERY = Duration.ofMinutes(10);
    private static final long CACHE_BYTES = 64L << 20;

    /** Timers may be late by this part of what a client waits for. Later timers mean fewer requests. */
    private static final double MAX_LATENESS = 0.02;

    private static final double UNPACED_ROUND_TRIP_MS = 50;

    /** The records may deviate from the rate by this part. More records mean that a backlog is being cleared. */
    private static final double MAX_DEVIATION = 0.03;

    private final Setup setup;
    private final Workload workload;
    private final Duration interval;
    private final int divisor;
    private final SlowMotion time;
    private final BilledStores stores;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<KafkaServer> servers = new ArrayList<>();
    private final Tally tally = new Tally();
    private final Map<Cause, Price> bill = new EnumMap<>(Cause.class);
    private final List<String> doubts = new ArrayList<>();

    /**
     * @param bill dollars per month
     * @param writeUnits of the servers, per second
     * @param promptRequests the Produce requests that did not wait for the interval, per second
     * @param doubts why the figures cannot be trusted; empty if they can
     */
    record Result(
            Setup setup,
            Map<Cause, Price> bill,
            double recordsPerSecond,
            Tally.Waits waits,
            double writeUnits,
            double promptRequests,
            double latenessMs,
            List<String> doubts) {
        Price dollars() {
            return bill.values().stream().reduce(Price.ZERO, Price::plus);
        }
    }

    Trial(Setup setup, boolean isBrief) {
        this.setup = setup;
        this.workload = setup.workload();
        this.interval = setup.interval();
        this.divisor = isBrief && !workload.isUnpaced() ? BRIEF_DIVISOR : 1;
        this.time = new SlowMotion(setup.slowMotion());
        this.stores = new BilledStores(time);
    }

    Result run() throws IOException, InterruptedException {
        TidemarkServices services = newProcess();
        // The bills assume a retention of seven days.
        Map<String, String> configs = TopicDefaults.KAFKA.configs();
        services.log().topics().create(new NewTopic(Clients.TOPIC, Optional.of(workload.partitions()), configs));
        Result result;
        try {
            while (servers.size() < setup.servers()) {
                servers.add(startServer(servers.isEmpty() ? services : newProcess()));
            }
            await(
                    "the servers know each other",
                    () -> servers.stream().allMatch(server -> server.addresses().size() == setup.servers()));
            result = runClients(new Clients(setup, servers.get(0).bootstrapServers(), time, tally));
            stores.limitWriteUnits(OptionalDouble.empty());
            billLagMonitor(servers.get(0), services);
        } finally {
            servers.forEach(KafkaServer::close);
        }
        billMaintenance(Duration.ofNanos(
                (long) (1e9 * tally.counts().acknowledged() / Math.max(1, result.recordsPerSecond()))));
        return result;
    }

    private KafkaServer startServer(TidemarkServices services) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        // Lanes need a host name.
        String host = workload.library() == Library.LIBRDKAFKA_WITH_LANES ? "localhost" : "127.0.0.1";
        BrokerSettings shared = new BrokerSettings(
                false,
                TidemarkSettings.DEFAULT.maxTransactionTimeout(),
                Map.of(),
                false,
                Optional.of(InetSocketAddress.createUnresolved(host, 0)),
                Optional.empty(),
                Optional.empty());
        return KafkaServer.start(address, services, "bill", shared, new SlowServerEnvironment(time));
    }

    private Result runClients(Clients clients) throws InterruptedException {
        try {
            clients.startConsumers();
            await("the groups are balanced", clients::areGroupsBalanced);
            Optional<Instant> plannedStart = isProbedRarely() ? Optional.of(jumpBeforeProbe()) : Optional.empty();
            stores.limitWriteUnits(setup.writeUnits());
            clients.startProducers();
            await(
                    "a record is acknowledged",
                    () -> workload.producers() == 0 || tally.counts().acknowledged() > 0);
            Instant start = plannedStart.orElseGet(
                    () -> time.instant().plus(setup.earlierStream()).plus(warmUp()));
            if (plannedStart.isPresent()
                    && time.instant().plus(warmUp()).minus(interval).isAfter(start)) {
                doubts.add("the producers started too late");
            }
            time.sleepUntil(start);
            Result result = measure();
            clients.stopProducers();
            await("each group has read each record once", this::isAllConsumed);
            return result;
        } finally {
            clients.stopProducers();
            clients.stopConsumers();
        }
    }

    private boolean isProbedRarely() {
        return workload.rate() > 0 && !interval.isZero();
    }

    /**
     * Sets the clock so that the streams are probed right after the window. So a short run knows the price of a probe.
     *
     * @return the start of the window, which is shortly before a flush
     */
    private Instant jumpBeforeProbe() {
        Duration startUp = Duration.ofSeconds(3).dividedBy(time.factor());
        Instant start = time.instant().plus(startUp).plus(warmUp());
        long probeMs = start.plus(window()).toEpochMilli() + interval.toMillis() / 20;
        Duration jump = Duration.ofMillis(Math.floorMod(-probeMs, INTERVALS_PER_PROBE * interval.toMillis()));
        time.jump(jump);
        return start.plus(jump);
    }

    private Duration warmUp() {
        return workload.isUnpaced()
                ? atLeast(interval.isZero() ? WARM_UP_WITHOUT_INTERVAL : WARM_UP_OF_WAITING_CLIENT, WAITING_INTERVALS)
                : atLeast(WARM_UP, workload.producers() == 0 ? 0 : STREAM_INTERVALS)
                        .dividedBy(divisor);
    }

    private Duration atLeast(Duration least, int intervals) {
        return Collections.max(List.of(least, interval.multipliedBy(intervals)));
    }

    private TidemarkServices newProcess() {
        TidemarkSettings usual = TidemarkSettings.DEFAULT;
        TidemarkSettings settings = new TidemarkSettings(
                        usual.maintenance(), usual.maxTransactionTimeout(), CACHE_BYTES, /* sealsInBackground= */ true)
                .withCommitInterval(interval)
                .withMaxEarlyFlushes(setup.maxEarlyFlushes());
        RuntimeEnvironment environment =
                new RuntimeEnvironment(time.withZone(ZoneOffset.UTC), new SecureRandom(), time::sleep, threads);
        return new TidemarkServices(
                LogStores.of(stores.objects(), stores.items(), environment), settings, RecordPlugins.NONE);
    }

    private void await(String what, BooleanSupplier condition) throws InterruptedException {
        long endRealNanos = System.nanoTime() + REAL_PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - endRealNanos > 0) {
                throw new IllegalStateException("timed out waiting until " + what + ": " + tally.counts());
            }
            tally.counts();
            Thread.sleep(50);
        }
    }

    private boolean isAllConsumed() {
        Counts counts = tally.counts();
        return counts.consumed() == counts.sent() * workload.readers().groups();
    }

    private Result measure() {
        long startNanos = time.nanos();
        tally.takeWaits();
        time.takeLatenessMs();
        long promptBefore = promptRequests();
        Counts before = tally.counts();

        double probeShare = isProbedRarely() ? (double) FLUSHES_PER_SEAL / INTERVALS_PER_PROBE : 0;
        double writeUnits = billTraffic(window(), 1 - probeShare);
        if (isProbedRarely()) {
            writeUnits += billTraffic(interval.multipliedBy(FLUSHES_PER_SEAL).dividedBy(divisor), probeShare);
        }

        Counts after = tally.counts();
        double seconds = (time.nanos() - startNanos) / 1e9;
        double latenessMs = time.takeLatenessMs();
        checkLateness(latenessMs);
        if (workload.rate() > 0 && !workload.isIrregular()) {
            checkRecords("sent", after.sent() - before.sent(), seconds);
            checkRecords("acknowledged", after.acknowledged() - before.acknowledged(), seconds);
            checkRecords(
                    "consumed",
                    (after.consumed() - before.consumed()) / workload.readers().groups(),
                    seconds);
        }
        return new Result(
                setup,
                bill,
                (after.acknowledged() - before.acknowledged()) / seconds,
                tally.takeWaits(),
                writeUnits,
                (promptRequests() - promptBefore) / seconds,
                latenessMs,
                doubts);
    }

    /** Bills the requests of the next time, as this share of a month. Returns their part of the mean write units. */
    private double billTraffic(Duration length, double share) {
        stores.takeDollars();
        long unitsBefore = stores.writeUnits();
        time.sleep(length);
        stores.takeDollars().forEach((cause, dollars) -> add(cause, dollars.times(share), period(cause, length)));
        return share * (double) (stores.writeUnits() - unitsBefore) / (length.toNanos() / 1e9);
    }

    private long promptRequests() {
        return servers.stream().mapToLong(KafkaServer::promptRequests).sum();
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

    /** For streams, returns a whole number of seals that fits between two probes. */
    private Duration window() {
        if (!isProbedRarely()) {
            return atLeast(workload.window(), WAITING_INTERVALS).dividedBy(divisor);
        }
        // A stretched interval makes the rate less even.
        Duration least = atLeast(
                workload.window(), STREAM_INTERVALS * (setup.writeUnits().isPresent() ? 4 : 1));
        Duration seal = interval.multipliedBy(FLUSHES_PER_SEAL);
        long seals =
                Math.min(least.plus(seal).minusNanos(1).dividedBy(seal), INTERVALS_PER_PROBE / FLUSHES_PER_SEAL - 1);
        return seal.multipliedBy(seals).dividedBy(divisor);
    }

    private void checkLateness(double latenessMs) {
        boolean waitsForInterval = !workload.isUnpaced() && !interval.isZero();
        double maxMs = MAX_LATENESS * (waitsForInterval ? interval.toNanos() / 1e6 : UNPACED_ROUND_TRIP_MS);
        if (latenessMs > maxMs) {
            doubts.add(String.format(Locale.ROOT, "timers were %.1f ms late, at most %.1f may be", latenessMs, maxMs));
        }
    }

    /** Allows for random arrivals, by three standard deviations, and for records that a long wait moves to another window. */
    private void checkRecords(String what, long records, double seconds) {
        double expected = workload.rate() * seconds;
        boolean waitsLong =
                workload.has(Arrivals.TRANSACTIONS) || setup.writeUnits().isPresent();
        double moved = waitsLong ? 2.0 * workload.rate() * interval.toMillis() / 1_000 : 0;
        if (Math.abs(records - expected) > expected * MAX_DEVIATION + 3 * Math.sqrt(expected) + moved) {
            doubts.add(String.format(Locale.ROOT, "%d of %.0f records were %s", records, expected, what));
        }
    }

    private void add(Cause cause, Price dollars, Duration period) {
        bill.merge(cause, dollars.times(ListPrices.perMonth(1, period)), Price::plus);
    }

    /** The server measures the lag each minute, so a short run would miss it. The first pass fills its cache. */
    private void billLagMonitor(KafkaServer server, TidemarkServices services) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrapServers()))) {
            LagMonitor monitor =
                    new LagMonitor(admin, services.log(), time.withZone(ZoneOffset.UTC), new PrometheusRegistry());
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
        MaintenanceRunner maintenance = newProcess().operations().maintenance();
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
        // Records without keys need not reach each partition.
        if (workload.producers() > 0 && merges < (workload.isUnpaced() ? 1 : workload.partitions())) {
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

    private static MaintenanceReport maintain(MaintenanceRunner maintenance, Set<MaintenanceStepName> steps) {
        MaintenanceReport report = maintenance.run(new MaintenanceRequest(MAINTENANCE_BUDGET, steps, Set.of()));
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
