package io.tidemark.lake;

import io.tidemark.common.Bytes;
import io.tidemark.common.Sha256;
import io.tidemark.layout.ErasureRecord;
import io.tidemark.layout.RowRemoval;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.TopicId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.io.CloseableIterable;
import org.jspecify.annotations.Nullable;

/**
 * Removes rows from an Iceberg table, as its {@link RowRemoval} requests demand.
 *
 * <p>A request processes the data files in commit order, and stores its progress in a cursor. A file that is added
 * later, by the copy from the topic or by a file merge, therefore always comes after the cursor. The request is done
 * when it has processed all files, and the copy from the topic has passed the request's end offsets. It is deleted only
 * when all older snapshots have expired, because until then a rollback of the table can bring the rows back.
 *
 * @param hasTopic whether the topic still exists, so that more rows can arrive
 */
record RowRemover(RunContext run, StoredTable stored, boolean hasTopic, IcebergTable table) {
    private static final List<String> COLUMNS = List.of("kafka_partition", "kafka_offset", "kafka_key");
    private static final String HEADERS = "kafka_headers";

    /**
     * The last position of a table without data files. It sorts after {@link RowRemoval#START}, so that a new request
     * still makes one pass, and before the position of any file that is added later.
     */
    private static final String END_OF_EMPTY_TABLE = "0";

    private static final String FOREIGN_FILES =
            "Another program has added delete files, partitions or another file format."
                    + " Rewrite the files with that program.";

    /** Returns the reason why removed rows would survive in this table, or empty if there is none. */
    static Optional<String> obstacleIn(IcebergTable table) {
        TableMetadata metadata = table.metadata();
        boolean isForeign = metadata.currentSnapshot() != null
                && (metadata.spec().isPartitioned() || !FileRewriter.canRewrite(table, metadata));
        return isForeign ? Optional.of(FOREIGN_FILES) : keeperOfSnapshots(metadata, Long.MAX_VALUE);
    }

    private static Optional<String> keeperOfSnapshots(TableMetadata metadata, long before) {
        if (!IcebergTable.allowsDeletion(metadata)) {
            return Optional.of("The property gc.enabled=false prevents old files from being deleted. Remove it.");
        }
        return metadata.refs().entrySet().stream()
                .filter(ref -> !ref.getKey().equals("main")
                        && metadata.snapshot(ref.getValue().snapshotId()).sequenceNumber() < before)
                .map(ref -> "The tag or branch " + ref.getKey() + " prevents old files from being deleted. Remove it.")
                .findFirst();
    }

    /** Works on the requests, with at most one commit. Returns whether work is left. */
    boolean runOnce() {
        TableMetadata metadata = table.metadata();
        List<RowRemoval> all = new ArrayList<>(run.tables().removals(stored));
        all.replaceAll(request -> {
            if (wasRolledBack(metadata, request)) {
                return save(request.at(RowRemoval.START, 0));
            }
            return request;
        });
        boolean hasAdvanced = advance(
                metadata, all.stream().filter(request -> !request.isDone()).toList());
        if (hasAdvanced) {
            return true;
        }
        all.forEach(request -> deleteIfFinished(metadata, request));
        return false;
    }

    /**
     * Deletes a request once no snapshot can contain its rows. Fails if something keeps snapshots with erased rows from
     * expiring. The rows of a restore's gap are not confidential, so they may stay in old snapshots.
     */
    private void deleteIfFinished(TableMetadata metadata, RowRemoval request) {
        long clean = request.cleanSequenceNumber();
        Optional<String> keeper = keeperOfSnapshots(metadata, clean);
        if (request.isDone() && metadata.snapshots().stream().allMatch(each -> each.sequenceNumber() >= clean)) {
            run.tables().removed(request);
        } else if (keeper.isPresent() && request.isErasure()) {
            throw new TableException("Erased rows are still stored. " + keeper.get());
        }
    }

