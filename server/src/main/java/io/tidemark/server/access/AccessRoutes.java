package io.tidemark.server.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.Change;
import io.tidemark.api.json.RequestBinder;
import io.tidemark.api.json.RestResourcePathAndName;
import io.tidemark.cluster.access.AccessValidation;
import io.tidemark.wire.AclBatch;
import io.tidemark.wire.AclList;
import io.tidemark.wire.AclRule;
import io.tidemark.wire.NewPasswordData;
import io.tidemark.wire.UserList;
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

    private final RestResourcePathAndName cluster;
    private final AccessRules rules;

    public AccessRoutes(String clusterId, AccessRules rules) {
        this.cluster = RestResourcePathAndName.cluster(clusterId);
        this.rules = rules;
    }

    public Map<String, RouteHandler> byId() {
        return Map.of(
                "listUsers", _ -> listUsers(),
                "putUser", this::putUser,
                "deleteUser", this::deleteUser,
                "listAcls", _ -> listAcls(),
                "createAcls", request -> change(request, store -> store.addAcls(acls(request))),
                "deleteAcls", request -> change(request, store -> store.removeAcls(acls(request))));
    }

    private ApiReply listUsers() {
        List<UserList.User> users =
                rules.users().keySet().stream().map(UserList.User::new).toList();
        return ApiReply.json(200, new UserList(cluster.list("users"), users));
    }

    private ApiReply listAcls() {
        return ApiReply.json(200, new AclList(cluster.list("acls"), AclJson.write(rules.acls(AclBindingFilter.ANY))));
    }

    private ApiReply putUser(ApiRequest request) {
        NewPasswordData body = RequestBinder.read(secretJson(request), NewPasswordData.class);
        String password = body.password();
        String name = request.variable("user_name");
        return change(request, store -> {
            AccessValidation.checkPassword(password);
            if (!body.mustExist()) {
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
        } catch (HttpErrorException _) {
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
        List<AclRule> all = RequestBinder.read(request.text(), AclBatch.class).data();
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
