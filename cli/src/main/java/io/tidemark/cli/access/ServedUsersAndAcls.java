package io.tidemark.cli.access;

import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.server.access.AclJson;
import io.tidemark.wire.AclBatch;
import io.tidemark.wire.AclList;
import io.tidemark.wire.NewPasswordData;
import io.tidemark.wire.ResourceList;
import io.tidemark.wire.UserList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;

/** The users and ACLs of a running server. */
record ServedUsersAndAcls(ApiClient api) implements UsersAndAcls {
    @Override
    public List<String> users() {
        return list("/users", UserList.class).stream()
                .map(UserList.User::userName)
                .toList();
    }

    @Override
    public void putUser(String name, String password) {
        NewPasswordData body = new NewPasswordData(password, /* mustExist= */ false);
        api.bytes(ApiCall.json("PUT", "/users/" + ApiCall.encode(name), body).repeatable());
    }

    @Override
    public void removeUser(String name) {
        api.bytes(ApiCall.delete("/users/" + ApiCall.encode(name)));
    }

    @Override
    public List<AclBinding> acls() {
        return list("/acls", AclList.class).stream()
                .map(acl -> AclJson.read("An ACL", acl))
                .toList();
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
        for (int from = 0; from < ordered.size(); from += AclBatch.MAX_ACLS) {
            int to = Math.min(ordered.size(), from + AclBatch.MAX_ACLS);
            AclBatch body = new AclBatch(AclJson.write(ordered.subList(from, to)));
            api.bytes(ApiCall.json("POST", path, body).repeatable());
        }
    }

    private <T, L extends Record & ResourceList<T>> List<T> list(String path, Class<L> page) {
        try {
            return api.list(path, page);
        } catch (ApiRefusal e) {
            if (e.status() == 404) {
                throw new CommandFailure("Only a server with --tls-cert has users and ACLs."
                        + " To manage them without such a server, specify --data DIR or --table TABLE.");
            }
            throw e;
        }
    }
}
