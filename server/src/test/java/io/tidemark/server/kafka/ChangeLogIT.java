package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.api.invocation.ChangeLog;
import io.tidemark.server.LoggedLines;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.store.ConditionWaiter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the lines for Kafka's requests. {@code RoutePermissionsIT} goes through the routes. */
@Isolated // captures the log
final class ChangeLogIT {
    /** The requests that do more than read, and have no line. All others must have one. */
    private static final Set<ApiKeys> NOT_LOGGED = Set.of(
            // The daily work of producers and consumers
            ApiKeys.PRODUCE,
            ApiKeys.INIT_PRODUCER_ID,
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            ApiKeys.ADD_OFFSETS_TO_TXN,
            ApiKeys.TXN_OFFSET_COMMIT,
            ApiKeys.END_TXN,
            ApiKeys.JOIN_GROUP,
            ApiKeys.SYNC_GROUP,
            ApiKeys.HEARTBEAT,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            ApiKeys.SHARE_GROUP_HEARTBEAT,
            ApiKeys.SHARE_FETCH,
            ApiKeys.SHARE_ACKNOWLEDGE,
            // This never changes anything.
            ApiKeys.ELECT_LEADERS);

    private final LoggedLines log = new LoggedLines(ChangeLog.NAME);

    @AfterEach
    void stop() {
        log.close();
    }

    @Test
    @Exhaustive
    void eachChangingRequestLogsWhatItHasChangedAndNothingThatWasRefused(@TempDir Path directory) throws Exception {
        try (SecureServer server = SecureServer.start(directory);
                RawClient admin = RawClient.loggedIn(server, SecureServer.ADMIN)) {
            ProtectedResources data = ProtectedResources.create(admin);
            PermissionCases cases = new PermissionCases(data);
            Set<ApiKeys> changing =
                    cases.all().stream().map(PermissionCases.Case::api).collect(Collectors.toCollection(HashSet::new));
            cases.reads().forEach(each -> changing.remove(each.api()));
            changing.removeAll(NOT_LOGGED);
            assertThat(RequestChanges.apis()).isEqualTo(changing);
            server.addUser("ann");
            log.take();

            try (RawClient ann = RawClient.loggedIn(server, "ann")) {
                for (PermissionCases.Case each : cases.all()) {
                    List<AclBinding> permissions = each.needs().stream()
                            .map(need -> need.acl("ann", AclPermissionType.ALLOW))
                            .toList();
                    ann.call(each.request(each.lastVersion()));
                    server.security().rules().change(store -> store.addAcls(permissions));
                    ann.call(each.request(each.lastVersion()));
                    server.security().rules().change(store -> store.removeAcls(permissions));
                }
            }

            assertThat(linesOf("ann"))
                    .map(line -> line.replace(ProtectedResources.PREFIX, ""))
                    .containsExactlyInAnyOrder(
                            "OffsetCommit group=offsets topic=orders offsets=0:1",
                            "OffsetDelete group=offsets topic=orders offsets=0:DELETE",
                            "DeleteGroups group=doomed",
                            "AlterShareGroupOffsets group=queues topic=orders offsets=0:1",
                            "DeleteShareGroupOffsets group=queues topic=orders",
                            "WriteTxnMarkers topic=doomed aborted_producer=" + data.producerId(),
                            "WriteTxnMarkers topic=doomed aborted_producer=" + data.producerId(),
                            "DeleteRecords topic=orders partition=0 before_offset=1",
                            "CreatePartitions topic=orders partitions=2",
                            "AlterConfigs topic=orders configs=retention.ms:86400001",
                            "IncrementalAlterConfigs topic=orders configs=retention.ms:86400002",
                            "AlterConfigs group=offsets configs=share.auto.offset.reset:by_duration:PT1H",
                            "IncrementalAlterConfigs group=offsets configs=streams.initial.rebalance.delay.ms:86400002",
                            "CreateTopics topic=created partitions=1",
                            "CreateTopics topic=created-2 partitions=1",
                            "CreateTopics topic=implied during=Metadata",
                            "DeleteTopics topic=doomed",
                            "DeleteTopics topic=orders",
                            "DeleteTopics topic=other",
                            "AlterClientQuotas name=user quotas=producer_byte_rate:1000000000",
                            "CreateAcls" + acl("WRITE"),
                            "DeleteAcls" + acl("READ"),
                            "DeleteAcls" + acl("WRITE"),
                            "AlterUserScramCredentials name=user credential=removed",
                            "AlterUserScramCredentials name=new credential=set");
        }
    }

