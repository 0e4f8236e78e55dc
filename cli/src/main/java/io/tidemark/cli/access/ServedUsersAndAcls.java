package io.tidemark.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.server.access.AccessRoutes;
import io.tidemark.server.access.AclJson;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;

/** The users and ACLs of a running server. */
record ServedUsersAndAcls(ApiClient api) implements UsersAndAcls {
    @Override
    public List<String> users() {
        return list("/users").stream()
                .map(user -> user.path("user_name").asText())
                .toList();
    }

    @Override
    public void putUser(String name, String password) {
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("password", password);
        api.bytes(ApiCall.json("PUT", "/users/" + ApiCall.encode(name), body).repeatable());
    }

    @Override
    public void removeUser(String name) {
        api.bytes(ApiCall.delete("/users/" + ApiCall.encode(name)));
    }

    @Override
    public List<AclBinding> acls() {
        return list("/acls").stream().map(acl -> AclJson.read("An ACL", acl)).toList();
    }

    @Override
    public void addAcls(List<AclBinding> acls) {
        send("/acls:batch", acls, AclPermissionType.DENY);
    }

    @Override
    public void removeAcls(List<AclBinding> acls) {
        send("/acls:delete", acls, AclPermissionType.ALLOW);
    }

    /** Keeps the order of the store across requests, so that no ALLOW rule is ever without its DENY rule. */
    private void send(String path, List<AclBinding> acls, AclPermissionType first) {
        List<AclBinding> ordered = acls.stream()
                .sorted(Comparator.comparing(acl -> acl.entry().permissionType() != first))
                .toList();
        for (int from = 0; from < ordered.size(); from += AccessRoutes.MAX_ACLS_PER_REQUEST) {
            int to = Math.min(ordered.size(), from + AccessRoutes.MAX_ACLS_PER_REQUEST);
            ObjectNode body = JsonNodeFactory.instance.objectNode();
            body.putArray("data").addAll(AclJson.write(ordered.subList(from, to)));
            api.bytes(ApiCall.json("POST", path, body).repeatable());
        }
    }

    private List<JsonNode> list(String path) {
        try {
            return api.list(path);
        } catch (ApiRefusal e) {
            if (e.status() == 404) {
                throw new CommandFailure("Only a server with --tls-cert has users and ACLs. To manage them without"
                        + " one, give --data DIR or --table TABLE.");
            }
            throw e;
        }
    }
}
