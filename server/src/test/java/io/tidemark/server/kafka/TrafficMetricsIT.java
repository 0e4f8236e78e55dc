package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.http.SecureHttpClient;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Exhaustive
final class TrafficMetricsIT {
    private static final String RECORD = "{'value':{'type':'STRING','data':'tea'}}";

    @Test
    void bytesOfBothPortsAreCountedForTheirUserAndTopicUnlessTheyAreRefused(@TempDir Path directory) throws Exception {
        try (SecureServer server = SecureServer.start(directory);
                RawClient admin = RawClient.loggedIn(server, SecureServer.ADMIN)) {
            ProtectedResources data = ProtectedResources.create(admin);
            String orders = data.name("orders");
            String other = data.name("other");
            server.addUser("kafka");
            server.addUser("ht\"tp");
            server.allow("kafka", AclOperation.ALL, ResourceType.TOPIC, orders);
            server.allow("ht\"tp", AclOperation.ALL, ResourceType.TOPIC, "*");
            int batchBytes = ProtectedResources.oneRecord().sizeInBytes();

            try (RawClient kafka = RawClient.loggedIn(server, "kafka")) {
                kafka.call(RawClient.request(data.produce(List.of(orders, other), ProtectedResources.oneRecord())));
                kafka.call(RawClient.request(
                        new FetchRequestData().setTopics(List.of(data.fetchTopic(orders), data.fetchTopic(other)))));
            }
            SecureHttpClient http = SecureHttpClient.of(server).as("ht\"tp");
            String records = "topics/" + other + "/records";
            http.json("POST", records, RECORD);
            http.send("POST", "topics/missing/records", RECORD);
            http.get("topics/missing/records");
            int readBytes = http.get(records).body().strip().length()
                    + http.with("Accept", "text/event-stream")
                            .get(records + "?follow=false&limit=1")
                            .body()
                            .length();

            assertThat(http.as(SecureServer.ADMIN).get("/metrics").body().lines())
                    .filteredOn(line -> line.contains("user=") && !line.contains("admin"))
                    .containsExactlyInAnyOrder(
                            line("written", orders, "kafka", batchBytes),
                            line("read", orders, "kafka", 2 * batchBytes),
                            line("written", other, "ht\\\"tp", RECORD.length()),
                            line("read", other, "ht\\\"tp", readBytes));
        }
    }

    private static String line(String direction, String topic, String user, int bytes) {
        return "tidemark_%s_bytes_total{topic=\"%s\",user=\"%s\"} %d.0".formatted(direction, topic, user, bytes);
    }
}
