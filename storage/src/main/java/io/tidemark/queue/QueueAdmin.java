package io.tidemark.queue;

import io.tidemark.admin.GroupStore;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.delivery.DeadLetterTopics;
import io.tidemark.delivery.SeekEffect;
import io.tidemark.delivery.SubscriptionCreator;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ShareItem;
import io.tidemark.log.PartitionFetcher;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.queue.group.Group;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.queue.group.GroupConfigKey;
import io.tidemark.queue.group.GroupId;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Creates, describes, moves, deletes and lists queues. All of it works while workers run. After an error, repeat the
 * call. Thread-safe.
 *
 * <p>The entry in the group's item decides whether a queue exists. It is written before the share items, and removed
 * before them.
 */
public final class QueueAdmin {
    /** What a group gets with its first queue from the HTTP API, and with a function, unless it has chosen. */
    public static final List<TopicConfigChange> SAFE_DEFAULTS = List.of(
            TopicConfigChange.set(GroupConfigKey.SHARE_ISOLATION_LEVEL.configName(), "read_committed"),
            retryBackoff(Duration.ofSeconds(10)));

    private static final int TOPICS_AT_ONCE = 8;

    private static final Set<KafkaError> GONE =
            Set.of(KafkaError.RESOURCE_NOT_FOUND, KafkaError.UNKNOWN_TOPIC_OR_PARTITION);

    private final TopicAndPartitionFinder topics;
    private final GroupStore groups;
    private final PartitionReader reader;
    private final PartitionFetcher fetcher;
    private final PartitionHeadStore heads;
    private final DeadLetterTopics deadLetterTopics;
    private final QueueFinder queues;
    private final ShareStore shares;
    private final WorkFinder work;
    private final ShareCache cache;
    private final RuntimeEnvironment environment;

    /** @param isNew false if the queue existed before */
    public record Created(QueueStatus status, boolean isNew) {}

    private enum Mode {
        EXACT,
        DELETED_IS_START,
        FORWARD_ONLY
    }

    QueueAdmin(
            QueueService.LogAccess log,
            QueueFinder queues,
            ShareStore shares,
            WorkFinder work,
            ShareCache cache,
            RuntimeEnvironment environment) {
        this.topics = log.topics();
        this.groups = log.groups();
        this.reader = log.reader();
        this.fetcher = log.fetcher();
        this.heads = log.heads();
        this.deadLetterTopics = log.deadLetterTopics();
        this.queues = queues;
        this.shares = shares;
        this.work = work;
        this.cache = cache;
        this.environment = environment;
    }

    /** Returns the configs that give a group dead letters with content, in the topic {@code dlq.<group id>}. */
    public static List<TopicConfigChange> deadLetterDefaults(GroupId group) {
        return List.of(
                TopicConfigChange.set(
                        GroupConfigKey.DEAD_LETTER_TOPIC.configName(), DeadLetterNames.forGroup(group.value())),
                TopicConfigChange.set(GroupConfigKey.DEAD_LETTER_COPY.configName(), "true"));
    }

    /** Returns the config that lets a failed record wait. */
    public static TopicConfigChange retryBackoff(Duration wait) {
        return TopicConfigChange.set(GroupConfigKey.RETRY_BACKOFF.configName(), Long.toString(wait.toMillis()));
    }

    /**
     * Creates a queue. If it exists, changes nothing. So each worker may call this when it starts. As in Kafka, its
     * dead letters go to the topic of its group, unless {@link #createSeparate} has created a queue of that group.
     *
     * @param start as in {@link QueueEntry#start}; empty for the group's {@code share.auto.offset.reset}
     * @param defaults configs that the group gets together with the queue, unless it has set them
     */
    public ResultOrError<Created> create(QueueName name, Optional<Long> start, List<TopicConfigChange> defaults) {
        return create(
                name,
                start,
                defaults,
                (before, after) ->
                        ResultOrError.of(after.separatesDeadLetters() ? withFirstQueuesChosen(before, after) : after));
    }

    /**
     * Works like {@link #create}, but a queue that is not the first of its group gets a dead-letter topic of its own.
     * From then on, that also holds for the queues that {@link #create} adds to the group.
     *
     * @param checkWrite sees that topic before the queue is stored. If it fails, the creation fails.
     */
    public ResultOrError<Created> createSeparate(
            QueueName name,
            Optional<Long> start,
            List<TopicConfigChange> defaults,
            Function<TopicName, ResultOrError<?>> checkWrite) {
        return create(name, start, defaults, (before, after) -> {
            if (after.isDeadLetterTopic(name.topic())) {
                return ResultOrError.of(after);
            }
            Group separate = withFirstQueuesChosen(before, after.withSeparateDeadLetters());
            Optional<TopicName> deadLetters = separate.deadLetterTopicOf(name.topic());
            if (deadLetters.isEmpty() || deadLetters.equals(separate.config().deadLetterTopic())) {
                return ResultOrError.of(separate);
            }
            return checkWrite.apply(deadLetters.get()).map(_ -> separate);
        });
    }

