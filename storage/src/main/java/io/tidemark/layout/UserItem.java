package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import org.apache.kafka.common.security.scram.ScramCredential;

/**
 * A user who can log in to a server. The item has the partition key {@code U} and the sort key {@code user#<name>}.
 *
 * @param credential for SCRAM-SHA-512. It can check a password, but nobody can log in with it.
 */
public record UserItem(String name, ScramCredential credential) {
    private static final String SORT_PREFIX = "user#";
    private static final String AFTER_SORT_PREFIX = "user$";
    private static final String SALT = "salt";
    private static final String STORED_KEY = "stored";
    private static final String SERVER_KEY = "server";
    private static final String ITERATIONS = "iterations";

    public static ItemKey key(String name) {
        return new ItemKey(AccessVersion.PARTITION_KEY, SORT_PREFIX + name);
    }

    /** Returns the query for all users. */
    public static ItemRangeQuery range(int limit) {
        return ItemRangeQuery.ascending(AccessVersion.PARTITION_KEY, SORT_PREFIX, AFTER_SORT_PREFIX, limit);
    }

    public Item encode() {
        return new ItemBuilder()
                .set(SALT, ItemValue.of(Bytes.copyOf(credential.salt())))
                .set(STORED_KEY, ItemValue.of(Bytes.copyOf(credential.storedKey())))
                .set(SERVER_KEY, ItemValue.of(Bytes.copyOf(credential.serverKey())))
                .set(ITERATIONS, ItemValue.of(credential.iterations()))
                .build();
    }

    public static UserItem decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read(key.sortKey(), item);
        return new UserItem(
                key.sortKey().substring(SORT_PREFIX.length()),
                new ScramCredential(
                        attributes.bytes(SALT).toByteArray(),
                        attributes.bytes(STORED_KEY).toByteArray(),
                        attributes.bytes(SERVER_KEY).toByteArray(),
                        (int) attributes.number(ITERATIONS)));
    }
}
