package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.registry.subject.RegistrySettings;
import io.tidemark.registry.subject.Subject;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Stores a {@link Subject}. The item has the partition key {@code R}, and the sort key {@code subject#<name>}. The
 * settings of the whole registry have the same form, and the sort key {@code config}.
 *
 * <p>The versions are packed one after the other: number, id, a byte that is 1 if the version is soft-deleted, both
 * fingerprints, the number of referenced ids, and these ids. Numbers are {@link Varints}.
 *
 * @param revision counts the writes of the item; 0 if it does not exist
 * @param tokens a random number for each of the latest writes. By it, a writer recognises a write whose reply was lost.
 */
public record SubjectItem(Subject subject, long revision, List<Long> tokens) {
    public static final String PARTITION_KEY = "R";
    static final int MAX_TOKENS = 16;

    private static final String PREFIX = "subject#";
    private static final String GLOBAL_KEY = "config";
    private static final AttributePath REVISION = AttributePath.of("revision");
    private static final String TOKENS = "tokens";
    private static final String VERSIONS = "versions";
    private static final AttributePath LEVEL = AttributePath.of("level");
    private static final AttributePath POLICY = AttributePath.of("policy");
    private static final AttributePath MODE = AttributePath.of("mode");
    private static final int FINGERPRINT_BYTES = 16;

    public SubjectItem {
        tokens = List.copyOf(tokens);
    }

    public static SubjectItem absent(String name) {
        return new SubjectItem(Subject.unused(name), 0, List.of());
    }

    public static ItemKey key(String name) {
        return new ItemKey(PARTITION_KEY, name.equals(Subject.GLOBAL) ? GLOBAL_KEY : PREFIX + name);
    }

    /** Returns the query for all subjects, in the order of their names. */
    public static ItemRangeQuery range(int limit) {
        return ItemRangeQuery.ascending(PARTITION_KEY, PREFIX, "subject$", limit);
    }

    /** Returns the item that replaces this one. */
    public SubjectItem next(Subject changed, long token) {
        List<Long> latest = Stream.concat(Stream.of(token), tokens.stream())
                .limit(MAX_TOKENS)
                .toList();
        return new SubjectItem(changed, revision + 1, latest);
    }

    /** Returns the condition that nobody has written the item since it was read. */
    public ItemCondition unchangedCondition() {
        return revision == 0
                ? ItemFormatVersion.absentCondition()
                : ItemCondition.equal(REVISION, ItemValue.of(revision));
    }

    public Item encode() {
        ByteBuffer packedTokens = ByteBuffer.allocate(tokens.size() * Long.BYTES);
        tokens.forEach(packedTokens::putLong);
        ItemBuilder item = new ItemBuilder()
                .set(REVISION, ItemValue.of(revision))
                .set(TOKENS, ItemValue.of(Bytes.wrap(packedTokens.array())))
                .set(
                        VERSIONS,
                        ItemValue.of(Bytes.concat(subject.versions().stream()
                                .map(SubjectItem::pack)
                                .toList())));
        RegistrySettings settings = subject.settings();
        settings.level().ifPresent(level -> item.set(LEVEL, ItemValue.of(level.name())));
        settings.policy().ifPresent(policy -> item.set(POLICY, ItemValue.of(policy.name())));
        settings.mode().ifPresent(mode -> item.set(MODE, ItemValue.of(mode.name())));
        return item.build();
    }

    private static Bytes pack(SubjectVersion version) {
        int numbers = 4 + version.referencedIds().size();
        ByteBuffer packed = ByteBuffer.allocate(numbers * Varints.MAX_SIZE_BYTES + 2 * FINGERPRINT_BYTES);
        Varints.putUnsigned(packed, version.number());
        Varints.putUnsigned(packed, version.id());
        packed.put((byte) (version.deleted() ? 1 : 0));
        for (UUID fingerprint : List.of(version.fingerprint(), version.looseFingerprint())) {
            packed.putLong(fingerprint.getMostSignificantBits()).putLong(fingerprint.getLeastSignificantBits());
        }
        Varints.putUnsigned(packed, version.referencedIds().size());
        version.referencedIds().forEach(id -> Varints.putUnsigned(packed, id));
        return Bytes.copyOf(packed.flip());
    }

    /** @throws UnreadableItemException if the item is damaged, or newer than this release */
    public static SubjectItem decode(ItemKey key, Item item) {
        String name = key.sortKey().equals(GLOBAL_KEY)
                ? Subject.GLOBAL
                : key.sortKey().substring(PREFIX.length());
        AttributeReader attributes = ItemFormatVersion.read("registry item " + key.sortKey(), item);
        try {
            RegistrySettings settings = new RegistrySettings(
                    attributes.optionalText(LEVEL).map(RegistrySettings.Level::valueOf),
                    attributes.optionalText(POLICY).map(RegistrySettings.Policy::valueOf),
                    attributes.optionalText(MODE).map(RegistrySettings.Mode::valueOf));
            return new SubjectItem(
                    new Subject(name, settings, unpackAll(attributes.bytes(VERSIONS), SubjectItem::unpack)),
                    attributes.number(REVISION),
                    unpackAll(attributes.bytes(TOKENS), ByteBuffer::getLong));
        } catch (IllegalArgumentException e) {
            throw new UnreadableItemException(attributes.name() + ": " + e.getMessage());
        } catch (BufferUnderflowException _) {
            throw new UnreadableItemException(attributes.name() + ": its versions or tokens are truncated");
        }
    }

    private static <T> List<T> unpackAll(Bytes bytes, Function<ByteBuffer, T> unpackOne) {
        List<T> all = new ArrayList<>();
        for (ByteBuffer packed = bytes.asByteBuffer(); packed.hasRemaining(); ) {
            all.add(unpackOne.apply(packed));
        }
        return all;
    }

    private static SubjectVersion unpack(ByteBuffer packed) {
        int number = Varints.getUnsignedInt(packed);
        int id = Varints.getUnsignedInt(packed);
        boolean deleted = packed.get() != 0;
        UUID fingerprint = new UUID(packed.getLong(), packed.getLong());
        UUID looseFingerprint = new UUID(packed.getLong(), packed.getLong());
        List<Integer> referencedIds = new ArrayList<>();
        for (int left = Varints.getUnsignedInt(packed); left > 0; left--) {
            referencedIds.add(Varints.getUnsignedInt(packed));
        }
        return new SubjectVersion(number, id, fingerprint, looseFingerprint, referencedIds, deleted);
    }
}