    /** @param finish gets the group without and with a new queue, and returns the group to store */
    private ResultOrError<Created> create(
            QueueName name,
            Optional<Long> start,
            List<TopicConfigChange> defaults,
            BiFunction<Group, Group, ResultOrError<Group>> finish) {
        long queueId = environment.random().nextLong();
        return PartitionErrorConverter.guard(
                        name.topic(),
                        () -> topics.topicNow(name.topic(), List.of())
                                .then(topic -> groups.change(name.group(), group -> {
                                    if (group.queue(topic.id()).isPresent()) {
                                        return ResultOrError.of(group);
                                    }
                                    return withQueue(group, topic, queueId, start, defaults)
                                            .then(changed -> finish.apply(group, changed));
                                })))
                .then(_ -> queues.withFresh(
                        name,
                        List.of(),
                        queue -> ResultOrError.of(
                                new Created(status(queue), queue.entry().queueId() == queueId))));
    }

    private ResultOrError<Group> withQueue(
            Group group, Topic topic, long queueId, Optional<Long> start, List<TopicConfigChange> defaults) {
        GroupConfig config = group.config();
        long chosen =
                start.orElseGet(() -> config.queueStart(environment.clock().instant()));
        return SubscriptionCreator.checkStart(chosen, environment.clock())
                .then(_ -> config.altered(config.notSetAmong(defaults)))
                .map(group::withConfig)
                .then(configured ->
                        configured.withQueue(new QueueEntry(topic.id(), topic.name(), queueId, chosen, false)));
    }

    /** Changes the configs of a group. If that turns dead letters on, each queue gets a separate topic for them. */
    public ResultOrError<Group> configureSeparate(GroupId id, List<TopicConfigChange> changes) {
        return groups.change(
                id,
                before -> before.config().altered(changes).map(config -> {
                    boolean turnsOn = before.config().deadLetterTopic().isEmpty()
                            && config.deadLetterTopic().isPresent();
                    Group after = before.withConfig(config);
                    return turnsOn ? withFirstQueuesChosen(before, after) : after;
                }));
    }

    /**
     * If the changed group has queues on several topics, reserves its dead-letter topic for the queues that have used it
     * so far. If it had none, one of the earlier queues gets it.
     */
    private Group withFirstQueuesChosen(Group before, Group after) {
        if (!after.firstQueues().isEmpty() || after.queues().size() < 2) {
            return after;
        }
        List<QueueEntry> sources = after.queues().values().stream()
                .filter(queue -> !after.isDeadLetterTopic(queue.topic()) && hasTopic(queue))
                .toList();
        if (sources.size() < 2) {
            return after;
        }
        List<TopicName> earlier = sources.stream()
                .filter(queue -> before.queue(queue.topicId()).isPresent())
                .map(QueueEntry::topic)
                .sorted()
                .toList();
        boolean hadDeadLetters = before.config().deadLetterTopic().isPresent();
        return after.withFirstQueues(hadDeadLetters ? earlier : List.of(earlier.getFirst()));
    }

    private boolean sharesDeadLetters(Group group, TopicName topic, TopicName deadLetters) {
        return group.queues().values().stream()
                .filter(other -> !other.topic().equals(topic))
                .anyMatch(other ->
                        group.deadLetterTopicOf(other.topic()).equals(Optional.of(deadLetters)) && hasTopic(other));
    }

    /**
     * Returns how many dead letters the queue has in its dead-letter topic; empty if that is unknown. Throws if the
     * store fails.
     */
    public Optional<Long> countDeadLetters(QueueName name, TopicName deadLetters) {
        if (topics.topicNow(deadLetters, List.of()) instanceof ResultOrError.Success<Topic> found
                && topics.topic(name.topic(), List.of()) instanceof ResultOrError.Success<Topic> source) {
            boolean isShared = sharesDeadLetters(groups.recent(name.group()), name.topic(), deadLetters);
            DeadLetterCounter counter = new DeadLetterCounter(source.value(), name.group(), isShared);
            return heads.read(found.value().partition(0))
                    .flatMap(head -> counter.count(fetcher, found.value(), head.offsets()));
        }
        // A topic that only a config names does not exist before its first dead letter.
        return Optional.of(0L);
    }

    /**
     * Creates the topic for the dead letters of a queue, so that a queue and an alarm can be put on it before the first
     * dead letter. Throws if the store fails. A refusal, as while another request creates it, is left to that dead
     * letter.
     */
    public void createDeadLetterTopic(QueueStatus queue) {
        queue.deadLetterTopic()
                .filter(name -> topics.topicNow(name, List.of()) instanceof ResultOrError.Failure)
                .ifPresent(deadLetterTopics::createTopic);
    }

