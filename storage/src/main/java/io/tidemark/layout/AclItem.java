package io.tidemark.layout;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.common.Sha256;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * One of Kafka's ACLs. The item has the partition key {@code U} and the sort key {@code acl#<hash>}. The hash covers
 * all fields, so writing an ACL twice stores it once.
 */
public record AclItem(AclBinding acl) {
    private static final String SORT_PREFIX = "acl#";
    private static final String AFTER_SORT_PREFIX = "acl$";
    private static final String TYPE = "type";
    private static final String NAME = "name";
    private static final String PATTERN = "pattern";
    private static final String PRINCIPAL = "principal";
    private static final String HOST = "host";
    private static final String OPERATION = "operation";
    private static final String PERMISSION = "permission";

    public ItemKey key() {
        MessageDigest hash = Sha256.newDigest();
        for (String field : List.of(
                acl.pattern().resourceType().name(),
                acl.pattern().name(),
                acl.pattern().patternType().name(),
                acl.entry().principal(),
                acl.entry().host(),
                acl.entry().operation().name(),
                acl.entry().permissionType().name())) {
            hash.update((field.length() + ":" + field).getBytes(UTF_8));
        }
        return new ItemKey(
                AccessVersion.PARTITION_KEY, SORT_PREFIX + HexFormat.of().formatHex(hash.digest(), 0, 16));
    }

    /** Returns the query for all ACLs. */
    public static ItemRangeQuery range(int limit) {
        return ItemRangeQuery.ascending(AccessVersion.PARTITION_KEY, SORT_PREFIX, AFTER_SORT_PREFIX, limit);
    }

    public Item encode() {
        return new ItemBuilder()
                .set(TYPE, ItemValue.of(acl.pattern().resourceType().name()))
                .set(NAME, ItemValue.of(acl.pattern().name()))
                .set(PATTERN, ItemValue.of(acl.pattern().patternType().name()))
                .set(PRINCIPAL, ItemValue.of(acl.entry().principal()))
                .set(HOST, ItemValue.of(acl.entry().host()))
                .set(OPERATION, ItemValue.of(acl.entry().operation().name()))
                .set(PERMISSION, ItemValue.of(acl.entry().permissionType().name()))
                .build();
    }

    public static AclItem decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read(key.sortKey(), item);
        AclItem decoded;
        try {
            decoded = new AclItem(new AclBinding(
                    new ResourcePattern(
                            ResourceType.valueOf(attributes.text(TYPE)),
                            attributes.text(NAME),
                            PatternType.valueOf(attributes.text(PATTERN))),
                    new AccessControlEntry(
                            attributes.text(PRINCIPAL),
                            attributes.text(HOST),
                            AclOperation.valueOf(attributes.text(OPERATION)),
                            AclPermissionType.valueOf(attributes.text(PERMISSION)))));
        } catch (IllegalArgumentException e) {
            throw new UnreadableItemException(key.sortKey() + " is not an ACL: " + e.getMessage());
        }
        // An ACL under another key could never be removed.
        if (!decoded.key().equals(key)) {
            throw new UnreadableItemException(key.sortKey() + " holds an ACL that belongs to another key");
        }
        return decoded;
    }
}
