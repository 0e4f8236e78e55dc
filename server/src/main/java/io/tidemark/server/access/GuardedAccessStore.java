package io.tidemark.server.access;

import io.tidemark.cluster.access.AccessStore;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.scram.ScramCredential;

/**
 * Changes users and ACLs for one request from the network. If nobody could change ACLs after a change, it throws a
 * {@link PolicyViolationException} and writes nothing. It judges by what was stored when it was created, and by its own
 * changes since then. Only the address of the request counts, because no other one is known to reach the server.
 */
public final class GuardedAccessStore {
    private static final String USER = KafkaPrincipal.USER_TYPE + ":";

    private final AccessStore store;
    private final boolean acceptsTokens;
    private final String address;
    private Set<String> users;

    /** The ACLs for that address that allow or deny ALTER on the cluster, or deny DESCRIBE on it. */
    private List<AclBinding> deciding;

    GuardedAccessStore(AccessStore store, AccessStore.Contents stored, boolean acceptsTokens, String address) {
        this.store = store;
        this.acceptsTokens = acceptsTokens;
        this.address = address;
        this.users = new HashSet<>(stored.users().keySet());
        this.deciding = stored.acls().stream().filter(this::decides).toList();
    }

    public void putUser(String name, ScramCredential credential) {
        store.putUser(name, credential);
        users.add(name);
    }

    /** See {@link AccessStore#changeUser}. */
    boolean changeUser(String name, ScramCredential credential) {
        return store.changeUser(name, credential);
    }

    /** See {@link AccessStore#removeUser}. */
    public boolean removeUser(String name) {
        acceptRemovalOf(name);
        return store.removeUser(name);
    }

    /** See {@link AccessStore#removeUserWithAcls}. */
    boolean removeUserWithAcls(String name) {
        acceptRemovalOf(name);
        return store.removeUserWithAcls(name);
    }

    public void addAcls(Collection<AclBinding> acls) {
        acls.forEach(AclHosts::check);
        accept(
                users,
                Stream.concat(deciding.stream(), acls.stream().filter(this::decides))
                        .toList());
        store.addAcls(acls);
    }

    void removeAcls(Collection<AclBinding> acls) {
        Set<AclBinding> removed = Set.copyOf(acls);
        accept(users, deciding.stream().filter(acl -> !removed.contains(acl)).toList());
        store.removeAcls(acls);
    }

    private void acceptRemovalOf(String name) {
        Set<String> others = new HashSet<>(users);
        others.remove(name);
        accept(others, deciding);
    }

    private void accept(Set<String> nextUsers, List<AclBinding> nextAcls) {
        if (!someoneMayAlter(nextUsers, nextAcls) && someoneMayAlter(users, deciding)) {
            throw new PolicyViolationException(
                    "after this change, nobody could change ACLs from your address. At least one user must keep"
                            + " ALTER and DESCRIBE on the cluster, and a DENY rule also applies to admins");
        }
        users = nextUsers;
        deciding = nextAcls;
    }

    private boolean decides(AclBinding acl) {
        AclOperation operation = acl.entry().operation();
        // The commands and the page list the ACLs or users before they change them.
        boolean hidesAcls =
                operation == AclOperation.DESCRIBE && acl.entry().permissionType() == AclPermissionType.DENY;
        return acl.pattern().resourceType() == ResourceType.CLUSTER
                && (operation == AclOperation.ALTER || operation == AclOperation.ALL || hidesAcls)
                && List.of(AclHosts.ANY, address).contains(acl.entry().host());
    }

    private boolean someoneMayAlter(Set<String> names, List<AclBinding> acls) {
        Set<String> denied = principals(acls, AclPermissionType.DENY).collect(Collectors.toSet());
        return !denied.contains(Admins.EVERYBODY)
                && principals(acls, AclPermissionType.ALLOW)
                        .flatMap(allowed -> whoCanLogIn(allowed, names))
                        .anyMatch(principal -> !denied.contains(principal));
    }

    private static Stream<String> principals(List<AclBinding> acls, AclPermissionType kind) {
        return acls.stream()
                .map(AclBinding::entry)
                .filter(entry -> entry.permissionType() == kind)
                .map(AccessControlEntry::principal);
    }

    /** Returns the principals that an ACL is for. The wildcard then stands for the tokens that no rule names. */
    private Stream<String> whoCanLogIn(String principal, Set<String> names) {
        if (principal.equals(Admins.EVERYBODY)) {
            return acceptsTokens ? Stream.of(principal) : names.stream().map(name -> USER + name);
        }
        boolean canLogIn = principal.startsWith(USER + TokenValidator.USER_PREFIX)
                ? acceptsTokens
                : principal.startsWith(USER) && names.contains(principal.substring(USER.length()));
        return canLogIn ? Stream.of(principal) : Stream.empty();
    }
}
