package io.tidemark.server.kafka.admin;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Settings that Kafka's brokers also have. Clients can read them with DescribeConfigs.
 *
 * @param createsTopics whether a topic is created when a client asks for it (auto.create.topics.enable)
 * @param maxTransactionTimeout longest timeout that a producer can request (transaction.max.timeout.ms)
 * @param groups settings of Kafka's group coordinator, by name. Missing settings have Kafka's defaults.
 * @param isAlone whether this server has exclusive access to its stores
 * @param advertised the address at which clients and other servers reach this server. If it is empty, clients get
 *     the address on which the server listens.
 * @param bootstrapAddress a name that leads to any running server of these stores
 * @param rack the zone of this server (broker.rack)
 */
public record BrokerSettings(
        boolean createsTopics,
        Duration maxTransactionTimeout,
        Map<String, String> groups,
        boolean isAlone,
        Optional<InetSocketAddress> advertised,
        Optional<InetSocketAddress> bootstrapAddress,
        Optional<String> rack) {
    public BrokerSettings {
        groups = Map.copyOf(groups);
    }

    /**
     * Returns whether this server can coordinate consumer groups. A server that runs alone always can. A server that
     * shares its table and bucket needs an advertised address. Other servers give this address to the clients whose
     * group this server coordinates.
     */
    public boolean hasGroups() {
        return isAlone || advertised.isPresent();
    }
}
