package io.tidemark.server.kafka.cluster;

import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;

/**
 * A server, as Kafka's clients see it: a broker of the cluster. Every server can serve every partition.
 *
 * @param host where clients reach the server
 */
public record Broker(String clusterId, int id, String host, int port) {
    /** The epoch of all partition leaders. It never changes, because every server can serve every partition. */
    public static final int LEADER_EPOCH = 0;

    /** The id under which clients learn the bootstrap address. The ids of servers start at 1. */
    public static final int BOOTSTRAP_ID = 0;

    public boolean isAt(Broker other) {
        return host.equals(other.host) && port == other.port;
    }

    public MetadataResponseBroker metadata() {
        return new MetadataResponseBroker().setNodeId(id).setHost(host).setPort(port);
    }
}
