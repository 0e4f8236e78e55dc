package io.tidemark.server.overview;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.PermissionChecker;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.Permissions;
import io.tidemark.api.json.RestResourcePathAndName;
import io.tidemark.delivery.SubscriptionService;
import io.tidemark.server.access.CertificateFiles;
import io.tidemark.server.kafka.admin.AuthorizedOperations;
import io.tidemark.server.kafka.cluster.Broker;
import io.tidemark.server.kafka.cluster.ClusterMembership;
import io.tidemark.server.runtime.Release;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** The HTTP routes for the caller's rights, the servers, and the subscriptions of all topics. Thread-safe. */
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
                "getRights", this::rights,
                "listServers", request -> listServers(),
                "listSubscriptionNames", request -> listSubscriptions(request.permissions()));
    }

    /** Reads only the ACLs, so the answer does not reveal whether the topic or the group exists. */
    private ApiReply rights(ApiRequest request) {
        PermissionChecker checker = request.permissions();
        Permissions caller = checker.caller().permissions();
        boolean mayCreate = checker.allowsOnCluster(AclOperation.CREATE)
                || caller.allowsAny(AclOperation.CREATE, ResourceType.TOPIC);
        ObjectNode json = cluster.part("rights")
                .describe("Rights")
                .put("may_create_topics", mayCreate)
                .put(
                        "may_create_queues",
                        caller.allowsAny(AclOperation.READ, ResourceType.TOPIC)
                                && caller.allowsAny(AclOperation.READ, ResourceType.GROUP))
                .put("may_register_schemas", caller.allowsAny(AclOperation.WRITE, ResourceType.TOPIC));
        ArrayNode onCluster = json.putArray("cluster_operations");
        AuthorizedOperations.names(caller, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
                .forEach(onCluster::add);
        // Kafka does not list this operation for the cluster, but it allows to delete each topic.
        if (checker.allowsOnCluster(AclOperation.DELETE)) {
            onCluster.add(AclOperation.DELETE.name());
        }
        request.query()
                .text("topic_name")
                .ifPresent(topic -> AuthorizedOperations.names(caller, ResourceType.TOPIC, topic)
                        .forEach(json.putArray("topic_operations")::add));
        request.query()
                .text("group_id")
                .ifPresent(group -> AuthorizedOperations.names(caller, ResourceType.GROUP, group)
                        .forEach(json.putArray("group_operations")::add));
        return ApiReply.json(200, json);
    }

    private ApiReply listServers() {
        List<ObjectNode> live = servers.all().stream().map(this::server).toList();
        ObjectNode json = cluster.list("servers", "ServerList", live);
        json.put("version", Release.VERSION);
        certificate.ifPresent(
                files -> json.put("certificate_expiry", files.current().expiry().toString()));
        return ApiReply.json(200, json);
    }

    private ObjectNode server(Broker server) {
        return StrictJsonMapper.object()
                .put("broker_id", server.id())
                .put("address", server.host() + ":" + server.port())
                .put("rack", server.rack().orElse(null))
                .put("is_self", server.equals(servers.self()));
    }

    private ApiReply listSubscriptions(PermissionChecker permissions) {
        List<ObjectNode> names =
                subscriptions
                        .listAll(topic -> permissions.allows(AclOperation.READ, ResourceType.TOPIC, topic.value()))
                        .stream()
                        .map(subscription -> StrictJsonMapper.object()
                                .put("topic_name", subscription.topic().value())
                                .put("subscription_name", subscription.name().value()))
                        .toList();
        return ApiReply.json(200, cluster.list("subscriptions", "SubscriptionNameList", names));
    }
}