    private static String acl(String operation) {
        return " principal=User:user permission=ALLOW acl_operation=" + operation
                + " resource_type=TOPIC resource_name=orders pattern_type=LITERAL host=*";
    }

    @Test
    void commitsOfAMemberHaveNoLineButItsRemovalHas() throws Exception {
        try (TestServer server = new TestServer();
                Admin admin = server.admin();
                KafkaConsumer<String, String> member =
                        server.consumer(Map.of("group.id", "a\nb", "group.instance.id", "first"))) {
            createOrders(admin);
            member.subscribe(List.of("orders"));
            ConditionWaiter.holds(
                    "it has joined",
                    () -> member.poll(Duration.ofMillis(50)).isEmpty()
                            && !member.assignment().isEmpty());
            member.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)));

            admin.removeMembersFromConsumerGroup("a\nb", new RemoveMembersFromConsumerGroupOptions())
                    .all()
                    .get();

            assertThat(linesOf("ANONYMOUS")).containsExactly("LeaveGroup group=\"a\\u000ab\" member=first");
        }
    }

    @Test
    @Exhaustive
    void consumerThatIsNoMemberDoesNotFillTheLog() throws Exception {
        try (TestServer server = new TestServer();
                Admin admin = server.admin();
                KafkaConsumer<String, String> consumer = server.consumer(Map.of("group.id", "job"))) {
            createOrders(admin);
            TopicPartition partition = new TopicPartition("orders", 0);
            for (int offset = 0; offset < 30; offset++) {
                consumer.commitSync(Map.of(partition, new OffsetAndMetadata(offset)));
            }
            admin.alterConsumerGroupOffsets("job", Map.of(partition, new OffsetAndMetadata(3)))
                    .all()
                    .get();

            assertThat(linesOf("ANONYMOUS"))
                    .hasSize(KafkaChangeLog.MAX_LOGGED_COMMITS + 1)
                    .endsWith(
                            "OffsetCommit group=job topic=orders offsets=0:9 further_commits=\"not logged\"",
                            "OffsetCommit group=job topic=orders offsets=0:3");
        }
    }

    @Test
    void newReplicationFactorIsLogged() throws Exception {
        try (TestServer server = new TestServer();
                Admin admin = server.admin()) {
            createOrders(admin);

            admin.alterPartitionReassignments(Map.of(
                            new TopicPartition("orders", 0), Optional.of(new NewPartitionReassignment(List.of(1, 1)))))
                    .all()
                    .get();

            assertThat(linesOf("ANONYMOUS")).containsExactly("AlterPartitionReassignments topic=orders");
        }
    }

    @Test
    void changeDuringAFailureOfTheStoreHasAnUnknownOutcome() throws Exception {
        FaultInjector faults = new FaultInjector();
        try (TestServer server = new TestServer(NetworkLimits.DEFAULT, faults);
                RawClient client = new RawClient(server.port())) {
            faults.fail(_ -> true);
            client.call(RawClient.request(ProtectedResources.create("orders")));
            faults.heal();

            assertThat(linesOf("ANONYMOUS")).containsExactly("CreateTopics topic=orders partitions=1 outcome=unknown");
        }
    }

    private void createOrders(Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
        log.take();
    }

    /** Returns the new lines without the user and the address, which each must have. */
    private List<String> linesOf(String user) {
        String who = " user=" + user + " address=127.0.0.1";
        List<String> lines = log.take();
        assertThat(lines).isNotEmpty().allMatch(line -> line.contains(who));
        return lines.stream().map(line -> line.replace(who, "")).toList();
    }
}
