package io.tidemark.server.kafka.cluster;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;

/**
 * A server, as Kafka's clients see it: a broker of the cluster. Every server can serve every partition.
 *
 * @param host where clients reach the server
 * @param rack the zone of the server
 */
public record Broker(String clusterId, int id, String host, int port, Optional<String> rack) {
    /** The epoch of all partition leaders. It never changes, because every server can serve every partition. */
    public static final int LEADER_EPOCH = 0;

    /** The id under which clients learn the bootstrap address. The ids of servers start at 1. */
    public static final int BOOTSTRAP_ID = 0;

    /** Creates a broker without a rack. */
    public Broker(String clusterId, int id, String host, int port) {
        this(clusterId, id, host, port, Optional.empty());
    }

    public boolean isAt(Broker other) {
        return host.equals(other.host) && port == other.port;
    }

    /** Returns those of the brokers that share this one's rack. All brokers without a rack count as one rack. */
    public List<Broker> inSameRack(List<Broker> brokers) {
        return brokers.stream().filter(other -> other.rack.equals(rack)).toList();
    }

    public MetadataResponseBroker metadata() {
        return new MetadataResponseBroker()
                .setNodeId(id)
                .setHost(host)
                .setPort(port)
                .setRack(rack.orElse(null));
    }
}