    public ResultOrError<QueueStatus> describe(QueueName name) {
        return queues.withFresh(name, List.of(), queue -> ResultOrError.of(status(queue)));
    }

    private Stream<SharedPartition> partitions(OpenQueue queue) {
        ShareItem ofAddedPartition = ShareItem.startingAt(0, queue.entry().queueId(), 0, 0);
        return shares.read(queue, queue.partitions()).stream()
                .map(stored -> stored.shared()
                        .orElseGet(() -> new SharedPartition(queue, stored.number(), stored.head(), ofAddedPartition)));
    }

    private QueueStatus status(OpenQueue queue) {
        List<QueueStatus.Partition> partitions = partitions(queue)
                .map(each -> QueueStatus.Partition.of(
                        each.number(),
                        each.head().offsets(),
                        each.share(),
                        shares.plan(each).waiting()))
                .toList();
        return new QueueStatus(
                queue.name(),
                queue.topic().id(),
                queue.deadLetterTopic(),
                queue.config().retryBackoff(),
                partitions);
    }

    /** Measures the lag as a time. That reads the index of each partition that has a lag. */
    public QueueAges ages(QueueStatus queue) {
        return new QueueAges(ParallelTaskRunner.map(
                environment.executor(),
                QueueFinder.WRITES_AT_ONCE,
                queue.partitions(),
                partition -> partition.lag() == 0 ? Optional.of(Duration.ZERO) : age(queue, partition)));
    }

    private Optional<Duration> age(QueueStatus queue, QueueStatus.Partition partition) {
        return PartitionErrorConverter.guard(
                new TopicPartition(queue.name().topic(), partition.partition()),
                () -> reader.read(
                        new PartitionId(queue.topicId(), partition.partition()),
                        log -> log.ageAt(
                                        partition.startOffset(),
                                        environment.clock().instant())
                                .orElse(Duration.ZERO)),
                _ -> Optional.empty());
    }

    /**
     * Moves all partitions to their first record at or after a time, or else to their end. Ends all locks.
     *
     * @param start as in {@link QueueEntry#start}
     * @param isWanted sees the effect first, and says whether the queue moves
     */
    public ResultOrError<QueueStatus> seek(QueueName name, long start, Predicate<List<SeekEffect>> isWanted) {
        return queues.withFresh(
                name,
                List.of(),
                queue -> queues.offsetsAt(queue, queue.partitions(), start).map(offsets -> {
                    List<SeekEffect> effects = partitions(queue)
                            .map(each -> each.effectOfSeek(Objects.requireNonNull(offsets.get(each.number()))))
                            .toList();
                    return isWanted.test(effects) ? restart(queue, offsets, /* isForwardOnly= */ false) : status(queue);
                }));
    }

    /** Moves one partition to an offset from its log start to its end. Ends the locks of that partition. */
    public ResultOrError<QueueStatus> seek(QueueName name, int partition, long offset) {
        return seek(name, Map.of(partition, offset), Mode.EXACT);
    }

    /** Works like {@link #seek(QueueName, int, long)}, but changes nothing if a worker has got the record at the offset. */
    public ResultOrError<QueueStatus> skipTo(QueueName name, int partition, long offset) {
        return seek(name, Map.of(partition, offset), Mode.FORWARD_ONLY);
    }

    /**
     * Works like {@link #seek(QueueName, int, long)} for several partitions, and creates the queue if it is missing. An
     * offset that is already deleted stands for the log start.
     */
    public ResultOrError<QueueStatus> startAt(QueueName name, Map<Integer, Long> offsets) {
        return create(name, Optional.empty(), List.of()).then(_ -> seek(name, offsets, Mode.DELETED_IS_START));
    }

    private ResultOrError<QueueStatus> seek(QueueName name, Map<Integer, Long> offsets, Mode mode) {
        return queues.withFresh(name, offsets.keySet(), queue -> {
            Map<Integer, Long> starts = new HashMap<>();
            for (ShareStore.Stored stored : shares.read(queue, List.copyOf(offsets.keySet()))) {
                PartitionHead.Offsets log = stored.head().offsets();
                long offset = Objects.requireNonNull(offsets.get(stored.number()));
                boolean missesRecords = log.dropped().hasMissedRecords(offset, log.low());
                if ((missesRecords && mode == Mode.EXACT) || offset > log.high()) {
                    return ResultOrError.failure(
                            KafkaError.OFFSET_OUT_OF_RANGE,
                            "Offset " + offset + " is out of range: the log start offset is " + log.low()
                                    + " and the end offset is " + log.high() + ".");
                }
                starts.put(stored.number(), Math.max(offset, log.low()));
            }
            return ResultOrError.of(restart(queue, starts, mode == Mode.FORWARD_ONLY));
        });
    }

