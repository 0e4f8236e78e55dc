package io.tidemark.layout;

import io.tidemark.layout.TransactionState.Complete;
import io.tidemark.layout.TransactionState.Empty;
import io.tidemark.layout.TransactionState.Ongoing;
import io.tidemark.layout.TransactionState.Prepare;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Encodes and decodes the attributes of a {@link TransactionItem} that depend on its state.
 *
 * <ul>
 *   <li>{@code state}: the name of the state
 *   <li>{@code before}: {@code <producer id>.<epoch>} of the transaction that is ending or has ended. In the state
 *       Empty, it holds {@link Empty#before} instead.
 *   <li>{@code started}: the start time of the transaction
 *   <li>{@code partitions}: a map from {@code <topic id>#<partition>} to the name of the topic
 * </ul>
 */
final class TransactionStateCodec {
    private static final String STATE = "state";
    private static final String BEFORE = "before";
    private static final String STARTED = "started";
    private static final String PARTITIONS = "partitions";
    private static final String SEPARATOR = "#";

    private TransactionStateCodec() {}

    /** Writes the state of a transaction, such as Ongoing with its partitions, into the item's attributes. */
    static void encode(TransactionState state, ItemBuilder item) {
        item.set(STATE, ItemValue.of(state.text()));
        switch (state) {
            case Empty empty -> empty.before().ifPresent(before -> item.set(BEFORE, ItemValue.of(before.toString())));
            case Ongoing ongoing -> encodeOpen(item, ongoing.startedAt(), ongoing.partitions());
            case Prepare prepare -> {
                item.set(BEFORE, ItemValue.of(prepare.transaction().toString()));
                encodeOpen(item, prepare.startedAt(), prepare.partitions());
            }
            case Complete complete ->
                item.set(BEFORE, ItemValue.of(complete.transaction().toString()));
        }
    }

    static TransactionState decode(AttributeReader attributes) {
        return switch (attributes.text(STATE)) {
            case Empty.TEXT -> new Empty(attributes.item().attribute(BEFORE).map(_ -> before(attributes)));
            case Ongoing.TEXT -> new Ongoing(started(attributes), partitions(attributes));
            case Prepare.COMMIT -> prepare(attributes, true);
            case Prepare.ABORT -> prepare(attributes, false);
            case Complete.COMMIT -> new Complete(before(attributes), true);
            case Complete.ABORT -> new Complete(before(attributes), false);
            default -> throw attributes.damaged(STATE, "a known state");
        };
    }

    private static void encodeOpen(ItemBuilder item, Instant startedAt, Set<PartitionInTransaction> partitions) {
        item.set(STARTED, ItemValue.of(startedAt.toEpochMilli()));
        Map<String, ItemValue> entries = new HashMap<>();
        partitions.forEach(added -> entries.put(
                added.partition().topic() + SEPARATOR + added.partition().partition(),
                ItemValue.of(added.topic().value())));
        item.set(PARTITIONS, new ItemValue.Dictionary(entries));
    }

    private static Prepare prepare(AttributeReader attributes, boolean committed) {
        return new Prepare(before(attributes), committed, started(attributes), partitions(attributes));
    }

    private static Instant started(AttributeReader attributes) {
        return Instant.ofEpochMilli(attributes.number(STARTED));
    }

    private static ProducerEpoch before(AttributeReader attributes) {
        try {
            return ProducerEpoch.parse(attributes.text(BEFORE));
        } catch (IllegalArgumentException _) {
            throw attributes.damaged(BEFORE, "a producer epoch");
        }
    }

    private static Set<PartitionInTransaction> partitions(AttributeReader attributes) {
        Set<PartitionInTransaction> partitions = new HashSet<>();
        attributes.map(PARTITIONS).forEach((key, name) -> {
            int separator = key.indexOf(SEPARATOR);
            try {
                partitions.add(new PartitionInTransaction(
                        new TopicName(((ItemValue.Text) name).value()),
                        new PartitionId(
                                TopicId.parse(key.substring(0, Math.max(0, separator))),
                                Integer.parseInt(key.substring(separator + 1)))));
            } catch (IllegalArgumentException | ClassCastException _) {
                throw attributes.damaged(PARTITIONS, "a map of partitions");
            }
        });
        return partitions;
    }
}
