package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cluster.ServerRegistry;
import io.tidemark.cluster.ServerRegistry.Server;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.simulation.StoreInterceptor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.junit.jupiter.api.Test;

/** Tests the advertised address of a standalone server. */
final class AdvertisedAddressIT {
    @Test
    void metadataOfStandaloneServerListsOnlyItsAdvertisedAddress() throws Exception {
        Optional<InetSocketAddress> address = Optional.of(InetSocketAddress.createUnresolved("log.example.com", 0));
        BrokerSettings settings = new BrokerSettings(
                true, Duration.ofMinutes(15), Map.of(), true, address, Optional.empty(), Optional.empty());
        try (TestServer store = new TestServer()) {
            ServerRegistry registry = store.process().servers();
            Server crashed = registry.join("old.example.com", 9092, "crashed", Optional.empty());

            try (KafkaServer server = store.another(settings, StoreInterceptor.NONE);
                    RawClient client = new RawClient(TestServer.port(server))) {
                MetadataRequest request = MetadataRequest.Builder.allTopics().build();
                MetadataResponse metadata = (MetadataResponse) client.call(request);

                assertThat(metadata.brokers()).extracting(Node::host).containsExactly("log.example.com");
                // A standalone server must ignore the registry of servers. After a crash, the registry could still list
                // the old process, and clients would get a dead address.
                assertThat(registry.all()).containsExactly(crashed);
            }
        }
    }
}
