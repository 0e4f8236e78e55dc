package io.tidemark.server.kafka.admin;

import io.tidemark.server.kafka.cluster.ClusterMembership;
import io.tidemark.server.kafka.network.ClientRequestContext;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeClusterResponse;

/** Answers DescribeCluster requests. */
public final class DescribeClusterApi {
    private static final byte BROKERS = 1;

    private final ClusterMembership servers;

    public DescribeClusterApi(ClusterMembership servers) {
        this.servers = servers;
    }

    public AbstractResponse answer(DescribeClusterRequest request, ClientRequestContext source) {
        if (request.data().endpointType() != BROKERS) {
            return new DescribeClusterResponse(new DescribeClusterResponseData()
                    .setErrorCode(Errors.MISMATCHED_ENDPOINT_TYPE.code())
                    .setErrorMessage("This server is a broker and not a controller."));
        }
        DescribeClusterResponseData response = new DescribeClusterResponseData()
                .setEndpointType(BROKERS)
                .setClusterId(servers.self().clusterId())
                .setControllerId(servers.controllerId())
                .setClusterAuthorizedOperations(new AuthorizedOperations(
                                source.permissions(), request.data().includeClusterAuthorizedOperations())
                        .ofCluster());
        servers.all()
                .forEach(broker -> response.brokers()
                        .add(new DescribeClusterBroker()
                                .setBrokerId(broker.id())
                                .setHost(broker.host())
                                .setPort(broker.port())
                                .setRack(broker.rack().orElse(null))));
        return new DescribeClusterResponse(response);
    }
}
