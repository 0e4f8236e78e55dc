package io.tidemark.server.overview;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.PermissionChecker;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.invocation.Permissions;
import io.tidemark.api.json.RestResourcePathAndName;
import io.tidemark.delivery.SubscriptionService;
import io.tidemark.server.access.CertificateFiles;
import io.tidemark.server.kafka.admin.AuthorizedOperations;
import io.tidemark.server.kafka.cluster.Broker;
import io.tidemark.server.kafka.cluster.ClusterMembership;
import io.tidemark.server.runtime.Release;
import io.tidemark.wire.CallerPermissions;
import io.tidemark.wire.ServerList;
import io.tidemark.wire.SubscriptionNameList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** The HTTP routes for the caller's permissions, the servers, and the subscriptions of all topics. Thread-safe. */
public final class OverviewRoutes {
    private final RestResourcePathAndName cluster;
    private final ClusterMembership servers;
    private final Optional<CertificateFiles> certificate;
    private final SubscriptionService subscriptions;

    public OverviewRoutes(
            String clusterId,
            ClusterMembership servers,
            Optional<CertificateFiles> certificate,
            SubscriptionService subscriptions) {
        this.cluster = RestResourcePathAndName.cluster(clusterId);
        this.servers = servers;
        this.certificate = certificate;
        this.subscriptions = subscriptions;
    }

    public Map<String, RouteHandler> byId() {
        return Map.of(
                "getRights", this::permissions,
                "listServers", _ -> listServers(),
                "listSubscriptionNames", request -> listSubscriptions(request.permissions()));
    }

    /** Reads only the ACLs, so the answer does not reveal whether the topic or the group exists. */
    private ApiReply permissions(ApiRequest request) {
        PermissionChecker checker = request.permissions();
        Permissions caller = checker.caller().permissions();
        boolean mayCreate = checker.allowsOnCluster(AclOperation.CREATE)
                || caller.allowsAny(AclOperation.CREATE, ResourceType.TOPIC);
        boolean mayCreateQueues = caller.allowsAny(AclOperation.READ, ResourceType.TOPIC)
                && caller.allowsAny(AclOperation.READ, ResourceType.GROUP);
        List<String> onCluster =
                new ArrayList<>(AuthorizedOperations.names(caller, ResourceType.CLUSTER, Resource.CLUSTER_NAME));
        // Kafka does not list this operation for the cluster, but it allows to delete each topic.
        if (checker.allowsOnCluster(AclOperation.DELETE)) {
            onCluster.add(AclOperation.DELETE.name());
        }
        CallerPermissions permissions = new CallerPermissions(
                cluster.part("rights").metadata(),
                mayCreate,
                mayCreateQueues,
                caller.allowsAny(AclOperation.WRITE, ResourceType.TOPIC),
                onCluster,
                request.query()
                        .text("topic_name")
                        .map(topic -> AuthorizedOperations.names(caller, ResourceType.TOPIC, topic)),
                request.query()
                        .text("group_id")
                        .map(group -> AuthorizedOperations.names(caller, ResourceType.GROUP, group)));
        return ApiReply.json(200, permissions);
    }

    private ApiReply listServers() {
        List<ServerList.Server> live = servers.all().stream().map(this::server).toList();
        Optional<String> expiry =
                certificate.map(files -> files.current().expiry().toString());
        return ApiReply.json(200, new ServerList(cluster.list("servers"), live, Release.VERSION, expiry));
    }

    private ServerList.Server server(Broker server) {
        return new ServerList.Server(
                server.id(),
                server.host() + ":" + server.port(),
                server.rack().orElse(null),
                server.equals(servers.self()));
    }

    private ApiReply listSubscriptions(PermissionChecker permissions) {
        List<SubscriptionNameList.Name> names =
                subscriptions
                        .listAll(topic -> permissions.allows(AclOperation.READ, ResourceType.TOPIC, topic.value()))
                        .stream()
                        .map(subscription -> new SubscriptionNameList.Name(
                                subscription.topic().value(),
                                subscription.name().value()))
                        .toList();
        return ApiReply.json(200, new SubscriptionNameList(cluster.list("subscriptions"), names));
    }
}
