package io.tidemark.server.kafka;

import io.tidemark.Consumers;
import io.tidemark.Log;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.api.invocation.Permissions;
import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.produce.IntervalWriter;
import io.tidemark.server.access.AccessRules;
import io.tidemark.server.access.TrafficMetrics;
import io.tidemark.server.cost.EarlyClients;
import io.tidemark.server.kafka.admin.AbsentFeaturesApi;
import io.tidemark.server.kafka.admin.AclsApi;
import io.tidemark.server.kafka.admin.AlterConfigsApi;
import io.tidemark.server.kafka.admin.ApiVersionsApi;
import io.tidemark.server.kafka.admin.BrokerConfigs;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.server.kafka.admin.CreatePartitionsApi;
import io.tidemark.server.kafka.admin.CreateTopicsApi;
import io.tidemark.server.kafka.admin.DeleteTopicsApi;
import io.tidemark.server.kafka.admin.DescribeClusterApi;
import io.tidemark.server.kafka.admin.DescribeConfigsApi;
import io.tidemark.server.kafka.admin.DescribeLogDirsApi;
import io.tidemark.server.kafka.admin.DescribeQuorumApi;
import io.tidemark.server.kafka.admin.DescribeTopicPartitionsApi;
import io.tidemark.server.kafka.admin.ElectLeadersApi;
import io.tidemark.server.kafka.admin.FindCoordinatorApi;
import io.tidemark.server.kafka.admin.MetadataApi;
import io.tidemark.server.kafka.admin.QuotasApi;
import io.tidemark.server.kafka.admin.ReassignmentsApi;
import io.tidemark.server.kafka.admin.UserCredentialsApi;
import io.tidemark.server.kafka.cluster.ClusterMembership;
import io.tidemark.server.kafka.group.EmbeddedGroupCoordinator;
import io.tidemark.server.kafka.group.GroupRequestForwarder;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.server.kafka.network.RequestHandlerRegistry;
import io.tidemark.server.kafka.records.DeleteRecordsApi;
import io.tidemark.server.kafka.records.DescribeProducersApi;
import io.tidemark.server.kafka.records.FetchApi;
import io.tidemark.server.kafka.records.KafkaQuotas;
import io.tidemark.server.kafka.records.ListOffsetsApi;
import io.tidemark.server.kafka.records.OffsetForLeaderEpochApi;
import io.tidemark.server.kafka.records.ProduceApi;
import io.tidemark.server.kafka.records.ShareApi;
import io.tidemark.server.kafka.transaction.AddOffsetsToTxnApi;
import io.tidemark.server.kafka.transaction.AddPartitionsToTxnApi;
import io.tidemark.server.kafka.transaction.DescribeTransactionsApi;
import io.tidemark.server.kafka.transaction.EndTxnApi;
import io.tidemark.server.kafka.transaction.InitProducerIdApi;
import io.tidemark.server.kafka.transaction.ListTransactionsApi;
import io.tidemark.server.kafka.transaction.WriteTxnMarkersApi;
import io.tidemark.server.quota.ClientQuotas;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.server.runtime.ServerScheduler;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Creates the registry that maps each Kafka request type to its handler.
 *
 * @param rules the users and ACLs; empty if the server has no logins
 */
