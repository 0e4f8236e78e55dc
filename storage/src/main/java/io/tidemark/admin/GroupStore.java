package io.tidemark.admin;

import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.LruCache;
import io.tidemark.layout.GroupItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.queue.group.Group;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.queue.group.GroupId;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.retry.ConflictRetry;
import io.tidemark.topic.TopicConfigChange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and changes the configs and the lists of queues of groups. Thread-safe.
 *
 * <p>Every method throws {@link StoreUnavailableException} if the store fails. A change may then still apply, but not
 * after a later change of the group.
 */
public final class GroupStore {
    /** A process sees the change of another process after this time at the latest. */
    public static final Duration MAX_AGE = Duration.ofSeconds(30);

    private static final int MAX_CACHED_GROUPS = 10_000;
    private static final int GROUPS_PER_QUERY = 1_000;
    private static final int MAX_ATTEMPTS = 16;
    private static final Logger LOG = LoggerFactory.getLogger(GroupStore.class);

    private final ItemStore items;
    private final RuntimeEnvironment environment;
    private final LruCache<GroupId, Seen> cache = LruCache.ofVaryingEntries(MAX_CACHED_GROUPS, Seen::heapBytes);

    /** An item that was current at this time or later. */
    private record Seen(GroupItem item, Instant at) {
        int heapBytes() {
            Group group = item.group();
            return LruCache.SMALL_ENTRY_BYTES
                            * (1
                                    + group.config().overrides().size()
                                    + group.firstQueues().size())
                    + group.id().value().length()
                    + group.queues().values().stream()
                            .mapToInt(queue -> LruCache.SMALL_ENTRY_BYTES
                                    + queue.topic().value().length())
                            .sum();
        }

        /** A negative age means that the clock was set back. */
        boolean isRecent(Instant now) {
            return !now.isBefore(at) && now.isBefore(at.plus(MAX_AGE));
        }
    }

    public GroupStore(ItemStore items, RuntimeEnvironment environment) {
        this.items = items;
        this.environment = environment;
    }

    /** Reads the group from the store. */
    public Group fresh(GroupId id) {
        return read(id).group();
    }

    /** Returns the group as it was at most {@link #MAX_AGE} ago, with all changes that this process has made. */
    public Group recent(GroupId id) {
        Instant now = environment.clock().instant();
        return cache.get(id)
                .filter(seen -> seen.isRecent(now))
                .map(seen -> seen.item().group())
                .orElseGet(() -> fresh(id));
    }

    /** Returns the group as this process has last seen it, however long ago. Makes no request. */
    public Optional<Group> lastSeen(GroupId id) {
        return cache.get(id).map(seen -> seen.item().group());
    }

    /**
     * Returns the groups that have configs or queues, in the order of their ids. Reads them as the stream is consumed.
     * Logs and skips a damaged one.
     */
    public Stream<Group> all() {
        return from(Optional.empty());
    }

    /** Works like {@link #all}, but leaves out the groups before {@code first}. */
    public Stream<Group> from(Optional<GroupId> first) {
        return ItemIterator.stream(items, GroupItem.range(first, GROUPS_PER_QUERY), ItemQueryResult.ItemWithKey::new)
                .flatMap(entry -> decodeOrLog(entry).stream())
                .filter(group -> !group.isUnused());
    }

    /**
     * Works like {@link #all}, but returns only these groups, in no order. It makes one request, or for many ids those
     * of {@link #all}.
     */
    public Stream<Group> among(Set<GroupId> ids) {
        if (ids.isEmpty()) {
            return Stream.empty();
        }
        if (ids.size() > ItemStore.MAX_KEYS) {
            return all().filter(group -> ids.contains(group.id()));
        }
        return items.getAll(ids.stream().map(GroupItem::key).collect(Collectors.toSet())).entrySet().stream()
                .flatMap(entry ->
                        decodeOrLog(new ItemQueryResult.ItemWithKey(entry.getKey(), entry.getValue())).stream())
                .filter(group -> !group.isUnused());
    }

    /** Stores all of these changes or none. Returns the new configs, or the refusal of {@link GroupConfig#altered}. */
    public ResultOrError<GroupConfig> alterConfigs(GroupId id, List<TopicConfigChange> changes) {
        return change(id, group -> group.config().altered(changes).map(group::withConfig))
                .map(Group::config);
    }

    /**
     * Changes a group with a compare-and-set, and returns its new state or the refusal of {@code decide}.
     *
     * @param decide gets the stored state, and after a conflict the newer one. If it returns that state or a refusal,
     *     nothing is written.
     */
    public ResultOrError<Group> change(GroupId id, Function<Group, ResultOrError<Group>> decide) {
        return ConflictRetry.run(environment, MAX_ATTEMPTS, () -> tryChange(id, decide))
                .orElseThrow(() -> new StoreUnavailableException(
                        StoreUnavailableException.Effect.NONE,
                        StoreUnavailableException.Kind.THROTTLED,
                        "too many processes are changing the group " + id + " at the same time"));
    }

    private Optional<ResultOrError<Group>> tryChange(GroupId id, Function<Group, ResultOrError<Group>> decide) {
        GroupItem current = read(id);
        ResultOrError<Group> decision = decide.apply(current.group());
        boolean isDone = !(decision instanceof ResultOrError.Success<Group> changed)
                || changed.value().equals(current.group())
                || replace(current, current.next(changed.value()));
        return isDone ? Optional.of(decision) : Optional.empty();
    }

    private boolean replace(GroupItem current, GroupItem next) {
        Instant before = environment.clock().instant();
        ItemKey key = GroupItem.key(current.group().id());
        boolean isApplied = items.put(key, next.encode(), List.of(current.unchangedCondition()))
                instanceof ConditionalWriteResult.Applied;
        if (isApplied) {
            remember(new Seen(next, before));
        }
        return isApplied;
    }

    private GroupItem read(GroupId id) {
        Instant before = environment.clock().instant();
        ItemKey key = GroupItem.key(id);
        GroupItem item =
                items.get(key).map(stored -> GroupItem.decode(key, stored)).orElseGet(() -> GroupItem.absent(id));
        remember(new Seen(item, before));
        return item;
    }

    /** The reply to a slow read must not replace what a later write has left. */
    private void remember(Seen seen) {
        cache.merge(
                seen.item().group().id(),
                seen,
                (known, arrived) -> known.item().revision() > arrived.item().revision() ? known : arrived);
    }

    private static Optional<Group> decodeOrLog(ItemQueryResult.ItemWithKey entry) {
        try {
            return Optional.of(GroupItem.decode(entry.key(), entry.item()).group());
        } catch (UnreadableItemException e) {
            LOG.atError()
                    .addKeyValue("group", entry.key().sortKey())
                    .setCause(e)
                    .log("skipping a group that cannot be read");
            return Optional.empty();
        }
    }
}