    /**
     * Returns whether the table was rolled back past the request's progress. The history of the current snapshot then
     * skips the request's clean snapshot, and has an older one. If the history does not reach back that far, the old
     * snapshots have merely expired.
     */
    private static boolean wasRolledBack(TableMetadata metadata, RowRemoval request) {
        Snapshot current = metadata.currentSnapshot();
        if (current == null) {
            return false;
        }
        List<Snapshot> newestFirst = SnapshotPositions.ancestors(metadata, current);
        for (Snapshot ancestor : newestFirst) {
            if (ancestor.sequenceNumber() <= request.cleanSequenceNumber()) {
                return ancestor.sequenceNumber() != request.cleanSequenceNumber();
            }
        }
        return false;
    }

    /**
     * The uncommitted changes of one pass over some data files.
     *
     * @param cursor the position of the last file that it has read
     */
    private record Pass(List<DataFile> removed, List<DataFile> written, String cursor) {}

    /**
     * Advances the requests whose cursor is furthest ahead, so that a stream of new requests cannot starve them.
     * Returns false if no request can advance.
     */
    private boolean advance(TableMetadata metadata, List<RowRemoval> open) {
        if (open.isEmpty()) {
            return false;
        }
        CopyPosition position = table.position();
        TreeMap<String, DataFile> files = new TreeMap<>();
        IcebergTable.liveFiles(metadata, table.operations().io()).forEach(file -> files.put(positionOf(file), file));
        String last = files.isEmpty() ? END_OF_EMPTY_TABLE : files.lastKey();
        Optional<String> start = open.stream()
                .filter(request -> request.cursor().compareTo(last) < 0 || hasAllRows(position, request))
                .map(RowRemoval::cursor)
                .max(Comparator.naturalOrder());
        if (start.isEmpty()) {
            return false;
        }
        Pass pass = rewrite(metadata, files.tailMap(start.get(), false).values(), last, open);
        boolean isAtEnd = pass.cursor().equals(last);
        long cleanSequenceNumber = commit(metadata, pass, isAtEnd);
        // The pass has removed the rows of all open requests, so that a file is not rewritten once for each. But a
        // request whose cursor is further back still has earlier files to process, so its cursor must stay.
        for (RowRemoval request : open) {
            if (request.cursor().equals(start.get())) {
                boolean isDone = isAtEnd && hasAllRows(position, request);
                save(request.at(isDone ? RowRemoval.DONE : pass.cursor(), cleanSequenceNumber));
            }
        }
        return true;
    }

    /** Returns whether all rows that the request removes have already been copied to the table. */
    private boolean hasAllRows(CopyPosition position, RowRemoval request) {
        // The offset gap of a restore has no records left to copy.
        return !hasTopic
                || !request.isErasure()
                || IntStream.range(0, request.ends().size())
                        .allMatch(i -> position.nextOffset(i) >= request.ends().get(i));
    }

    /**
     * Rewrites each file that contains rows to remove, without those rows. Stops when the byte limit of a commit is
     * reached, or the time is over.
     */
    private Pass rewrite(TableMetadata metadata, Collection<DataFile> files, String last, List<RowRemoval> requests) {
        Schema schema = metadata.schema();
        Schema searched = searchedColumns(schema, requests);
        Predicate<StructLike> isFound = matcher(searched, requests);
        Predicate<StructLike> stays = matcher(schema, requests).negate();
        List<DataFile> removed = new ArrayList<>();
        List<DataFile> written = new ArrayList<>();
        Instant now = run.clock().instant();
        long bytes = 0;
        for (DataFile file : files) {
            if (!FileRewriter.canRead(file) || !FileRewriter.canRewrite(table, metadata)) {
                throw new TableException("Cannot remove rows. " + FOREIGN_FILES);
            }
            if (hasRows(file, searched, isFound)) {
                removed.add(file);
                FileRewriter.write(table, schema, List.of(file), now, stays, () -> true)
                        .ifPresent(written::add);
            }
            bytes += file.fileSizeInBytes();
            if (bytes >= run.limits().bytesPerCommit() || !run.hasTime().getAsBoolean()) {
                return new Pass(removed, written, positionOf(file));
            }
        }
        return new Pass(removed, written, last);
    }

