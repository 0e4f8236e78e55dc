package io.tidemark.cluster;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.ServerRegistrationItem;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemStore;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Registry of the Kafka-protocol servers that share the same stores. Thread-safe. */
public final class ServerRegistry {
    private static final int PAGE_SIZE = 100;

    /** Maximum number of tries to find a free node id. A try fails if another server takes the id first. */
    private static final int MAX_TRIES = 20;

    private final ItemStore items;
    private final Optional<Supplier<Identity>> ownIdentity;

    /**
     * How servers with TLS recognize each other. Neither value lets its reader act as the server.
     *
     * @param login the SCRAM credential with which the process logs in to other servers
     * @param certificate the SHA-256 hash of the certificate that the server presents
     */
    public record Identity(String login, String certificate) {}

    /**
     * A server that has joined.
     *
     * @param incarnationId identifies the server's process
     * @param heartbeats a counter that grows while the server is alive
     * @param rack the zone of the server
     */
    public record Server(
            int nodeId,
            String host,
            int port,
            String incarnationId,
            long heartbeats,
            Optional<Identity> identity,
            Optional<String> rack) {
        public boolean isAt(String otherHost, int otherPort) {
            return host.equals(otherHost) && port == otherPort;
        }

        private static Server of(ServerRegistrationItem item) {
            Optional<Identity> identity =
                    item.login().flatMap(login -> item.certificate().map(hash -> new Identity(login, hash)));
            return new Server(
                    item.nodeId(),
                    item.host(),
                    item.port(),
                    item.incarnationId(),
                    item.heartbeats(),
                    identity,
                    item.rack());
        }

        private Server with(Optional<Identity> current) {
            return new Server(nodeId, host, port, incarnationId, heartbeats, current, rack);
        }

        private ServerRegistrationItem item() {
            return new ServerRegistrationItem(
                    nodeId,
                    host,
                    port,
                    incarnationId,
                    heartbeats,
                    identity.map(Identity::login),
                    identity.map(Identity::certificate),
                    rack);
        }
    }

    public ServerRegistry(ItemStore items) {
        this(items, Optional.empty());
    }

    private ServerRegistry(ItemStore items, Optional<Supplier<Identity>> ownIdentity) {
        this.items = items;
        this.ownIdentity = ownIdentity;
    }

    /** Returns a registry whose {@link #join} and {@link #heartbeat} also store the server's current identity. */
    public ServerRegistry withIdentity(Supplier<Identity> identity) {
        return new ServerRegistry(items, Optional.of(identity));
    }

    /** Returns all servers, including crashed servers that were not removed yet. */
    public List<Server> all() {
        return ItemIterator.stream(items, ServerRegistrationItem.range(PAGE_SIZE), ServerRegistrationItem::decode)
                .map(Server::of)
                .toList();
    }

    /**
     * Registers a server. If its address is already registered, replaces the old registration and reuses the node id.
     *
     * @param incarnationId identifies this server process; a value that was never used before
     */
    public Server join(String host, int port, String incarnationId, Optional<String> rack) {
        for (int i = 0; i < MAX_TRIES; i++) {
            List<Server> servers = all();
            Optional<Server> before = find(servers, host, port);
            int nodeId = before.map(Server::nodeId).orElseGet(() -> nextNodeId(servers));
            Server joined = new Server(nodeId, host, port, incarnationId, 0, ownIdentity.map(Supplier::get), rack);
            ItemCondition unchanged = before.map(server -> server.item().sameIncarnationCondition())
                    .orElseGet(ItemFormatVersion::absentCondition);
            if (put(joined, unchanged)) {
                return joined;
            }
        }
        throw noNodeId();
    }

    /**
     * Registers a running server whose registration was deleted. It keeps its node id if that is still free.
     *
     * @return empty if another process has registered at its address. Two that replaced each other would never stop.
     */
    public Optional<Server> rejoin(Server missing) {
        for (int i = 0; i < MAX_TRIES; i++) {
            List<Server> servers = all();
            Optional<Server> atAddress = find(servers, missing.host(), missing.port());
            if (atAddress.isPresent()) {
                // It is this process if the reply to an earlier try was lost.
                return atAddress.filter(server -> server.incarnationId().equals(missing.incarnationId()));
            }
            boolean isIdTaken = servers.stream().anyMatch(server -> server.nodeId() == missing.nodeId());
            Server joined = new Server(
                    isIdTaken ? nextNodeId(servers) : missing.nodeId(),
                    missing.host(),
                    missing.port(),
                    missing.incarnationId(),
                    0,
                    ownIdentity.map(Supplier::get),
                    missing.rack());
            if (put(joined, ItemFormatVersion.absentCondition())) {
                return Optional.of(joined);
            }
        }
        throw noNodeId();
    }

    private static Optional<Server> find(List<Server> servers, String host, int port) {
        return servers.stream().filter(server -> server.isAt(host, port)).findFirst();
    }

    private static int nextNodeId(List<Server> servers) {
        return 1 + servers.stream().mapToInt(Server::nodeId).max().orElse(0);
    }

    private boolean put(Server server, ItemCondition condition) {
        return items.put(
                        ServerRegistrationItem.key(server.nodeId()),
                        server.item().encode(),
                        List.of(condition))
                instanceof ConditionalWriteResult.Applied<Item>;
    }

    private static IllegalStateException noNodeId() {
        return new IllegalStateException("cannot get a node id: every attempt conflicted with another server");
    }

    /**
     * Stores a heartbeat, which tells the other servers that this server is alive. Returns false if its registration is
     * gone, for example because another process has started at the same address.
     */
    public boolean heartbeat(Server server) {
        return items.update(
                        ServerRegistrationItem.key(server.nodeId()),
                        server.with(ownIdentity.map(Supplier::get)).item().heartbeat())
                instanceof ConditionalWriteResult.Applied;
    }

    /** Removes a server that seems dead, unless it has sent a heartbeat since it was read. */
    public void removeIfSilent(Server server) {
        items.delete(
                ServerRegistrationItem.key(server.nodeId()),
                List.of(server.item().sameIncarnationCondition(), server.item().sameHeartbeatsCondition()));
    }

    /** Removes a server that stops. */
    public void remove(Server server) {
        items.delete(
                ServerRegistrationItem.key(server.nodeId()),
                List.of(server.item().sameIncarnationCondition()));
    }
}
