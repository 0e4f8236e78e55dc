package io.tidemark.server.kafka.admin;

import io.tidemark.server.kafka.network.ClientRequestContext;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsResponse;

/** Answers the requests about ACLs and users on a server without logins. A list is empty, and a change is refused. */
public final class AbsentFeaturesApi {
    private AbsentFeaturesApi() {}

    /** Gives the answer of a broker without an authorizer. MirrorMaker then continues without copying ACLs. */
    public static AbstractResponse acls(AbstractRequest request, ClientRequestContext source) {
        return request.getErrorResponse(new SecurityDisabledException("ACLs are not enabled on this server."));
    }

    /** Refuses a login, like a broker's listener without SASL. */
    public static AbstractResponse login(AbstractRequest request, ClientRequestContext source) {
        return request.getErrorResponse(new IllegalSaslStateException(
                "Authentication is not enabled on this server. Use the PLAINTEXT security protocol."));
    }

    public static AbstractResponse describeUsers(
            DescribeUserScramCredentialsRequest request, ClientRequestContext source) {
        DescribeUserScramCredentialsResponseData response = new DescribeUserScramCredentialsResponseData();
        if (request.data().users() != null) {
            request.data()
                    .users()
                    .forEach(user -> response.results()
                            .add(new DescribeUserScramCredentialsResult()
                                    .setUser(user.name())
                                    .setErrorCode(Errors.RESOURCE_NOT_FOUND.code())
                                    .setErrorMessage("This server has no users.")));
        }
        return new DescribeUserScramCredentialsResponse(response);
    }
}
