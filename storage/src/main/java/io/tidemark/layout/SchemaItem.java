package io.tidemark.layout;

import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.registry.subject.SchemaReference;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.registry.subject.StoredSchema;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Stores a {@link StoredSchema}. The item has the partition key {@code RS}, and the id as sort key. */
public final class SchemaItem {
    public static final String PARTITION_KEY = "RS";

    private static final String TYPE = "type";
    private static final String TEXT = "text";
    private static final String DESCRIPTOR = "descriptor";
    private static final AttributePath METADATA = AttributePath.of("metadata");
    private static final String HASH = "hash";
    private static final String GUID = "guid";
    private static final String REFERENCES = "references";
    private static final String NAME = "name";
    private static final String SUBJECT = "subject";
    private static final String VERSION = "version";
    private static final String ID = "id";
    private static final int HASH_BYTES = 32;

    private SchemaItem() {}

    public static ItemKey key(int id) {
        return new ItemKey(PARTITION_KEY, PartitionItemKeys.sortable(id));
    }

    /** Returns the query for all schemas, beginning with the highest id. */
    public static ItemRangeQuery newestFirst(int limit) {
        return ItemRangeQuery.descending(
                PARTITION_KEY, key(0).sortKey(), key(Integer.MAX_VALUE).sortKey(), limit);
    }

    public static Item encode(StoredSchema schema) {
        SchemaContent content = schema.content();
        List<ItemValue> links = content.links().stream().map(SchemaItem::encode).toList();
        ItemBuilder item = new ItemBuilder()
                .set(TYPE, ItemValue.of(content.type().name()))
                .set(TEXT, ItemValue.of(content.text()))
                .set(DESCRIPTOR, ItemValue.of(content.descriptor()))
                .set(HASH, ItemValue.of(content.hash()))
                .set(GUID, ItemValue.of(schema.guid().toString()))
                .set(REFERENCES, new ItemValue.Sequence(links));
        content.metadata().ifPresent(metadata -> item.set(METADATA, ItemValue.of(metadata)));
        return item.build();
    }

    private static ItemValue encode(SchemaContent.Link link) {
        return new ItemValue.Dictionary(Map.of(
                NAME, ItemValue.of(link.reference().name()),
                SUBJECT, ItemValue.of(link.reference().subject()),
                VERSION, ItemValue.of(link.reference().version()),
                ID, ItemValue.of(link.id())));
    }

    /** @throws UnreadableItemException if the item is damaged, or newer than this release */
    public static StoredSchema decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read("schema " + key.sortKey(), item);
        if (attributes.bytes(HASH).size() != HASH_BYTES) {
            throw attributes.damaged(HASH, "a SHA-256 hash");
        }
        try {
            return new StoredSchema(
                    Integer.parseInt(key.sortKey()),
                    UUID.fromString(attributes.text(GUID)),
                    new SchemaContent(
                            SchemaType.valueOf(attributes.text(TYPE)),
                            attributes.text(TEXT),
                            attributes.bytes(DESCRIPTOR),
                            attributes.optionalText(METADATA),
                            attributes.list(REFERENCES).stream()
                                    .map(link -> decodeLink(attributes, link))
                                    .toList(),
                            attributes.bytes(HASH)));
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new UnreadableItemException(attributes.name() + ": " + e.getMessage());
        }
    }

    private static SchemaContent.Link decodeLink(AttributeReader schema, ItemValue value) {
        if (!(value instanceof ItemValue.Dictionary entries)) {
            throw schema.damaged(REFERENCES, "a list of maps");
        }
        AttributeReader link = new AttributeReader(schema.name(), new Item(entries.entries()));
        return new SchemaContent.Link(
                new SchemaReference(link.text(NAME), link.text(SUBJECT), Math.toIntExact(link.number(VERSION))),
                Math.toIntExact(link.number(ID)));
    }
}
