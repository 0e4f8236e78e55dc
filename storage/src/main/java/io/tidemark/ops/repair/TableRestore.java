package io.tidemark.ops.repair;

import io.tidemark.concurrent.ParallelLoop;
import io.tidemark.layout.BucketMark;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.MaintenancePause;
import io.tidemark.layout.ObjectId;
import io.tidemark.store.Backups;
import io.tidemark.store.RuntimeEnvironment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/**
 * Restores a table to an earlier time, as a new table. The name of that table follows from the time, so a second run finds
 * the work of the first one, and nothing else needs to be stored.
 *
 * @param purpose a word for the name, so that tables for different uses never meet
 * @param time a whole second
 */
public record TableRestore(String table, String purpose, Instant time) {
    private static final int MAX_NAME_LENGTH = 255;
    private static final int LISTS_AT_ONCE = 32;
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    private static final DateTimeFormatter IN_NAME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** What a restore waits for. */
    public enum Wait {
        /** The backups do not have the last minutes yet. */
        BACKUP,
        TABLE
    }

    /** Returns the name of the new table. Where it would be too long, a checksum replaces the end of the old name. */
    public String newTable() {
        String suffix = "-" + purpose + "-" + IN_NAME.format(time);
        if (table.length() + suffix.length() <= MAX_NAME_LENGTH) {
            return table + suffix;
        }
        CRC32 checksum = new CRC32();
        checksum.update(table.getBytes(StandardCharsets.UTF_8));
        String end = "-%08x%s".formatted(checksum.getValue(), suffix);
        return table.substring(0, MAX_NAME_LENGTH - end.length()) + end;
    }

    /** Returns the restore that has made a table with this name from another one, if the name shows that. */
    public static Optional<TableRestore> ofNewTable(String newTable, String table, String purpose) {
        try {
            Instant time = IN_NAME.parse(newTable.substring(newTable.lastIndexOf('-') + 1), Instant::from);
            return Optional.of(new TableRestore(table, purpose, time))
                    .filter(restore -> restore.newTable().equals(newTable));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    /**
     * Begins the restore unless the new table exists, and waits until that table is ready.
     *
     * @param progress is called before each pause
     * @throws RepairException if the table cannot be restored to this time
     */
    public void run(Backups backups, RuntimeEnvironment environment, Consumer<Wait> progress) {
        // After this time, maintenance deletes objects again.
        Instant end = environment.clock().instant().plus(MaintenancePause.LENGTH);
        Backups.TableState state = backups.stateOf(newTable());
        while (state != Backups.TableState.READY) {
            if (!environment.clock().instant().isBefore(end)) {
                throw new RepairException("the table " + newTable()
                        + " is not ready, and the maintenance pause has expired. Run the command again immediately.");
            }
            boolean hasBegun = state == Backups.TableState.CHANGING
                    || tryToBegin(backups, environment.clock().instant());
            progress.accept(hasBegun ? Wait.TABLE : Wait.BACKUP);
            environment.sleeper().sleep(POLL_INTERVAL);
            state = backups.stateOf(newTable());
        }
    }

    /**
     * Brings back the objects that were deleted since the time. A list gives one page after the other, so the prefixes are listed
     * side by side.
     *
     * @param progress gets the number of removed delete markers, on one thread at a time
     * @return that number; empty if the bucket has never had versioning
     */
    public Optional<Long> bringBackObjects(
            Backups backups, boolean withTables, Executor executor, LongConsumer progress) {
        // These are back already, so this call only finds out whether the bucket has versions.
        Optional<Long> marks = backups.removeDeleteMarkers(BucketMark.KEY_PREFIX, time, _ -> {});
        List<String> prefixes = new ArrayList<>(withTables ? List.of("tables/") : List.of());
        IntStream.range(0, 16).forEach(digit -> prefixes.add(LogSegment.KEY_PREFIX + Integer.toHexString(digit)));
        IntStream.range(0, ObjectId.PREFIX_COUNT).forEach(number -> prefixes.add(ObjectId.keyPrefix(number)));
        Map<String, Long> counts = new HashMap<>();
        new ParallelLoop(executor, LISTS_AT_ONCE)
                .forEach(
                        marks.isEmpty() ? List.of() : prefixes,
                        prefix -> backups.removeDeleteMarkers(prefix, time, count -> {
                            synchronized (counts) {
                                counts.put(prefix, count);
                                progress.accept(counts.values().stream().reduce(0L, Long::sum));
                            }
                        }));
        return marks.map(first -> counts.values().stream().reduce(first, Long::sum));
    }

    /** Returns false if the backups have not reached the time yet. */
    private boolean tryToBegin(Backups backups, Instant now) {
        Backups.Window window = backups.window()
                .orElseThrow(() -> new RepairException("the table " + table
                        + " does not have point-in-time recovery enabled, so it cannot be restored."
                        + " The next `terraform apply` enables it, but only for later times."
                        + " If you have another kind of backup, see"
                        + " docs/reference/recovery.md#restore-manually."));
        String possible = " The table " + table + " can be restored to a time from "
                + window.earliest().plusMillis(999).truncatedTo(ChronoUnit.SECONDS) + " to "
                + now.truncatedTo(ChronoUnit.SECONDS) + ".";
        if (time.isBefore(window.earliest())) {
            throw new RepairException(
                    time + " is before the oldest backup." + possible + " If an earlier restore created this table, see"
                            + " docs/backup-and-restore.md#restore-a-second-time.");
        }
        if (time.isAfter(now)) {
            throw new RepairException(time + " is in the future. Check the time zone." + possible);
        }
        if (time.isAfter(window.latest())) {
            return false;
        }
        backups.beginRestore(newTable(), time);
        return true;
    }
}
