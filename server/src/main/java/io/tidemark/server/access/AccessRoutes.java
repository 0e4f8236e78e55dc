package io.tidemark.server.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.Change;
import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.api.json.RestResourcePathAndName;
import io.tidemark.cluster.access.AccessValidation;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ApiException;

/** The HTTP routes for users and ACLs. Only a server with logins has them. */
public final class AccessRoutes {
    private static final HttpError NO_USER = new HttpError(40404, "There is no such user.");

    /** Each ACL is one write, and they must all fit into the time of a request. */
    public static final int MAX_ACLS_PER_REQUEST = 500;

    private final RestResourcePathAndName cluster;
    private final AccessRules rules;

    public AccessRoutes(String clusterId, AccessRules rules) {
        this.cluster = RestResourcePathAndName.cluster(clusterId);
        this.rules = rules;
    }

    public Map<String, RouteHandler> byId() {
        return Map.of(
                "listUsers", request -> listUsers(),
                "putUser", this::putUser,
                "deleteUser", this::deleteUser,
                "listAcls", request -> list("acls", "KafkaAclList", AclJson.write(rules.acls(AclBindingFilter.ANY))),
                "createAcls", request -> change(request, store -> store.addAcls(acls(request))),
                "deleteAcls", request -> change(request, store -> store.removeAcls(acls(request))));
    }

    private ApiReply listUsers() {
        List<ObjectNode> users = rules.users().keySet().stream()
                .map(name -> StrictJsonMapper.object().put("user_name", name))
                .toList();
        return list("users", "UserList", users);
    }

    private ApiReply list(String collection, String kind, List<ObjectNode> members) {
        return ApiReply.json(200, cluster.list(collection, kind, members));
    }

    private ApiReply putUser(ApiRequest request) {
        JsonFieldReader body =
                JsonFieldReader.of(StrictJsonMapper.BODY, secretJson(request), List.of("password", "must_exist"));
        String password = body.required("password", body.text("password"));
        String name = request.variable("user_name");
        return change(request, store -> {
            AccessValidation.checkPassword(password);
            if (!body.flag("must_exist").orElse(false)) {
                store.putUser(name, Scram.credentialOf(password));
            } else if (!store.changeUser(name, Scram.credentialOf(password))) {
                throw new HttpErrorException(NO_USER);
            }
        });
    }

    /** The parser's own message would quote the password. */
    private static JsonNode secretJson(ApiRequest request) {
        try {
            return StrictJsonMapper.read(request.text());
        } catch (HttpErrorException e) {
            throw HttpErrorException.badRequest("The body is not valid JSON. Send {\"password\": \"...\"}.");
        }
    }

    private ApiReply deleteUser(ApiRequest request) {
        AtomicBoolean existed = new AtomicBoolean();
        ApiReply reply = change(request, store -> existed.set(store.removeUserWithAcls(request.variable("user_name"))));
        if (!existed.get()) {
            throw new HttpErrorException(NO_USER);
        }
        return reply;
    }

    /** Reads the ACLs of a request, and gives each its own line in the change log. */
    private static List<AclBinding> acls(ApiRequest request) {
        JsonFieldReader body = JsonFieldReader.ofBody(request.text(), List.of("data"));
        body.required("data", body.value("data"));
        List<JsonNode> all = body.list("data", MAX_ACLS_PER_REQUEST);
        List<AclBinding> acls = IntStream.range(0, all.size())
                .mapToObj(i -> AclJson.read("data[" + i + "]", all.get(i)))
                .toList();
        request.invocation().setChanges(acls.stream().map(Change::of).toList());
        return acls;
    }

    private ApiReply change(ApiRequest request, Consumer<GuardedAccessStore> change) {
        try {
            rules.changeGuarded(request.invocation().context().caller().address(), change);
            return ApiReply.noContent();
        } catch (ApiException e) {
            throw HttpErrorException.badRequest("Nothing was changed: " + e.getMessage() + ".");
        }
    }
}
