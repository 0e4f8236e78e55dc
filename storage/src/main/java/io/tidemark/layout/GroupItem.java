package io.tidemark.layout;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.toMap;

import io.tidemark.common.Bytes;
import io.tidemark.queue.group.Group;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.queue.group.GroupId;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Stores a {@link Group}. The item has the partition key {@code G}, and the group id as sort key.
 *
 * <p>The map {@code queues} has the topic ids as keys. A value is the queue id and the start, with 8 bytes each, a byte
 * that is 1 if the queue is ready, and the name of the topic.
 *
 * <p>If the group {@linkplain Group#separatesDeadLetters separates dead letters}, the map {@code configs} has an entry
 * with the {@link Group#firstQueues}, between commas. It is no attribute of its own, because release 0.12.0 keeps a
 * config that it does not know when it rewrites the item, but would drop an unknown attribute.
 *
 * @param revision counts the writes of the item; 0 if it does not exist. The item is never deleted, so a revision does
 *     not come back, and a write that arrives late cannot undo a later one.
 */
public record GroupItem(Group group, long revision) {
    public static final String PARTITION_KEY = "G";

    static final String LOWEST_SORT_KEY = "\u0000";
    static final String HIGHEST_SORT_KEY = "\uDBFF\uDFFF".repeat(GroupId.MAX_SIZE_BYTES / 4 + 1);
    private static final AttributePath REVISION = AttributePath.of("revision");
    private static final AttributePath CONFIGS = AttributePath.of("configs");
    private static final String QUEUES = "queues";
    private static final String FIRST_QUEUES = "tidemark.internal.first.queues";
    private static final int BYTES_BEFORE_NAME = 2 * Long.BYTES + 1;

    public static GroupItem absent(GroupId id) {
        return new GroupItem(Group.unused(id), 0);
    }

    public static ItemKey key(GroupId id) {
        return new ItemKey(PARTITION_KEY, id.value());
    }

    /** Returns the query for all groups, in the order of their ids. */
    public static ItemRangeQuery range(int limit) {
        return range(Optional.empty(), limit);
    }

    public static ItemRangeQuery range(Optional<GroupId> first, int limit) {
        return ItemRangeQuery.ascending(
                PARTITION_KEY, first.map(GroupId::value).orElse(LOWEST_SORT_KEY), HIGHEST_SORT_KEY, limit);
    }

    /** Returns the item that replaces this one. */
    public GroupItem next(Group changed) {
        return new GroupItem(changed, revision + 1);
    }

    /** Returns the condition that nobody has written the item since it was read. */
    public ItemCondition unchangedCondition() {
        return revision == 0
                ? ItemFormatVersion.absentCondition()
                : ItemCondition.equal(REVISION, ItemValue.of(revision));
    }

    public Item encode() {
        Map<String, ItemValue> queues = group.queues().values().stream()
                .collect(toMap(queue -> queue.topicId().toString(), GroupItem::pack));
        Map<String, String> configs = new HashMap<>(group.config().overrides());
        if (group.separatesDeadLetters()) {
            configs.put(FIRST_QUEUES, String.join(",", new TreeSet<>(group.firstQueues())));
        }
        return new ItemBuilder()
                .set(REVISION, ItemValue.of(revision))
                .set(CONFIGS, TopicItem.texts(configs))
                .set(QUEUES, new ItemValue.Dictionary(queues))
                .build();
    }

    private static ItemValue pack(QueueEntry queue) {
        byte[] name = queue.topic().value().getBytes(US_ASCII);
        return ItemValue.of(Bytes.wrap(ByteBuffer.allocate(BYTES_BEFORE_NAME + name.length)
                .putLong(queue.queueId())
                .putLong(queue.start())
                .put((byte) (queue.ready() ? 1 : 0))
                .put(name)
                .array()));
    }

    /** @throws UnreadableItemException if the item is damaged, or newer than this release */
    public static GroupItem decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read("group " + key.sortKey(), item);
        Map<String, String> configs = TopicItem.decodeTexts(attributes, CONFIGS);
        String digests = configs.remove(FIRST_QUEUES);
        boolean separatesDeadLetters = digests != null;
        Set<String> firstQueues =
                digests == null || digests.isEmpty() ? Set.of() : Set.copyOf(List.of(digests.split(",", -1)));
        GroupConfig config = GroupConfig.ofStored(configs)
                .orElseThrow(_ -> attributes.damaged(CONFIGS.attribute(), "a map of valid configs"));
        try {
            Map<TopicId, QueueEntry> queues = attributes.map(QUEUES).entrySet().stream()
                    .map(entry -> unpack(attributes, TopicId.parse(entry.getKey()), entry.getValue()))
                    .collect(toMap(QueueEntry::topicId, queue -> queue));
            Group group = new Group(new GroupId(key.sortKey()), config, queues, separatesDeadLetters, firstQueues);
            return new GroupItem(group, attributes.number(REVISION));
        } catch (IllegalArgumentException e) {
            throw new UnreadableItemException(attributes.name() + ": " + e.getMessage());
        }
    }

    private static QueueEntry unpack(AttributeReader attributes, TopicId topicId, ItemValue value) {
        if (!(value instanceof ItemValue.Blob blob)
                || blob.value().asByteBuffer().remaining() < BYTES_BEFORE_NAME) {
            throw attributes.damaged(QUEUES, "a map of queues");
        }
        ByteBuffer packed = blob.value().asByteBuffer();
        long queueId = packed.getLong();
        long start = packed.getLong();
        boolean ready = packed.get() != 0;
        return new QueueEntry(topicId, new TopicName(US_ASCII.decode(packed).toString()), queueId, start, ready);
    }
}
