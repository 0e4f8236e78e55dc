package io.tidemark.server.lambda;

import com.amazonaws.services.lambda.runtime.ClientContext;
import com.amazonaws.services.lambda.runtime.CognitoIdentity;
import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.LambdaLogger;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Lambda {@link Context} that the local server passes to handlers. */
final class LocalLambdaContext implements Context {
    /** How long a request may take. HTTP functions have the same timeout on Lambda. */
    static final Duration TIMEOUT = Duration.ofSeconds(25);

    /** Timeout of a scheduled invocation. Equals the timeout of the maintenance function on Lambda. */
    static final Duration SCHEDULED_TIMEOUT = Duration.ofMinutes(15);

    private static final int MIB = 1024 * 1024;

    private final String functionName;
    private final String requestId;
    private final Clock clock;
    private final Instant deadline;

    LocalLambdaContext(String functionName, String requestId, Clock clock) {
        this(functionName, requestId, clock, TIMEOUT);
    }

    LocalLambdaContext(String functionName, String requestId, Clock clock, Duration timeout) {
        this.functionName = functionName;
        this.requestId = requestId;
        this.clock = clock;
        this.deadline = clock.instant().plus(timeout);
    }

    static String newRequestId(RandomGenerator random) {
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    @Override
    public String getAwsRequestId() {
        return requestId;
    }

    @Override
    public String getLogGroupName() {
        return "/aws/lambda/" + functionName;
    }

    @Override
    public String getLogStreamName() {
        return "local";
    }

    @Override
    public String getFunctionName() {
        return functionName;
    }

    @Override
    public String getFunctionVersion() {
        return "$LATEST";
    }

    @Override
    public String getInvokedFunctionArn() {
        return "arn:aws:lambda:us-east-1:000000000000:function:" + functionName;
    }

    @Override
    public CognitoIdentity getIdentity() {
        return new NoIdentity();
    }

    @Override
    @SuppressWarnings("NullAway") // On Lambda, this value is also null, except for calls from mobile clients.
    public ClientContext getClientContext() {
        return null;
    }

    @Override
    public int getRemainingTimeInMillis() {
        long millis = Duration.between(clock.instant(), deadline).toMillis();
        return (int) Math.max(0, millis);
    }

    @Override
    public int getMemoryLimitInMB() {
        return (int) (Runtime.getRuntime().maxMemory() / MIB);
    }

    @Override
    public LambdaLogger getLogger() {
        return new FunctionLog(LoggerFactory.getLogger("io.tidemark.function." + functionName));
    }

    /** An empty identity of the caller, because the local server has no users. */
    private record NoIdentity() implements CognitoIdentity {
        @Override
        public String getIdentityId() {
            return "";
        }

        @Override
        public String getIdentityPoolId() {
            return "";
        }
    }

    /** Forwards a handler's log messages to the local server's logger. */
    private record FunctionLog(Logger log) implements LambdaLogger {
        @Override
        public void log(String message) {
            log.info(message);
        }

        @Override
        public void log(byte[] message) {
            log.info(new String(message, StandardCharsets.UTF_8));
        }
    }
}
