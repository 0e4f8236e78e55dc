package io.tidemark.table;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.common.Sha256;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.RowRemoval;
import io.tidemark.log.ReadableRange;
import io.tidemark.log.ReadableRangeReader;
import io.tidemark.table.TableStatus.State;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.TableColumns;
import io.tidemark.topic.TableProgress;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Describes, repairs and drops tables for users. Thread-safe.
 *
 * <p>If the store is unavailable, a method throws {@link io.tidemark.store.StoreUnavailableException}. The caller can
 * safely repeat the call.
 */
public final class TableAdmin {
    private final TableRegistry registry;
    private final TopicAdmin topics;
    private final ReadableRangeReader ranges;
    private final Executor executor;

    /** The part of a {@link TableStatus} that compares the table with the log. */
    private record Backlog(Optional<Long> lag, List<Long> nextOffsets, List<Long> endOffsets, int heldPartitions) {
        static Backlog unknown(int heldPartitions) {
            return new Backlog(Optional.empty(), List.of(), List.of(), heldPartitions);
        }
    }

    /** @param executor reads several partitions at once */
    public TableAdmin(TableRegistry registry, TopicAdmin topics, ReadableRangeReader ranges, Executor executor) {
        this.registry = registry;
        this.topics = topics;
        this.ranges = ranges;
        this.executor = executor;
    }

    /** Returns the table of this topic, also if the topic is deleted, or if no run has created the table yet. */
    public Optional<TableStatus> describe(TopicName name) {
        return status(name, topic(name), registry.find(name));
    }

    /** Returns the tables of the topics that {@code isWanted} accepts, in the order of the topic names. */
    public List<TableStatus> list(Predicate<TopicName> isWanted) {
        Map<String, StoredTable> tables = registry.all();
        Map<TopicName, Topic> live = new HashMap<>();
        topics.all().forEach(topic -> live.put(topic.name(), topic));
        Set<TopicName> names = new TreeSet<>();
        tables.values().forEach(table -> names.add(table.topic()));
        live.values().stream()
                .filter(topic -> topic.config().isTableEnabled())
                .forEach(topic -> names.add(topic.name()));
        return names.stream()
                .filter(isWanted)
                .flatMap(name -> status(
                        name,
                        Optional.ofNullable(live.get(name)),
                        Optional.ofNullable(tables.get(StoredTable.nameFor(name))))
                        .stream())
                .toList();
    }

    /**
     * Disables the table of this topic, and asks the next run to delete it. If the table belongs to an earlier topic
     * with this name, the configs of today's topic stay, so that its own table can start.
     *
     * @return false if the topic has no table; or an error of {@link TopicAdmin#alterConfigs}
     */
    public ResultOrError<Boolean> drop(TopicName name) {
        Optional<StoredTable> table = tableOf(name);
        Optional<Topic> enabled = topic(name)
                .filter(topic -> topic.config().isTableEnabled())
                .filter(topic -> table.isEmpty() || table.get().belongsTo(topic));
        if (enabled.isEmpty()) {
            table.ifPresent(registry::requestDrop);
            return ResultOrError.of(table.isPresent());
        }
        // Disable first: after a crash between the two writes, a run would otherwise drop the table and fill it again.
        return topics.alterConfigs(name, List.of(TopicConfigChange.reset(TopicConfig.TABLE_ENABLE)))
                .map(_ -> {
                    tableOf(name).ifPresent(registry::requestDrop);
                    return true;
                });
    }

    /**
     * Asks the next runs to replace the columns that Spark refuses. A table that is not created yet has none.
     *
     * @return false if the topic has no table
     */
    public boolean repair(TopicName name) {
        Optional<StoredTable> table = tableOf(name);
        table.filter(found ->
                        !found.dropping() && found.progress().metadataLocation().isPresent())
                .ifPresent(registry::requestRepair);
        return table.isPresent() || describe(name).isPresent();
    }

    /**
     * Asks the next runs to remove the rows of a key. The table of an earlier topic with this name loses them too.
     *
     * @param ends for each partition, the offset from which rows stay
     * @return the table, unless there is none or it is being dropped
     */
    public Optional<StoredTable> erase(
            TopicName name, Optional<Topic> live, Bytes key, String origin, List<Long> ends) {
        Optional<StoredTable> found = tableOf(name).filter(table -> !table.dropping());
        // Without a table, the erasure is still recorded, because a restore can bring a dropped table back.
        found.map(StoredTable::topicId).or(() -> live.map(Topic::id)).ifPresent(id -> {
            List<Long> own = live.map(Topic::id).equals(Optional.of(id)) ? ends : List.of();
            if (found.isPresent()) {
                Bytes hash = Sha256.of(key.asByteBuffer());
                registry.request(
                        new RowRemoval(id, hash, Optional.empty(), Optional.of(origin), 0, own, RowRemoval.START, 0));
            }
            registry.recordErasure(name, id, key, origin, own);
        });
        return found;
    }

