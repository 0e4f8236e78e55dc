package io.tidemark.lake;

import io.tidemark.TidemarkServices;
import io.tidemark.common.ResultOrError;
import io.tidemark.record.UnreadableDataException;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.table.TableJob;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.Topic;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings all tables up to date with their topics. A table that fails or loses a race is logged and skipped, and the
 * next run tries again. Thread-safe. Other processes may run at the same time, and any of them may stop at any moment.
 */
public final class Lake {
    private static final Logger LOG = LoggerFactory.getLogger(Lake.class);

    private final TidemarkServices services;
    private final SchemaLookup schemas;
    private final TableCatalog catalog;
    private final Clock clock;
    private final Limits limits;

    /** When the tables were last swept, by name. A new process sweeps each table in its first run. */
    private final Map<String, Instant> sweeps = new HashMap<>();

    /**
     * @param bytesPerCommit how many bytes of records, after decompression, go into one data file
     * @param largeFileBytes files of this size are not merged
     */
    record Limits(long bytesPerCommit, long largeFileBytes) {
        static final Limits DEFAULT = new Limits(256 << 20, 64 << 20);
    }

    public Lake(TidemarkServices services, TableCatalog catalog, Clock clock) {
        this(services, catalog, clock, Limits.DEFAULT);
    }

    /** Creates a lake for a process that has a cache of schemas already. */
    public Lake(TidemarkServices services, SchemaLookup schemas, TableCatalog catalog, Clock clock) {
        this(services, schemas, catalog, clock, Limits.DEFAULT);
    }

    Lake(TidemarkServices services, TableCatalog catalog, Clock clock, Limits limits) {
        this(services, new SchemaRegistry(services.operations().registryStore()).lookup(), catalog, clock, limits);
    }

    private Lake(TidemarkServices services, SchemaLookup schemas, TableCatalog catalog, Clock clock, Limits limits) {
        this.services = services;
        this.schemas = schemas;
        this.catalog = catalog;
        this.clock = clock;
        this.limits = limits;
    }

    /**
     * Drops the tables that users have dropped, copies the records that are committed now, and does the upkeep. Tables
     * take turns, so that one backlog does not hold up the others.
     *
     * @param hasTime once it returns false, the run commits what it has read and ends, which takes a few seconds
     * @throws io.tidemark.store.StoreUnavailableException if the list of tables cannot be read
     */
    public synchronized LakeReport run(BooleanSupplier hasTime) {
        RunTally tally = new RunTally();
        List<Turns> all = turnsOfAll(new RunContext(
                services.log(),
                services.operations().tables(),
                schemas,
                catalog,
                clock,
                limits,
                sweeps,
                hasTime,
                tally));
        sweeps.keySet().retainAll(all.stream().map(Turns::table).collect(Collectors.toSet()));
        // If the time is never enough, it must not always be the same tables that wait.
        Collections.shuffle(all, new Random(clock.millis()));
        Queue<Turns> waiting = new ArrayDeque<>(all);
        while (!waiting.isEmpty() && hasTime.getAsBoolean()) {
            Turns turns = waiting.remove();
            if (takeTurn(turns, tally)) {
                waiting.add(turns);
            }
        }
        return tally.report(!waiting.isEmpty());
    }

    /** @param next does a part of the work, and returns whether more is left */
    private record Turns(String table, BooleanSupplier next) {}

    private List<Turns> turnsOfAll(RunContext run) {
        List<Turns> all = new ArrayList<>();
        Set<String> busy = new HashSet<>();
        for (TableJob job : services.operations().tables().jobs()) {
            all.add(new Turns(job.table().name(), turnsOf(job, run)));
            if (!(job instanceof TableJob.Blocked)) {
                busy.add(job.table().name());
            }
        }
        for (StoredTable table : services.operations().tables().list()) {
            if (!busy.contains(table.name())
                    && !table.dropping()
                    && table.progress().metadataLocation().isPresent()) {
                all.add(new Turns(table.name(), new TableRun(run, table, topicOf(table))::takeTurn));
            }
        }
        return all;
    }

    /** A damaged topic must not stop the other tables. */
    private Optional<Topic> topicOf(StoredTable table) {
        try {
            return services.log().topics().describe(table.topic()) instanceof ResultOrError.Success<Topic> found
                    ? Optional.of(found.value()).filter(table::belongsTo)
                    : Optional.empty();
        } catch (UnreadableDataException e) {
            LOG.atError().addKeyValue("table", table.name()).setCause(e).log("cannot read the topic of a table");
            return Optional.empty();
        }
    }

    private BooleanSupplier turnsOf(TableJob job, RunContext run) {
        if (job instanceof TableJob.Copy copy) {
            return new TableRun(run, copy.table(), Optional.of(copy.topic()))::takeTurn;
        }
        return () -> {
            if (job instanceof TableJob.Blocked blocked) {
                throw new TableException(blocked.reason());
            }
            drop(job.table());
            return false;
        };
    }

    private static boolean takeTurn(Turns turns, RunTally tally) {
        String name = turns.table();
        try {
            return turns.next().getAsBoolean();
        } catch (LostRaceException e) {
            LOG.atInfo().addKeyValue("table", name).log("skipping a table in this run: {}", e.getMessage());
        } catch (RuntimeException | LinkageError e) {
            // A LinkageError comes from the native library of zstd, if the temporary directory does not allow it.
            tally.failed(name, e);
        }
        return false;
    }

    /** The entry goes first, so that no reader finds a table whose files are missing. */
    private void drop(StoredTable table) {
        String location = catalog.locationOf(table.name(), table.createdAt());
        catalog.remove(table.name(), location);
        catalog.files().deletePrefix(location + "/");
        services.operations().tables().dropped(table);
        LOG.atInfo().addKeyValue("table", table.name()).log("dropped a table");
    }
}
