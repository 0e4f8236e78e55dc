package io.tidemark.functions.invocation;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent.RequestContext;
import io.tidemark.api.invocation.CallContext;
import io.tidemark.api.invocation.Caller;
import java.time.Duration;
import java.util.Optional;

/** Tells the API what Lambda knows about a call. */
public final class LambdaCalls {
    private LambdaCalls() {}

    /** Describes a call that does not come from API Gateway. Lambda does not say who has sent it. */
    public static CallContext of(Context context) {
        return of(context, Optional.empty());
    }

    /** The caller may do everything, because API Gateway and IAM have already decided that the call is allowed. */
    public static CallContext of(Context context, Optional<RequestContext> request) {
        Optional<RequestContext.Authorizer> authorizer = request.map(RequestContext::getAuthorizer);
        String name = authorizer
                .map(RequestContext.Authorizer::getIam)
                .map(RequestContext.IAM::getUserArn)
                .or(() -> authorizer
                        .map(RequestContext.Authorizer::getJwt)
                        .map(RequestContext.Authorizer.JWT::getClaims)
                        .map(claims -> claims.get("sub"))
                        .map(subject -> "jwt:" + subject))
                .orElse(Caller.ANONYMOUS.name());
        String address = request.map(RequestContext::getHttp)
                .map(RequestContext.Http::getSourceIp)
                .orElse("");
        return new CallContext(
                context.getAwsRequestId(),
                Caller.withoutLogin(name, address),
                Duration.ofMillis(context.getRemainingTimeInMillis()));
    }
}