    /**
     * Returns the columns that are needed to find the rows. Headers can make up most of a file, so they are included
     * only if a request depends on the source topic of dead letters.
     */
    private static Schema searchedColumns(Schema schema, List<RowRemoval> requests) {
        List<String> columns = new ArrayList<>(COLUMNS);
        if (requests.stream().anyMatch(request -> request.onlyFrom().isPresent())) {
            columns.add(HEADERS);
        }
        return schema.select(columns);
    }

    /** Commits the pass, and returns the sequence number of the first snapshot without the removed rows. */
    private long commit(TableMetadata metadata, Pass pass, boolean isAtEnd) {
        // Commit at the end even if no file has changed. An older snapshot can still contain the rows, and the commit
        // lets it expire.
        if (metadata.currentSnapshot() != null && (isAtEnd || !pass.removed().isEmpty())) {
            table.removeRows(metadata.currentSnapshot().snapshotId(), pass.removed(), pass.written());
        }
        Snapshot clean = table.metadata().currentSnapshot();
        return clean == null ? 0 : clean.sequenceNumber();
    }

    /** Returns a string that sorts the data files in the order of their commits. */
    private static String positionOf(DataFile file) {
        return String.format(Locale.ROOT, "%020d/%s", file.fileSequenceNumber(), file.location());
    }

    private boolean hasRows(DataFile file, Schema schema, Predicate<StructLike> isWanted) {
        try (CloseableIterable<StructLike> rows = table.read(file, schema)) {
            return CloseableIterable.filter(rows, isWanted).iterator().hasNext();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Predicate<StructLike> matcher(Schema schema, List<RowRemoval> requests) {
        Map<Bytes, List<RowRemoval>> byHash = requests.stream().collect(Collectors.groupingBy(RowRemoval::keyHash));
        Set<TopicId> salts =
                requests.stream().flatMap(request -> request.salt().stream()).collect(Collectors.toSet());
        int[] at = COLUMNS.stream()
                .mapToInt(name -> TableSchema.positionOf(name, schema))
                .toArray();
        return row -> {
            ByteBuffer key = row.get(at[2], ByteBuffer.class);
            return hashesOf(key, salts)
                    .flatMap(hash -> byHash.getOrDefault(hash, List.of()).stream())
                    .anyMatch(each -> each.covers(row.get(at[0], Integer.class), row.get(at[1], Long.class))
                            && each.onlyFrom()
                                    .map(name -> name.equals(originOf(row, schema)))
                                    .orElse(true));
        };
    }

    /** Returns all values of {@link RowRemoval#keyHash} that match a row with this key. */
    private static Stream<Bytes> hashesOf(@Nullable ByteBuffer key, Set<TopicId> salts) {
        if (key == null) {
            return Stream.of(RowRemoval.ALL_KEYS);
        }
        Bytes hash = Sha256.of(key.duplicate());
        return Stream.concat(
                Stream.of(RowRemoval.ALL_KEYS, hash), salts.stream().map(salt -> ErasureRecord.salted(salt, hash)));
    }

    /**
     * Returns the topic that a row came from. Only the header of queues counts, because only their dead-letter topics
     * are shared by several source topics. If it is repeated, the last one counts, as it does for Kafka's clients. A
     * row without it is not a dead letter of a queue, but was written directly to the table's own topic.
     */
    private String originOf(StructLike row, Schema schema) {
        List<?> headers = row.get(TableSchema.positionOf(HEADERS, schema), List.class);
        return headers.stream()
                .map(StructLike.class::cast)
                .filter(header -> DeadLetterNames.QUEUE_ORIGIN.topic().equals(header.get(0, String.class)))
                .flatMap(header -> Stream.ofNullable(header.get(1, ByteBuffer.class)))
                .map(name -> StandardCharsets.UTF_8.decode(name.duplicate()).toString())
                .reduce(stored.topic().value(), (_, later) -> later);
    }

    private RowRemoval save(RowRemoval request) {
        run.tables().report(request);
        return request;
    }
}