    private Optional<StoredTable> tableOf(TopicName name) {
        return registry.find(name).filter(table -> table.topic().equals(name));
    }

    private Optional<Topic> topic(TopicName name) {
        return topics.describe(name).toOptional();
    }

    private Optional<TableStatus> status(TopicName name, Optional<Topic> topic, Optional<StoredTable> stored) {
        Optional<Topic> enabled = topic.filter(each -> each.config().isTableEnabled());
        Optional<StoredTable> table = stored.filter(each -> each.topic().equals(name));
        Optional<StoredTable> inTheWay =
                enabled.flatMap(each -> stored.filter(other -> !other.dropping() && !other.belongsTo(each)));
        if (inTheWay.isPresent()) {
            TableProgress shown = table.map(StoredTable::progress).orElse(TableProgress.NONE);
            String reason = TableRegistry.whyBlocked(inTheWay.get(), enabled.orElseThrow());
            int held = backlog(enabled.orElseThrow(), TableProgress.NONE).heldPartitions();
            return Optional.of(
                    status(name, State.BLOCKED, shown.withError(reason), Backlog.unknown(held), shown.columns()));
        }
        if (table.isEmpty()) {
            return enabled.map(each -> withTopic(each, TableProgress.NONE));
        }
        StoredTable own = table.get();
        if (own.dropping()) {
            return Optional.of(withoutTopic(name, State.DROPPING, own.progress()));
        }
        return Optional.of(topic.filter(own::belongsTo)
                .map(each -> withTopic(each, own.progress()))
                .orElseGet(() -> withoutTopic(name, State.TOPIC_DELETED, own.progress())));
    }

    private TableStatus withTopic(Topic topic, TableProgress progress) {
        State state = topic.config().isTableEnabled() ? State.ACTIVE : State.PAUSED;
        return status(
                topic.name(),
                state,
                progress,
                backlog(topic, progress),
                topic.config().tableColumns());
    }

    private static TableStatus withoutTopic(TopicName name, State state, TableProgress progress) {
        return status(name, state, progress, Backlog.unknown(0), progress.columns());
    }

    private static TableStatus status(
            TopicName name, State state, TableProgress progress, Backlog backlog, TableColumns columns) {
        return new TableStatus(
                name,
                state,
                progress.metadataLocation(),
                backlog.lag(),
                columns,
                progress.missedOffsets(),
                progress.error(),
                progress.derivedColumns(),
                backlog.nextOffsets(),
                backlog.endOffsets(),
                backlog.heldPartitions(),
                progress.refusedColumns(),
                progress.rowsWithError());
    }

    private Backlog backlog(Topic topic, TableProgress progress) {
        Map<TopicPartition, Long> next = new HashMap<>();
        for (int partition = 0; partition < topic.partitionCount(); partition++) {
            next.put(new TopicPartition(topic.name(), partition), progress.nextOffset(partition));
        }
        Map<TopicPartition, ResultOrError<ReadableRange>> read = ranges.read(next);
        List<Long> nextOffsets = new ArrayList<>();
        List<Long> endOffsets = new ArrayList<>();
        long lag = 0;
        for (int partition = 0; partition < topic.partitionCount(); partition++) {
            if (!(read.get(new TopicPartition(topic.name(), partition))
                    instanceof ResultOrError.Success<ReadableRange> found)) {
                return Backlog.unknown(0);
            }
            ReadableRange range = found.value();
            nextOffsets.add(
                    Math.max(progress.nextOffset(partition), range.offsets().logStartOffset()));
            endOffsets.add(range.endOfRecords());
            lag += range.lagOf(progress.nextOffset(partition));
        }
        List<Integer> behind = IntStream.range(0, topic.partitionCount())
                .filter(partition -> nextOffsets.get(partition) < endOffsets.get(partition))
                .boxed()
                .toList();
        List<Boolean> holds =
                ParallelTaskRunner.map(executor, behind, partition -> registry.holds(topic, partition, progress));
        return new Backlog(Optional.of(lag), nextOffsets, endOffsets, Collections.frequency(holds, true));
    }
}
