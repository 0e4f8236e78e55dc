package io.tidemark.lake;

import io.tidemark.Log;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.table.TableRegistry;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * What the tables of one run share.
 *
 * @param sweeps when each table was last swept, by name. It outlives the run.
 */
record RunContext(
        Log log,
        TableRegistry tables,
        SchemaLookup schemas,
        TableCatalog catalog,
        Clock clock,
        Lake.Limits limits,
        Map<String, Instant> sweeps,
        BooleanSupplier hasTime,
        RunTally tally) {}
