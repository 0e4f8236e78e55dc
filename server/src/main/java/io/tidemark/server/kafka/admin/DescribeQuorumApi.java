package io.tidemark.server.kafka.admin;

import static org.apache.kafka.common.internals.Topic.CLUSTER_METADATA_TOPIC_PARTITION;

import io.tidemark.server.kafka.cluster.Broker;
import io.tidemark.server.kafka.cluster.ClusterMembership;
import io.tidemark.server.kafka.network.ClientRequestContext;
import java.time.Clock;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Listener;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData.NodeCollection;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.common.requests.DescribeQuorumResponse;

/**
 * Answers DescribeQuorum requests. There is no metadata log: all servers read the same table. So each live server is
 * reported as a voter without lag.
 */
public final class DescribeQuorumApi {
    private static final int FIRST_VERSION_WITH_NODES = 2;

    private final ClusterMembership servers;
    private final Clock clock;

    public DescribeQuorumApi(ClusterMembership servers, Clock clock) {
        this.servers = servers;
        this.clock = clock;
    }

    public AbstractResponse answer(DescribeQuorumRequest request, ClientRequestContext source) {
        DescribeQuorumRequestData expected = DescribeQuorumRequest.singletonRequest(CLUSTER_METADATA_TOPIC_PARTITION);
        if (!request.data().topics().equals(expected.topics())) {
            return new DescribeQuorumResponse(DescribeQuorumRequest.getPartitionLevelErrorResponse(
                    request.data(), Errors.UNKNOWN_TOPIC_OR_PARTITION));
        }
        PartitionData quorum =
                new PartitionData().setLeaderId(servers.controllerId()).setLeaderEpoch(Broker.LEADER_EPOCH);
        NodeCollection nodes = new NodeCollection();
        long nowMs = clock.millis();
        for (Broker server : servers.all()) {
            quorum.currentVoters()
                    .add(new ReplicaState()
                            .setReplicaId(server.id())
                            .setLastFetchTimestamp(nowMs)
                            .setLastCaughtUpTimestamp(nowMs));
            Node node = new Node().setNodeId(server.id());
            node.listeners()
                    .add(new Listener()
                            .setName(source.context().listenerName.value())
                            .setHost(server.host())
                            .setPort(server.port()));
            if (request.version() >= FIRST_VERSION_WITH_NODES) {
                nodes.add(node);
            }
        }
        return new DescribeQuorumResponse(
                DescribeQuorumResponse.singletonResponse(CLUSTER_METADATA_TOPIC_PARTITION, quorum, nodes));
    }
}
