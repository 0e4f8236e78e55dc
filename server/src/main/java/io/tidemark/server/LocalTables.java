package io.tidemark.server;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.TidemarkServices;
import io.tidemark.api.background.Job;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.lake.DirectoryCatalog;
import io.tidemark.lake.Lake;
import io.tidemark.lake.LakeReport;
import io.tidemark.schemas.registry.SchemaLookup;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintenance that first updates the tables of a server with local data, so that retention comes after the copying.
 * With stores on AWS, a Lambda function updates them. Loads Iceberg only when there is a table. Thread-safe.
 */
final class LocalTables implements Job, AutoCloseable {
    /** A backlog holds up the rest of maintenance for this long. Later runs go on with it. */
    private static final Duration TIME_PER_RUN = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(LocalTables.class);

    private final Job maintenance;
    private final TidemarkServices services;
    private final SchemaLookup schemas;
    private final StorageBackend location;
    private final Clock clock;
    private final Counter rows = counter("tidemark_table_rows_total", "Rows committed to Iceberg tables");
    private final Counter rowsWithError =
            counter("tidemark_table_rows_with_error_total", "Rows with a value that does not match its column's type");
    private final Counter missed =
            counter("tidemark_table_missed_offsets_total", "Offsets that were deleted before they were copied");
    private final Counter failures =
            counter("tidemark_table_failures_total", "Failed attempts to update an Iceberg table");
    private final Counter unfinished =
            counter("tidemark_table_unfinished_runs_total", "Table update runs that left work for the next run");
    private final Counter holds = counter(
            "tidemark_table_holds_total",
            "Times that retention or compaction of a partition waited for an Iceberg table");
    private final Lock running = new ReentrantLock();
    private Optional<Opened> opened = Optional.empty();
    private volatile boolean isClosed;

    /** The only code here that names types which need Iceberg. */
    private record Opened(DirectoryCatalog catalog, Lake lake) {
        static Opened in(StorageBackend location, TidemarkServices services, SchemaLookup schemas, Clock clock) {
            DirectoryCatalog catalog = location instanceof StorageBackend.Directory directory
                    ? new DirectoryCatalog(directory.path().resolve("tables"))
                    : DirectoryCatalog.temporary();
            return new Opened(catalog, new Lake(services, schemas, catalog, clock));
        }
    }

    LocalTables(
            Job maintenance, TidemarkServices services, SchemaLookup schemas, StorageBackend location, Clock clock) {
        this.maintenance = maintenance;
        this.services = services;
        this.schemas = schemas;
        this.location = location;
        this.clock = clock;
    }

    private static Counter counter(String name, String help) {
        return Counter.builder().name(name).help(help).build();
    }

    void addMetricsTo(PrometheusRegistry registry) {
        registry.register(rows);
        registry.register(rowsWithError);
        registry.register(missed);
        registry.register(failures);
        registry.register(unfinished);
        registry.register(holds);
    }

    @Override
    public String name() {
        return maintenance.name();
    }

    @Override
    public Map<String, Object> run(Map<String, Object> event, FunctionInvocation invocation) {
        boolean isLocal = location instanceof StorageBackend.Directory || location instanceof StorageBackend.Memory;
        if (isLocal && !event.containsKey("steps") && !event.containsKey("topics")) {
            running.lock();
            try {
                update(invocation.capToTimeLeft(TIME_PER_RUN.multipliedBy(2)).dividedBy(2));
            } catch (RuntimeException | LinkageError e) {
                LOG.error("cannot update the tables", e);
            } finally {
                running.unlock();
            }
        }
        try {
            return maintenance.run(event, invocation);
        } finally {
            holds.inc(invocation.count(InvocationMetric.TABLE_HOLDS));
        }
    }

    private void update(Duration time) {
        if (isClosed || (opened.isEmpty() && !hasTables())) {
            return;
        }
        if (opened.isEmpty()) {
            opened = Optional.of(Opened.in(location, services, schemas, clock));
        }
        Instant end = clock.instant().plus(time);
        LakeReport report = opened.orElseThrow()
                .lake()
                .run(() -> !isClosed && clock.instant().isBefore(end));
        rows.inc(report.rows());
        rowsWithError.inc(report.rowsWithError());
        missed.inc(report.missedOffsets());
        failures.inc(report.failedTables().size());
        unfinished.inc(report.hasMore() ? 1 : 0);
    }

    private boolean hasTables() {
        return !services.operations().tables().jobs().isEmpty()
                || !services.operations().tables().list().isEmpty();
    }

    /** Lets a run commit what it has read, and waits for that. */
    @Override
    public void close() {
        isClosed = true;
        running.lock();
        try {
            if (opened.isPresent()) {
                opened.get().catalog().close();
            }
        } finally {
            running.unlock();
        }
    }
}
