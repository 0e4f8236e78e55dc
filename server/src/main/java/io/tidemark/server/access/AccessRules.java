package io.tidemark.server.access;

import io.tidemark.api.invocation.Permissions;
import io.tidemark.cluster.access.AccessStore;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.Authorizer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A server's copy of the stored users and ACLs. Only changes and {@link #refresh} use the store. Thread-safe. */
public final class AccessRules {
    /** A writer can stop before it changes the version. Such a change takes effect after this time. */
    static final Duration RELOAD_AFTER = Duration.ofMinutes(1);

    /** A server that cannot read the store would miss that a user was removed. After this time it allows nothing. */
    static final Duration EXPIRE_AFTER = Duration.ofMinutes(5);

    private static final AccessStore.Contents NOTHING =
            new AccessStore.Contents(-1, Collections.emptySortedMap(), List.of());
    private static final Logger LOG = LoggerFactory.getLogger(AccessRules.class);

    private final AccessStore store;
    private final InstantSource clock;
    private final AccessLog log;
    private final boolean acceptsTokens;
    private final StandardAuthorizer authorizer = new StandardAuthorizer();
    private final Plugin<Authorizer> plugin;
    private volatile AccessStore.Contents contents = NOTHING;
    private Instant loaded = Instant.MIN;

    /** Loads the users and ACLs, or throws the store's exception. */
    AccessRules(AccessStore store, InstantSource clock, AccessLog log, boolean acceptsTokens) {
        this.store = store;
        this.clock = clock;
        this.log = log;
        this.acceptsTokens = acceptsTokens;
        authorizer.configure(Map.of(
                StandardAuthorizer.SUPER_USERS_CONFIG,
                Admins.principal(Users.SUPER_USER).toString()));
        // The authorizer needs the metrics that this call gives it.
        this.plugin = Plugin.wrapInstance(authorizer, new Metrics(), "authorizer.class.name");
        load();
        authorizer.completeInitialLoad();
    }

    /** Returns what the sender of a Kafka request may do. */
    public Permissions of(AuthorizableRequestContext request) {
        return new AclPermissions(authorizer, request, AccessLog.Port.KAFKA, log);
    }

    /** Returns what the sender of an HTTP request may do. */
    public Permissions of(String user, InetAddress from) {
        // The authorizer looks only at the principal and the address.
        RequestContext request = new RequestContext(
                new RequestHeader(ApiKeys.METADATA, (short) 0, "", 0),
                "",
                from,
                Admins.principal(user),
                ListenerName.normalised("https"),
                SecurityProtocol.SASL_SSL,
                ClientInformation.EMPTY,
                /* fromPrivilegedListener= */ false);
        return new AclPermissions(authorizer, request, AccessLog.Port.HTTP, log);
    }

    /** Returns the authorizer as Kafka's group coordinator takes it. */
    public Plugin<Authorizer> plugin() {
        return plugin;
    }

    public SortedMap<String, ScramCredential> users() {
        return contents.users();
    }

    Optional<ScramCredential> credential(String user) {
        return Optional.ofNullable(users().get(user));
    }

    public List<AclBinding> acls(AclBindingFilter filter) {
        return contents.acls().stream().filter(filter::matches).toList();
    }

    /** Changes the stored users or ACLs. The change is in force on this server when the call returns. */
    public synchronized void change(Consumer<AccessStore> change) {
        change.accept(store);
        load();
    }

    /** Works like {@link #change}, but refuses a change after which nobody could change ACLs from this address. */
    public synchronized void changeGuarded(String address, Consumer<GuardedAccessStore> change) {
        load();
        change(stored -> change.accept(new GuardedAccessStore(stored, contents, acceptsTokens, address)));
    }

    /**
     * Removes the ACLs that match, including those that another server has just stored.
     *
     * @param address see {@link #changeGuarded}
     * @return the removed ACLs for each filter
     */
    public synchronized List<List<AclBinding>> removeAcls(String address, List<AclBindingFilter> filters) {
        List<List<AclBinding>> matches = new ArrayList<>();
        changeGuarded(address, stored -> {
            filters.forEach(filter -> matches.add(acls(filter)));
            stored.removeAcls(matches.stream().flatMap(List::stream).distinct().toList());
        });
        return matches;
    }

    /** Loads what other processes have changed. Usually that takes one read of a small item. */
    synchronized void refresh() {
        try {
            if (isOlderThan(RELOAD_AFTER) || store.version() != contents.version()) {
                load();
            }
        } catch (RuntimeException e) {
            if (isOlderThan(EXPIRE_AFTER) && !contents.equals(NOTHING)) {
                LOG.error("this server rejects all requests until it can read the users and ACLs again", e);
                use(NOTHING);
            }
            throw e;
        }
    }

    /** Returns false while this server refuses everybody, because it cannot read the store. */
    public boolean isCurrent() {
        return contents.version() != NOTHING.version();
    }

    private boolean isOlderThan(Duration age) {
        return !clock.instant().isBefore(loaded.plus(age));
    }

    private synchronized void load() {
        use(store.load());
        loaded = clock.instant();
    }

    private void use(AccessStore.Contents next) {
        if (!next.acls().equals(contents.acls())) {
            Map<Uuid, StandardAcl> byId = new HashMap<>();
            for (AclBinding acl : next.acls()) {
                AclBinding escaped = new AclBinding(AclPermissions.forAuthorizer(acl.pattern()), acl.entry());
                byId.put(new Uuid(1, byId.size()), StandardAcl.fromAclBinding(escaped));
            }
            authorizer.loadSnapshot(byId);
        }
        contents = next;
    }
}