record RequestHandlerRegistryFactory(
        Log log,
        Consumers consumers,
        ClusterMembership servers,
        BrokerSettings settings,
        NetworkLimits limits,
        EmbeddedGroupCoordinator groups,
        Optional<AccessRules> rules,
        Executor workers,
        ServerEnvironment environment) {

    /**
     * Creates the registry that has a handler for each supported Kafka request type.
     *
     * @param timer polls for records that other processes have appended, and wakes waiting fetches
     */
    RequestHandlerRegistry served(
            ServerScheduler timer,
            IntervalWriter writer,
            EarlyClients earlyClients,
            MemoryBudget fetchMemory,
            MemoryBudget memberMemory,
            TrafficMetrics traffic,
            ClientQuotas quotas) {
        RequestHandlerRegistry served =
                new RequestHandlerRegistry(workers, servers::isHeartbeatOverdue, this::permissionsOf);
        KafkaQuotas kafkaQuotas = new KafkaQuotas(quotas);
        FetchApi fetch = new FetchApi(log, workers, timer, fetchMemory, traffic, kafkaQuotas, environment);
        served.add(
                ApiKeys.API_VERSIONS, new ApiVersionsApi(served, servers.self().clusterId())::handle);
        served.add(
                ApiKeys.PRODUCE,
                new ProduceApi(log.topics(), writer, earlyClients, traffic, servers::self, environment)::handle);
        served.add(ApiKeys.FETCH, fetch::handle);
        ShareApi share =
                new ShareApi(log.topics(), consumers, workers, fetchMemory, memberMemory, traffic, environment);
        served.add(ApiKeys.SHARE_FETCH, share::fetch);
        served.add(ApiKeys.SHARE_ACKNOWLEDGE, share::acknowledge);
        served.onDisconnect(share::disconnected);
        addRecords(served);
        addTopics(served);
        addConfigs(served);
        addCluster(served);
        addQuotas(served, quotas);
        kafkaQuotas.addTo(served);
        addAbsentFeatures(served);
        rules.ifPresentOrElse(present -> addUsersAndAcls(served, present), () -> addAbsentUsersAndAcls(served));
        addTransactions(served, writer);
        new GroupRequestForwarder(groups, served, workers, environment).addAll(log, consumers);
        new KafkaChangeLog(rules.isPresent(), environment.clock()).addTo(served);
        return served;
    }

    private Permissions permissionsOf(RequestContext request) {
        if (rules.isEmpty()) {
            return Permissions.ALL;
        }
        if (!rules.get().isCurrent()) {
            // Clients retry after this error. A denial would end them.
            throw new KafkaStorageException("This server cannot read its users and ACLs. Try again later.");
        }
        return rules.get().of(request);
    }

    private void addRecords(RequestHandlerRegistry served) {
        served.add(ApiKeys.LIST_OFFSETS, new ListOffsetsApi(log.lookups(), workers)::handle);
        served.addBlocking(ApiKeys.OFFSET_FOR_LEADER_EPOCH, new OffsetForLeaderEpochApi(log.partitions())::answer);
        served.addBlocking(ApiKeys.DELETE_RECORDS, new DeleteRecordsApi(log.deletions())::answer);
        served.addBlocking(ApiKeys.DESCRIBE_PRODUCERS, new DescribeProducersApi(log.partitions())::answer);
        served.addBlocking(
                ApiKeys.DESCRIBE_LOG_DIRS, new DescribeLogDirsApi(log.topics(), log.partitions(), servers)::answer);
    }

    private void addTopics(RequestHandlerRegistry served) {
        TopicAdmin topics = log.topics();

        served.addBlocking(ApiKeys.METADATA, new MetadataApi(topics, servers, settings)::answer);
        served.addBlocking(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, new DescribeTopicPartitionsApi(topics, servers)::answer);
        served.addBlocking(ApiKeys.CREATE_TOPICS, new CreateTopicsApi(topics, servers)::answer);
        served.addBlocking(ApiKeys.DELETE_TOPICS, new DeleteTopicsApi(topics)::answer);
        served.addBlocking(ApiKeys.CREATE_PARTITIONS, new CreatePartitionsApi(topics, servers)::answer);
        served.addBlocking(ApiKeys.DESCRIBE_CLUSTER, new DescribeClusterApi(servers)::answer);
        served.add(ApiKeys.FIND_COORDINATOR, new FindCoordinatorApi(servers, groups::coordinatorOf, workers)::handle);
    }

    private void addConfigs(RequestHandlerRegistry served) {
        TopicAdmin topics = log.topics();
        SecurityProtocol protocol = rules.isPresent() ? SecurityProtocol.SASL_SSL : SecurityProtocol.PLAINTEXT;
        BrokerConfigs configs =
                new BrokerConfigs(servers::self, protocol, settings, limits, topics.defaults(), groups.settings());
        DescribeConfigsApi describe = new DescribeConfigsApi(topics, consumers.groups(), servers, configs);
        AlterConfigsApi alter = new AlterConfigsApi(topics, consumers.groups());
        served.addBlocking(ApiKeys.DESCRIBE_CONFIGS, describe::answer);
        served.addBlocking(ApiKeys.LIST_CONFIG_RESOURCES, describe::list);
        served.addBlocking(ApiKeys.ALTER_CONFIGS, alter::replace);
        served.addBlocking(ApiKeys.INCREMENTAL_ALTER_CONFIGS, alter::alter);
    }

    private void addCluster(RequestHandlerRegistry served) {
        ReassignmentsApi reassignments = new ReassignmentsApi(log.topics(), servers);
        served.addBlocking(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, reassignments::answer);
        served.addBlocking(ApiKeys.LIST_PARTITION_REASSIGNMENTS, reassignments::list);
        served.addBlocking(ApiKeys.ELECT_LEADERS, new ElectLeadersApi(log.topics())::answer);
        served.addBlocking(ApiKeys.DESCRIBE_QUORUM, new DescribeQuorumApi(servers, environment.clock())::answer);
    }

    private static void addUsersAndAcls(RequestHandlerRegistry served, AccessRules rules) {
        AclsApi acls = new AclsApi(rules);
        served.addBlocking(ApiKeys.DESCRIBE_ACLS, acls::describe);
        served.addBlocking(ApiKeys.CREATE_ACLS, acls::create);
        served.addBlocking(ApiKeys.DELETE_ACLS, acls::delete);
        UserCredentialsApi users = new UserCredentialsApi(rules);
        served.addBlocking(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, users::describe);
        served.addBlocking(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, users::alter);
    }

    private static void addAbsentUsersAndAcls(RequestHandlerRegistry served) {
        for (ApiKeys api : List.of(ApiKeys.DESCRIBE_ACLS, ApiKeys.CREATE_ACLS, ApiKeys.DELETE_ACLS)) {
            served.addBlocking(api, AbsentFeaturesApi::acls);
        }
        served.addBlocking(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, AbsentFeaturesApi::describeUsers);
    }

    private static void addAbsentFeatures(RequestHandlerRegistry served) {
        served.addBlocking(ApiKeys.SASL_HANDSHAKE, AbsentFeaturesApi::login);
        served.addBlocking(ApiKeys.SASL_AUTHENTICATE, AbsentFeaturesApi::login);
    }

    private void addQuotas(RequestHandlerRegistry served, ClientQuotas quotas) {
        QuotasApi admin = new QuotasApi(quotas);
        served.addBlocking(ApiKeys.DESCRIBE_CLIENT_QUOTAS, admin::describe);
        served.addBlocking(ApiKeys.ALTER_CLIENT_QUOTAS, admin::alter);
    }

    private void addTransactions(RequestHandlerRegistry served, IntervalWriter writer) {
        served.addBlocking(ApiKeys.INIT_PRODUCER_ID, new InitProducerIdApi(log.transactions())::answer);
        served.addTransactional(
                ApiKeys.ADD_PARTITIONS_TO_TXN, new AddPartitionsToTxnApi(log.transactionPartitions(), writer)::answer);
        served.limit(ApiKeys.ADD_PARTITIONS_TO_TXN, AddPartitionsToTxnApi.MAX_VERSION);
        served.add(ApiKeys.END_TXN, new EndTxnApi(writer, workers)::handle);
        served.addTransactional(
                ApiKeys.ADD_OFFSETS_TO_TXN,
                new AddOffsetsToTxnApi(log.internalTopicWriter(), groups::partition)::answer);
        served.addTransactional(
                ApiKeys.WRITE_TXN_MARKERS, new WriteTxnMarkersApi(log.partitions(), log.transactions())::answer);
        served.addBlocking(
                ApiKeys.LIST_TRANSACTIONS,
                new ListTransactionsApi(log.transactions(), servers, environment.clock())::answer);
        served.addBlocking(ApiKeys.DESCRIBE_TRANSACTIONS, new DescribeTransactionsApi(log.transactions())::answer);
    }
}
