package io.tidemark.functions.invocation;

import com.amazonaws.services.lambda.runtime.Context;
import io.tidemark.api.invocation.CallContext;
import io.tidemark.api.invocation.Caller;
import java.time.Duration;

/** Tells the API what Lambda knows about a call. */
public final class LambdaCalls {
    private LambdaCalls() {}

    /** The caller is anonymous, because API Gateway and IAM have already decided that the call is allowed. */
    public static CallContext of(Context context) {
        return new CallContext(
                context.getAwsRequestId(), Caller.ANONYMOUS, Duration.ofMillis(context.getRemainingTimeInMillis()));
    }
}
