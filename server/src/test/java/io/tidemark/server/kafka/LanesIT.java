package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.kafka.admin.BrokerSettings;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.PartitionInfo;
import org.junit.jupiter.api.Test;

final class LanesIT {
    private static final BrokerSettings WITH_HOST_NAME = new BrokerSettings(
            true,
            Duration.ofMinutes(15),
            Map.of(),
            true,
            Optional.of(InetSocketAddress.createUnresolved("localhost", 0)),
            Optional.empty(),
            Optional.empty());

    @Test
    void onlyAClientWithLanesSeesThemAndItCommitsATransactionOverAll() throws Exception {
        try (TestServer server = new TestServer(WITH_HOST_NAME);
                Admin admin = server.admin();
                KafkaProducer<String, String> plain = server.producer(Map.of());
                KafkaProducer<String, String> producer =
                        server.producer(Map.of("client.id", "orders,lanes=3", "transactional.id", "t"))) {
            admin.createTopics(List.of(new NewTopic("orders", 4, (short) 2)))
                    .all()
                    .get();

            producer.initTransactions();
            producer.beginTransaction();
            for (int partition = 0; partition < 4; partition++) {
                producer.send(new ProducerRecord<>("orders", partition, "k", "v"))
                        .get();
            }
            producer.commitTransaction();

            assertThat(producer.partitionsFor("orders")).isNotEmpty();
            for (PartitionInfo partition : producer.partitionsFor("orders")) {
                assertThat(partition.leader().host())
                        .isEqualTo(
                                List.of("localhost", "Localhost", "lOcalhost").get(partition.partition() % 3));
                assertThat(partition.replicas()).containsExactly(partition.leader(), partition.leader());
            }
            assertThat(plain.partitionsFor("orders"))
                    .isNotEmpty()
                    .allMatch(partition -> partition.leader().id() == 1);
            assertThat(plain.send(new ProducerRecord<>("orders", 2, "k", "v"))
                            .get()
                            .offset())
                    .as("after the record and its marker")
                    .isEqualTo(2);
        }
    }
}
