package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.oracle.KafkaBroker;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareGroupHeartbeatResponse;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Runs {@code kafka-share-groups} in all its modes, on a Kafka broker and on Tidemark, and compares what it prints. */
@Nightly
final class ShareGroupToolMatchesKafkaIT {
    /** 2026-01-01T00:00:00Z. Each partition has five records, one second apart. */
    private static final long START_MS = 1_767_225_600_000L;

    @AutoClose
    private final TestServer server = new TestServer();

    private final String kafka = KafkaBroker.running().bootstrapServers();

    @Test
    void toolPrintsWhatItPrintsForKafka() throws Exception {
        fill(kafka);
        fill(server.bootstrapServers());

        read("--describe --group tool-a", "Group tool-a not found");
        change("--delete-offsets --group tool-a --topic tool-x", "Group tool-a not found");
        change("--delete --group tool-a", "is not a share group");
        change("--reset-offsets --group tool-a --topic tool-x --to-latest --dry-run", "tool-a tool-x 1 5");
        read("--list", "");

        change("--reset-offsets --group tool-a --topic tool-x --topic tool-y --to-earliest --execute", "tool-y 1 0");
        read("--describe --group tool-a --offsets --verbose", "tool-a tool-y 1 0 0 5");
        change(
                "--reset-offsets --group tool-a --all-topics --to-datetime 2026-01-01T00:00:02.000Z --execute",
                "tool-y 1 2");
        change("--reset-offsets --group tool-a --topic tool-x:1 --to-latest --execute", "tool-x 1 5");
        read("--describe --group tool-a", "tool-a tool-x 0 2 3\ntool-a tool-x 1 5 0");
        read("--describe --group tool-a --state --verbose", "Empty");
        read("--describe --group tool-a --members --verbose", "has no active members");

        change("--reset-offsets --group tool-b --topic tool-x --to-latest --execute", "tool-b tool-x 0 5");
        read("--list", "tool-a\ntool-b");
        read("--list --state", "tool-a Empty");
        read("--list --state stable", "GROUP STATE");
        read("--describe --all-groups", "tool-b tool-x 1 5 0");

        join("tool-b");
        read("--describe --group tool-b --members", "tool-b member /127.0.0.1 raw 2 tool-x:0,1");
        read("--describe --group tool-b --state", "Stable 1");
        join("tool-b");
        read("--list --state stable", "tool-b Stable");
        change("--reset-offsets --group tool-b --topic tool-x --to-earliest --execute", "is not empty");
        change("--delete-offsets --group tool-b --topic tool-x", "not empty");
        change("--delete --group tool-b", "is not EMPTY");
        assertSameError(new AlterShareGroupOffsetsRequestData().setGroupId("tool-b"), Errors.NON_EMPTY_GROUP);
        assertSameError(new DeleteGroupsRequestData().setGroupsNames(List.of("tool-b")), Errors.NON_EMPTY_GROUP);
        assertSameError(GroupRequests.sharing("tool-b", "tool-x").setMemberEpoch(-1), Errors.NONE);
        read("--describe --group tool-b", "tool-b tool-x 1 5 0");

        read("--describe --group tool-consumers", "is not a share group");
        change(
                "--reset-offsets --group tool-consumers --topic tool-x --to-latest --execute",
                "GroupIdNotFoundException");
        change("--delete-offsets --group tool-consumers --topic tool-x", "is not a share group");

        change("--delete-offsets --group tool-a --topic tool-x", "tool-x Successful");
        change("--delete-offsets --group tool-a --topic tool-x", "There is no offset information to delete");
        read("--describe --group tool-a", "tool-a tool-y 0 2 3");
        change("--delete --group tool-a", "was successful");
        read("--describe --group tool-a", "Group tool-a not found");
        change("--delete --all-groups", "('tool-b') was successful");
        read("--list", "");
        read("--describe --group tool-b", "Group tool-b not found");
    }

    /** A member that joins again keeps its place, and gets its whole assignment. */
    private void join(String group) throws IOException {
        for (int port : List.of(server.port(), Utils.getPort(kafka))) {
            try (RawClient client = new RawClient(port)) {
                ConditionWaiter.until(
                        () -> ((ShareGroupHeartbeatResponse)
                                        new GroupRequests(client).call(GroupRequests.sharing(group, "tool-x")))
                                .data(),
                        member -> member.assignment() != null
                                && !member.assignment().topicPartitions().isEmpty());
            }
        }
    }

    /** Sends a request that the tool would not send. */
    private void assertSameError(ApiMessage request, Errors error) throws IOException {
        for (int port : List.of(server.port(), Utils.getPort(kafka))) {
            try (RawClient client = new RawClient(port)) {
                assertThat(new GroupRequests(client).errorOf(request)).isEqualTo(error);
            }
        }
    }

    private static void fill(String address) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", address, "default.api.timeout.ms", 180_000);
        try (Admin admin = Admin.create(settings);
                var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (String topic : List.of("tool-x", "tool-y")) {
                admin.createTopics(List.of(new NewTopic(topic, 2, (short) 1)))
                        .all()
                        .get();
                for (int i = 0; i < 10; i++) {
                    producer.send(new ProducerRecord<>(topic, i % 2, START_MS + i / 2 * 1_000L, "key", "value"))
                            .get();
                }
            }
            admin.alterConsumerGroupOffsets(
                            "tool-consumers", Map.of(new TopicPartition("tool-x", 0), new OffsetAndMetadata(1)))
                    .all()
                    .get();
        }
    }

    private void change(String arguments, String expected) throws ReflectiveOperationException {
        assertThat(printed(server.bootstrapServers(), arguments))
                .as(arguments)
                .contains(expected)
                .isEqualTo(printed(kafka, arguments));
    }

    /** A broker finishes some changes after it has answered. */
    private void read(String arguments, String expected) throws ReflectiveOperationException {
        String ours = printed(server.bootstrapServers(), arguments);
        assertThat(ours).as(arguments).contains(expected);
        long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        for (String theirs = printed(kafka, arguments); !theirs.equals(ours); theirs = printed(kafka, arguments)) {
            ProtectedResources.pause(end, arguments + " to print\n" + ours + "\nin place of\n" + theirs);
        }
    }

    /** Returns the sorted lines, without addresses, stack traces and the log of the broker. */
    private static String printed(String address, String arguments) throws ReflectiveOperationException {
        return KafkaToolsIT.printedBy(
                        "consumer.group.ShareGroupCommand",
                        "--timeout 120000 --bootstrap-server " + address + " " + arguments)
                .lines()
                .filter(line ->
                        !line.isBlank() && !line.startsWith("\t") && !line.matches(".*\\b(INFO|WARN|ERROR)\\b.*"))
                .map(line -> line.replaceAll("\\S+:\\d+ +\\(\\d+\\)", "COORDINATOR")
                        .replaceAll(" +", " ")
                        .strip())
                .sorted()
                .collect(Collectors.joining("\n"));
    }
}
