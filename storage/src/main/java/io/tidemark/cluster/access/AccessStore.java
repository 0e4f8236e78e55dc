package io.tidemark.cluster.access;

import io.tidemark.layout.AccessVersion;
import io.tidemark.layout.AclItem;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.UserItem;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemSize;
import io.tidemark.store.ItemStore;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.scram.ScramCredential;

/**
 * The users and ACLs in an item store. Thread-safe. Each change can be repeated after a failure. A change that stops
 * halfway never allows more than both the old and the new ACLs do.
 *
 * <p>Wrong input throws one of Kafka's {@code ApiException}s, before anything is written.
 */
public final class AccessStore {
    /** Limit for all users and ACLs together. Each server keeps them in memory, and loads them once a minute. */
    static final int MAX_BYTES = 4 << 20;

    private static final int ITEMS_PER_QUERY = 5_000;
    private static final int MAX_LOADS = 10;

    private final ItemStore items;

    /**
     * All users and ACLs.
     *
     * @param version what {@link #version} returned while they were read
     * @param users the credentials for SCRAM-SHA-512, by name
     */
    public record Contents(long version, SortedMap<String, ScramCredential> users, List<AclBinding> acls) {}

    public AccessStore(ItemStore items) {
        this.items = items;
    }

    /** Returns a number that differs after each completed change. Reads one small item. */
    public long version() {
        return items.get(AccessVersion.key())
                .map(item -> AccessVersion.decode(item).changes())
                .orElse(0L);
    }

    /**
     * Reads all users and ACLs. A query is no snapshot, so it could see an ALLOW rule and miss the DENY rule that
     * belongs to it. Writers change the version between the two kinds, and then this method reads again.
     *
     * @throws ConcurrentModificationException if they changed during each of several tries
     */
    public Contents load() {
        long before = version();
        for (int i = 0; i < MAX_LOADS; i++) {
            Contents contents = read(before);
            before = version();
            if (before == contents.version()) {
                return contents;
            }
        }
        throw new ConcurrentModificationException("users and ACLs are being changed too often to read them; try again");
    }

    private Contents read(long version) {
        SortedMap<String, ScramCredential> users = new TreeMap<>();
        ItemIterator.stream(items, UserItem.range(ITEMS_PER_QUERY), UserItem::decode)
                .forEach(user -> users.put(user.name(), user.credential()));
        List<AclBinding> acls = ItemIterator.stream(items, AclItem.range(ITEMS_PER_QUERY), AclItem::decode)
                .map(AclItem::acl)
                .toList();
        return new Contents(version, Collections.unmodifiableSortedMap(users), acls);
    }

    /** Returns whether there is a user. Reads at most one item. */
    public boolean hasUsers() {
        return ItemIterator.first(items, UserItem.range(1)).isPresent();
    }

    /** Adds a user, or replaces the user's credential. */
    public void putUser(String name, ScramCredential credential) {
        AccessValidation.checkUser(name, credential);
        UserItem user = new UserItem(name, credential);
        if (items.get(UserItem.key(name)).isEmpty()) {
            checkCapacity(size(user));
        }
        items.put(UserItem.key(name), user.encode(), List.of());
        announce();
    }

    /** Replaces the credential of a user. Returns false, and adds nobody, if there is no such user. */
    public boolean changeUser(String name, ScramCredential credential) {
        AccessValidation.checkUser(name, credential);
        ConditionalWriteResult<?> result = items.put(
                UserItem.key(name),
                new UserItem(name, credential).encode(),
                List.of(ItemFormatVersion.currentCondition()));
        announce();
        return result instanceof ConditionalWriteResult.Applied;
    }

    /** Adds a user unless the name is taken. */
    public void addUserIfAbsent(String name, ScramCredential credential) {
        AccessValidation.checkUser(name, credential);
        UserItem user = new UserItem(name, credential);
        checkCapacity(size(user));
        if (items.put(UserItem.key(name), user.encode(), List.of(ItemFormatVersion.absentCondition()))
                instanceof ConditionalWriteResult.Applied) {
            announce();
        }
    }

    /** Removes a user and returns whether the user existed. As in Kafka, the user's ACLs stay. */
    public boolean removeUser(String name) {
        AccessValidation.checkUserName(name);
        boolean existed = items.get(UserItem.key(name)).isPresent();
        items.delete(UserItem.key(name), List.of());
        announce();
        return existed;
    }

    /**
     * Removes a user and then the user's ACLs, so that a later user of this name inherits nothing.
     *
     * @return false if there was neither
     */
    public boolean removeUserWithAcls(String name) {
        boolean existed = removeUser(name);
        String principal = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name).toString();
        List<AclBinding> acls = load().acls().stream()
                .filter(acl -> acl.entry().principal().equals(principal))
                .toList();
        removeAcls(acls);
        return existed || !acls.isEmpty();
    }

    public void addAcls(Collection<AclBinding> acls) {
        acls.forEach(AccessValidation::checkAcl);
        checkCapacity(acls.stream().mapToLong(acl -> size(new AclItem(acl))).sum());
        Consumer<AclItem> put = acl -> items.put(acl.key(), acl.encode(), List.of());
        change(acls, AclPermissionType.DENY, put);
        change(acls, AclPermissionType.ALLOW, put);
    }

    public void removeAcls(Collection<AclBinding> acls) {
        Consumer<AclItem> delete = acl -> items.delete(acl.key(), List.of());
        change(acls, AclPermissionType.ALLOW, delete);
        change(acls, AclPermissionType.DENY, delete);
    }

    private void change(Collection<AclBinding> acls, AclPermissionType kind, Consumer<AclItem> write) {
        List<AclItem> chosen = acls.stream()
                .filter(acl -> acl.entry().permissionType() == kind)
                .map(AclItem::new)
                .toList();
        if (!chosen.isEmpty()) {
            chosen.forEach(write);
            announce();
        }
    }

    private void announce() {
        // An update can add only to a number that exists.
        items.put(AccessVersion.key(), new AccessVersion(0).encode(), List.of(ItemFormatVersion.absentCondition()));
        if (items.update(AccessVersion.key(), AccessVersion.increment())
                instanceof ConditionalWriteResult.ConditionFailed<Item> failed) {
            // This throws in a retired table.
            failed.current().ifPresent(AccessVersion::decode);
        }
    }

    private void checkCapacity(long added) {
        Contents stored = read(0);
        long users = stored.users().entrySet().stream()
                .mapToLong(user -> size(new UserItem(user.getKey(), user.getValue())))
                .sum();
        long acls =
                stored.acls().stream().mapToLong(acl -> size(new AclItem(acl))).sum();
        if (users + acls + added > MAX_BYTES) {
            throw new PolicyViolationException("users and ACLs would take more than " + (MAX_BYTES >> 20)
                    + " MiB. Remove some, or replace literal ACLs with a prefixed ACL");
        }
    }

    private static long size(UserItem user) {
        return ItemSize.bytes(UserItem.key(user.name()), user.encode());
    }

    private static long size(AclItem acl) {
        return ItemSize.bytes(acl.key(), acl.encode());
    }
}