    private QueueStatus restart(OpenQueue queue, Map<Integer, Long> offsets, boolean isForwardOnly) {
        queues.restart(queue, offsets, isForwardOnly);
        work.forget(queue);
        cache.forget(queue);
        return status(queue);
    }

    /**
     * Deletes a queue. The group keeps its configs. If this stops half way, share items stay until the queue is created
     * again or the topic is deleted. They have no effect once the processes have read the group again.
     */
    public ResultOrError<QueueName> delete(QueueName name) {
        return PartitionErrorConverter.guard(
                name.topic(),
                () -> queues.fresh(name, List.of())
                        .then(queue -> groups.change(
                                        name.group(), group -> ResultOrError.of(without(group, queue.entry())))
                                .map(_ -> deleteItems(queue))));
    }

    /**
     * Deletes all queues of a group, and returns their names. Also removes the entries of deleted topics. The group keeps
     * its configs. Throws like {@link #list}.
     */
    public ResultOrError<List<QueueName>> deleteAll(GroupId group) {
        List<QueueName> names = new ArrayList<>();
        List<QueueEntry> entries = groups.fresh(group).queues().values().stream()
                .sorted(Comparator.comparing(QueueEntry::topic))
                .toList();
        for (QueueEntry entry : entries) {
            ResultOrError<QueueName> deleted = delete(new QueueName(entry.topic(), group));
            if (deleted instanceof ResultOrError.Failure<QueueName> failure
                    && !GONE.contains(failure.details().error())) {
                return ResultOrError.failure(failure.details());
            }
            deleted.map(names::add);
        }
        // The entries of deleted topics are left.
        return groups.change(group, stored -> {
                    Group left = stored;
                    for (QueueEntry entry : entries) {
                        left = without(left, entry);
                    }
                    return ResultOrError.of(left);
                })
                .map(_ -> names);
    }

    private static Group without(Group group, QueueEntry queue) {
        return group.queue(queue.topicId())
                .filter(entry -> entry.queueId() == queue.queueId())
                .map(entry -> group.withoutQueue(entry.topicId()))
                .orElse(group);
    }

    private QueueName deleteItems(OpenQueue queue) {
        ParallelTaskRunner.map(
                environment.executor(),
                QueueFinder.WRITES_AT_ONCE,
                queue.partitions(),
                partition -> shares.delete(queue, partition));
        work.forget(queue);
        cache.forget(queue);
        return queue.name();
    }

    /**
     * Returns the queues in the order of their groups, and then of their topics. Reads them as the stream is consumed, and
     * throws {@link io.tidemark.store.StoreUnavailableException} if that fails.
     *
     * @param after the last queue that the caller already has
     */
    public Stream<QueueName> list(Optional<QueueName> after) {
        return existing(groups.from(after.map(QueueName::group))
                .flatMap(group -> queuesOf(
                        group,
                        after.filter(last -> last.group().equals(group.id())).map(QueueName::topic))));
    }

    /** Returns the queues of one group, in the order of their topics. Throws like {@link #list(Optional)}. */
    public List<QueueName> list(GroupId group) {
        return existing(queuesOf(groups.fresh(group), Optional.empty())).toList();
    }

    private record Listed(QueueName name, QueueEntry entry) {}

    private static Stream<Listed> queuesOf(Group group, Optional<TopicName> after) {
        return group.queues().values().stream()
                .filter(entry -> after.isEmpty() || after.get().compareTo(entry.topic()) < 0)
                .sorted(Comparator.comparing(QueueEntry::topic))
                .map(entry -> new Listed(new QueueName(entry.topic(), group.id()), entry));
    }

    /** Reads the topics of a few queues side by side, when the caller reaches the first of them. */
    private Stream<QueueName> existing(Stream<Listed> listed) {
        Iterator<Listed> rest = listed.iterator();
        return Stream.generate(() -> Stream.generate(() -> rest)
                        .limit(TOPICS_AT_ONCE)
                        .filter(Iterator::hasNext)
                        .map(Iterator::next)
                        .toList())
                .takeWhile(next -> !next.isEmpty())
                .flatMap(next -> ParallelTaskRunner.map(environment.executor(), next, this::nameIfTopicExists).stream())
                .flatMap(Optional::stream);
    }

    private Optional<QueueName> nameIfTopicExists(Listed queue) {
        return hasTopic(queue.entry()) ? Optional.of(queue.name()) : Optional.empty();
    }

    /** The entry of a deleted topic stays until the purge. */
    private boolean hasTopic(QueueEntry entry) {
        return topics.topicNow(entry.topic(), List.of()) instanceof ResultOrError.Success<Topic> found
                && found.value().id().equals(entry.topicId());
    }
}
