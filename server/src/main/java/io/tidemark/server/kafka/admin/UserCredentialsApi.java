package io.tidemark.server.kafka.admin;

import io.tidemark.server.access.AccessRules;
import io.tidemark.server.access.GuardedAccessStore;
import io.tidemark.server.access.Scram;
import io.tidemark.server.kafka.network.ClientRequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.AlterUserScramCredentialsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsResponse;
import org.apache.kafka.common.security.scram.ScramCredential;

/** Answers the requests of {@code kafka-configs --entity-type users}. A user has one credential, for SCRAM-SHA-512. */
public final class UserCredentialsApi {
    private static final int SALTED_PASSWORD_BYTES = 64;
    private static final String NO_CREDENTIAL =
            "There is no such user, or the user has no credential for this mechanism.";

    private final AccessRules rules;

    public UserCredentialsApi(AccessRules rules) {
        this.rules = rules;
    }

    /** What a request does to one user. {@code action} throws an {@link ApiException} if it is refused. */
    private record Change(String user, Consumer<GuardedAccessStore> action) {}

    /** Describes the named users, or all users if the request names none. */
    public AbstractResponse describe(DescribeUserScramCredentialsRequest request, ClientRequestContext source) {
        Map<String, ScramCredential> users = rules.users();
        List<UserName> asked = Objects.requireNonNullElse(request.data().users(), List.of());
        Set<String> repeated = AdminErrors.repeated(asked, UserName::name);
        DescribeUserScramCredentialsResponseData response = new DescribeUserScramCredentialsResponseData();
        for (String name : asked.isEmpty()
                ? users.keySet()
                : asked.stream().map(UserName::name).distinct().toList()) {
            DescribeUserScramCredentialsResult result = new DescribeUserScramCredentialsResult().setUser(name);
            ScramCredential credential = users.get(name);
            if (repeated.contains(name)) {
                result.setErrorCode(Errors.DUPLICATE_RESOURCE.code()).setErrorMessage(AdminErrors.REPEATED);
            } else if (credential == null) {
                result.setErrorCode(Errors.RESOURCE_NOT_FOUND.code()).setErrorMessage("There is no such user.");
            } else {
                result.credentialInfos()
                        .add(new CredentialInfo()
                                .setMechanism(Scram.MECHANISM.type())
                                .setIterations(credential.iterations()));
            }
            response.results().add(result);
        }
        return new DescribeUserScramCredentialsResponse(response);
    }

    public AbstractResponse alter(AlterUserScramCredentialsRequest request, ClientRequestContext source) {
        List<Change> changes = new ArrayList<>();
        request.data().deletions().forEach(each -> changes.add(new Change(each.name(), store -> remove(store, each))));
        request.data().upsertions().forEach(each -> changes.add(new Change(each.name(), store -> put(store, each))));
        Set<String> repeated = AdminErrors.repeated(changes, Change::user);

        AlterUserScramCredentialsResponseData response = new AlterUserScramCredentialsResponseData();
        repeated.forEach(user -> response.results()
                .add(result(
                        user, new ApiError(Errors.DUPLICATE_RESOURCE, "A request can change each user only once."))));
        changes.removeIf(change -> repeated.contains(change.user()));
        rules.changeGuarded(
                source.address(),
                store ->
                        changes.forEach(change -> response.results().add(result(change.user(), apply(change, store)))));
        return new AlterUserScramCredentialsResponse(response);
    }

    private static ApiError apply(Change change, GuardedAccessStore store) {
        try {
            change.action().accept(store);
            return ApiError.NONE;
        } catch (ApiException e) {
            return ApiError.fromThrowable(e);
        }
    }

    private static void remove(GuardedAccessStore store, ScramCredentialDeletion deletion) {
        if (ScramMechanism.fromType(deletion.mechanism()) == ScramMechanism.UNKNOWN) {
            throw unsupportedMechanism();
        }
        if (deletion.mechanism() != Scram.MECHANISM.type() || !store.removeUser(deletion.name())) {
            throw new ResourceNotFoundException(NO_CREDENTIAL);
        }
    }

    private static void put(GuardedAccessStore store, ScramCredentialUpsertion upsertion) {
        if (upsertion.mechanism() != Scram.MECHANISM.type()) {
            throw unsupportedMechanism();
        }
        if (upsertion.saltedPassword().length != SALTED_PASSWORD_BYTES) {
            throw new UnacceptableCredentialException(
                    "A salted password for SCRAM-SHA-512 must have " + SALTED_PASSWORD_BYTES + " bytes.");
        }
        store.putUser(
                upsertion.name(),
                Scram.credentialOf(upsertion.salt(), upsertion.saltedPassword(), upsertion.iterations()));
    }

    private static ApiException unsupportedMechanism() {
        return new UnsupportedSaslMechanismException(
                "This server stores only SCRAM-SHA-512. That credential also works for PLAIN.");
    }

    private static AlterUserScramCredentialsResult result(String user, ApiError error) {
        return new AlterUserScramCredentialsResult()
                .setUser(user)
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }
}
