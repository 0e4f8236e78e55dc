package io.tidemark.layout;

import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import java.util.Optional;

/**
 * A server that other servers and clients can reach. The item has the partition key {@code N} and the sort key
 * {@code server#<node id>}.
 *
 * @param nodeId the id that Kafka clients use for this server
 * @param host where clients reach the server
 * @param incarnationId identifies the running server process. After a restart, the server writes a new value.
 * @param heartbeats a counter. The server adds 1 every few seconds. If the counter stops, the server has crashed.
 * @param login the SCRAM credential with which the process logs in to other servers; empty without TLS
 * @param certificate the SHA-256 hash of the certificate that the server presents; empty without TLS
 * @param rack the zone of the server. Earlier releases neither write nor read it.
 */
public record ServerRegistrationItem(
        int nodeId,
        String host,
        int port,
        String incarnationId,
        long heartbeats,
        Optional<String> login,
        Optional<String> certificate,
        Optional<String> rack) {
    private static final String PARTITION_KEY = "N";
    private static final String SORT_PREFIX = "server#";
    private static final String HIGHEST_SUFFIX = "~";
    private static final String HOST = "host";
    private static final String PORT = "port";
    private static final AttributePath INCARNATION_ID = AttributePath.of("start");
    private static final AttributePath HEARTBEATS = AttributePath.of("beats");
    private static final AttributePath LOGIN = AttributePath.of("login");
    private static final AttributePath CERTIFICATE = AttributePath.of("cert");
    private static final AttributePath RACK = AttributePath.of("rack");

    public static ItemKey key(int nodeId) {
        return new ItemKey(PARTITION_KEY, SORT_PREFIX + nodeId);
    }

    /** Returns the query for all servers. */
    public static ItemRangeQuery range(int limit) {
        return ItemRangeQuery.ascending(PARTITION_KEY, SORT_PREFIX, SORT_PREFIX + HIGHEST_SUFFIX, limit);
    }

    /**
     * Returns the condition that the stored item still belongs to this server process. The condition fails if another
     * process has registered with this node id, for example after a restart.
     */
    public ItemCondition sameIncarnationCondition() {
        return ItemCondition.equal(INCARNATION_ID, ItemValue.of(incarnationId));
    }

    public ItemCondition sameHeartbeatsCondition() {
        return ItemCondition.equal(HEARTBEATS, ItemValue.of(heartbeats));
    }

    /**
     * Returns the update that adds 1 to {@code heartbeats}, which shows that this server is alive. It also stores the
     * certificate's hash, which can change while the server runs.
     */
    public ItemUpdate heartbeat() {
        ItemUpdate.Builder update = ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .when(sameIncarnationCondition())
                .add(HEARTBEATS, 1);
        certificate.ifPresent(hash -> update.set(CERTIFICATE, ItemValue.of(hash)));
        return update.build();
    }

    public Item encode() {
        ItemBuilder item = new ItemBuilder()
                .set(HOST, ItemValue.of(host))
                .set(PORT, ItemValue.of(port))
                .set(INCARNATION_ID, ItemValue.of(incarnationId))
                .set(HEARTBEATS, ItemValue.of(heartbeats))
                // Tells a server of 0.11.0 that this one registers again if its item is deleted.
                .set("rejoins", ItemValue.of(1));
        login.ifPresent(credential -> item.set(LOGIN, ItemValue.of(credential)));
        certificate.ifPresent(hash -> item.set(CERTIFICATE, ItemValue.of(hash)));
        rack.ifPresent(name -> item.set(RACK, ItemValue.of(name)));
        return item.build();
    }

    public static ServerRegistrationItem decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read(key.sortKey(), item);
        return new ServerRegistrationItem(
                Integer.parseInt(key.sortKey().substring(SORT_PREFIX.length())),
                attributes.text(HOST),
                (int) attributes.number(PORT),
                attributes.text(INCARNATION_ID.attribute()),
                attributes.number(HEARTBEATS),
                attributes.optionalText(LOGIN),
                attributes.optionalText(CERTIFICATE),
                attributes.optionalText(RACK));
    }
}
