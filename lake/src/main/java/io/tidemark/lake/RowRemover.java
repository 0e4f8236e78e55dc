package io.tidemark.lake;

import io.tidemark.common.Bytes;
import io.tidemark.common.Sha256;
import io.tidemark.layout.ErasureRecord;
import io.tidemark.layout.RowRemoval;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.StoredTable;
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
 * Carries out the {@link RowRemoval}s of a table.
 *
 * <p>A request reads the data files in the order of their commits, so each copied or merged file comes after its cursor. It is
 * done when it has read all files, and the copy has passed its ends. It is deleted when no older snapshot is left, because until
 * then a rollback can bring its rows back.
 *
 * @param hasTopic whether the topic exists, so that more rows can come
 */
record RowRemover(RunContext run, StoredTable stored, boolean hasTopic, IcebergTable table) {
    private static final List<String> COLUMNS = List.of("kafka_partition", "kafka_offset", "kafka_key");
    private static final String HEADERS = "kafka_headers";
    private static final String FOREIGN_FILES =
            "Another program has added delete files, partitions or another format. Let it rewrite the files.";

    /** Returns why the table would keep rows that a request removes. */
    static Optional<String> obstacleIn(IcebergTable table) {
        TableMetadata metadata = table.metadata();
        boolean isForeign = metadata.currentSnapshot() != null
                && (metadata.spec().isPartitioned() || !FileRewriter.canRewrite(table, metadata));
        return isForeign ? Optional.of(FOREIGN_FILES) : keeperOfSnapshots(metadata, Long.MAX_VALUE);
    }

    private static Optional<String> keeperOfSnapshots(TableMetadata metadata, long before) {
        if (!IcebergTable.allowsDeletion(metadata)) {
            return Optional.of("The property gc.enabled=false keeps all old files. Remove it.");
        }
        return metadata.refs().entrySet().stream()
                .filter(ref -> !ref.getKey().equals("main")
                        && metadata.snapshot(ref.getValue().snapshotId()).sequenceNumber() < before)
                .map(ref -> "The tag or branch " + ref.getKey() + " keeps old files. Remove it.")
                .findFirst();
    }

    /** Makes at most one commit. Returns whether work is left. */
    boolean runOnce() {
        TableMetadata metadata = table.metadata();
        List<RowRemoval> all = new ArrayList<>(run.tables().removals(stored));
        all.replaceAll(request -> wasRolledBack(metadata, request) ? save(request.at("", 0)) : request);
        if (advance(metadata, all.stream().filter(request -> !request.isDone()).toList())) {
            return true;
        }
        for (RowRemoval request : all) {
            Optional<String> keeper = keeperOfSnapshots(metadata, request.snapshot());
            if (request.isDone()
                    && metadata.snapshots().stream().allMatch(each -> each.sequenceNumber() >= request.snapshot())) {
                run.tables().removed(request);
            } else if (keeper.isPresent() && !request.keyHash().isEmpty()) {
                throw new TableException("Erased rows stay. " + keeper.get());
            }
        }
        return false;
    }

    private static boolean wasRolledBack(TableMetadata metadata, RowRemoval request) {
        return Stream.ofNullable(metadata.currentSnapshot())
                .flatMap(current -> SnapshotPositions.ancestors(metadata, current).stream())
                .filter(ancestor -> ancestor.sequenceNumber() <= request.snapshot())
                .limit(1)
                .anyMatch(newest -> newest.sequenceNumber() < request.snapshot());
    }

    /**
     * What one pass over some data files has changed. It is not committed yet.
     *
     * @param cursor the position of the last file that it has read
     */
    private record Pass(List<DataFile> removed, List<DataFile> written, String cursor) {}

    /** Moves the requests that are furthest, so that new ones cannot hold them up. Returns false if none can move. */
    private boolean advance(TableMetadata metadata, List<RowRemoval> open) {
        if (open.isEmpty()) {
            return false;
        }
        CopyPosition position = table.position();
        TreeMap<String, DataFile> files = new TreeMap<>();
        IcebergTable.liveFiles(metadata, table.operations().io()).forEach(file -> files.put(positionOf(file), file));
        String last = files.isEmpty() ? "0" : files.lastKey();
        Optional<String> start = open.stream()
                .filter(request -> request.cursor().compareTo(last) < 0 || hasAllRows(position, request))
                .map(RowRemoval::cursor)
                .max(Comparator.naturalOrder());
        if (start.isEmpty()) {
            return false;
        }
        Pass pass = rewrite(metadata, files.tailMap(start.get(), false).values(), last, open);
        boolean isAtEnd = pass.cursor().equals(last);
        long snapshot = commit(metadata, pass, isAtEnd);
        for (RowRemoval request : open) {
            if (request.cursor().equals(start.get())) {
                boolean isDone = isAtEnd && hasAllRows(position, request);
                save(request.at(isDone ? RowRemoval.DONE : pass.cursor(), snapshot));
            }
        }
        return true;
    }

    /** Returns whether the table will get no more rows that a request removes. */
    private boolean hasAllRows(CopyPosition position, RowRemoval request) {
        // A request without a key is for the gap of a restore, which has no records to copy.
        return !hasTopic
                || request.keyHash().isEmpty()
                || IntStream.range(0, request.ends().size())
                        .allMatch(i -> position.nextOffset(i) >= request.ends().get(i));
    }

    /** Writes the files again that have rows of these requests, until the bytes of a commit or the time are used up. */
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

    /** Headers can be most of a file, so they are read only if a request has an origin. */
    private static Schema searchedColumns(Schema schema, List<RowRemoval> requests) {
        List<String> columns = new ArrayList<>(COLUMNS);
        if (requests.stream().anyMatch(request -> request.onlyFrom().isPresent())) {
            columns.add(HEADERS);
        }
        return schema.select(columns);
    }

    /** Returns the sequence number of the first snapshot without the rows that the pass has removed. */
    private long commit(TableMetadata metadata, Pass pass, boolean isAtEnd) {
        // An older snapshot can have the rows even if no file has them now. The commit lets such snapshots expire.
        if (metadata.currentSnapshot() != null && (isAtEnd || !pass.removed().isEmpty())) {
            table.expire(metadata.currentSnapshot().snapshotId(), pass.removed(), pass.written());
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
        boolean hasSalted = requests.stream().anyMatch(RowRemoval::isSalted);
        int[] at = COLUMNS.stream()
                .mapToInt(name -> TableSchema.positionOf(name, schema))
                .toArray();
        return row -> {
            ByteBuffer key = row.get(at[2], ByteBuffer.class);
            return hashesOf(key, hasSalted)
                    .flatMap(hash -> byHash.getOrDefault(hash, List.of()).stream())
                    .anyMatch(each -> each.covers(row.get(at[0], Integer.class), row.get(at[1], Long.class))
                            && each.onlyFrom()
                                    .map(name -> name.equals(originOf(row, schema)))
                                    .orElse(true));
        };
    }

    /** Returns each {@link RowRemoval#keyHash} by which a request can name a row with this key. */
    private Stream<Bytes> hashesOf(@Nullable ByteBuffer key, boolean withSalted) {
        if (key == null) {
            return Stream.of(Bytes.EMPTY);
        }
        Bytes hash = Sha256.of(key.duplicate());
        return withSalted
                ? Stream.of(Bytes.EMPTY, hash, ErasureRecord.salted(stored.topicId(), hash))
                : Stream.of(Bytes.EMPTY, hash);
    }

    private String originOf(StructLike row, Schema schema) {
        List<?> headers = row.get(TableSchema.positionOf(HEADERS, schema), List.class);
        return headers.stream()
                .map(StructLike.class::cast)
                .filter(header -> DeadLetterNames.QUEUE_ORIGIN_HEADER.equals(header.get(0, String.class)))
                .flatMap(header -> Stream.ofNullable(header.get(1, ByteBuffer.class)))
                .map(name -> StandardCharsets.UTF_8.decode(name.duplicate()).toString())
                .reduce(stored.topic().value(), (earlier, later) -> later);
    }

    private RowRemoval save(RowRemoval request) {
        run.tables().report(request);
        return request;
    }
}
