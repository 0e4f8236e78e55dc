package io.tidemark.store.aws;

import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;

/**
 * Converts AWS SDK exceptions to {@link StoreUnavailableException}.
 *
 * <p>A failed write is reported as not applied in two cases: AWS rejected the only attempt, or nothing reached AWS. In
 * all other cases, the outcome is reported as unknown.
 */
final class AwsErrorConverter {
    private static final Set<String> DENIED = Set.of(
            "AccessDenied",
            "AccessDeniedException",
            "ExpiredToken",
            "ExpiredTokenException",
            "IncompleteSignature",
            "InvalidAccessKeyId",
            "InvalidClientTokenId",
            "InvalidSignatureException",
            "InvalidToken",
            "MissingAuthenticationToken",
            "MissingAuthenticationTokenException",
            "SignatureDoesNotMatch",
            "UnrecognizedClientException");

    private static final Set<String> MISSING =
            Set.of("NoSuchBucket", "ResourceNotFoundException", "TableNotFoundException");

    private static final Set<String> OTHER_REGION = Set.of(
            "AuthorizationHeaderMalformed",
            "IllegalLocationConstraintException",
            "PermanentRedirect",
            "TemporaryRedirect");

    private static final Set<String> THROTTLED = Set.of("SlowDown", "RequestLimitExceeded", "Throttling");

    /**
     * What DynamoDB or an emulator says if the table's keys are not the texts {@code pk} and {@code sk}. The error code
     * is that of any invalid request, and the text differs by operation.
     */
    private static final List<String> OTHER_KEYS = List.of(
            "does not match the schema",
            "does not match schema type",
            "Missing the key",
            "Type mismatch for key",
            "missed key schema element",
            "Query key condition not supported",
            "One of the required keys was not given a value",
            "The number of conditions on the keys is invalid");

    private AwsErrorConverter() {}

    /**
     * Converts an exception of the AWS SDK.
     *
     * @param transmissions number of attempts that the SDK has sent. If above 1, an earlier attempt may have been
     *     applied.
     * @return a {@link StoreUnavailableException}, or an {@link IllegalArgumentException} if the request is not valid
     */
    static RuntimeException translate(SdkException failure, AwsCall awsCall, int transmissions) {
        if (failure instanceof AwsServiceException reply) {
            return fromReply(reply, awsCall, transmissions);
        }
        return withoutReply(failure, awsCall, transmissions);
    }

    /** Converts a per-key error from an S3 DeleteObjects response. Other keys may have been deleted. */
    static StoreUnavailableException ofOneKey(String code, String message, AwsCall awsCall) {
        Kind kind = kind(code, 0);
        return new StoreUnavailableException(Effect.UNKNOWN, kind, describe(kind, awsCall, code + ": " + message));
    }

    private static RuntimeException fromReply(AwsServiceException failure, AwsCall awsCall, int transmissions) {
        String code = code(failure);
        String reply = failure.statusCode() + " " + code + ": " + detail(failure);
        if (code.equals("ValidationException") && OTHER_KEYS.stream().noneMatch(reply::contains)) {
            return new IllegalArgumentException("the request for " + awsCall + " is not valid, " + reply, failure);
        }
        Kind kind = failure.isThrottlingException() ? Kind.THROTTLED : kind(code, failure.statusCode());
        boolean rejected = kind != Kind.OUTAGE || failure.statusCode() / 100 == 4;
        boolean mayHaveApplied = awsCall.writes() && (!rejected || transmissions > 1);
        Effect effect = mayHaveApplied ? Effect.UNKNOWN : Effect.NONE;
        return new StoreUnavailableException(effect, kind, describe(kind, awsCall, reply), failure);
    }

    private static StoreUnavailableException withoutReply(SdkException failure, AwsCall awsCall, int transmissions) {
        boolean mayHaveArrived = transmissions > 1 || (transmissions == 1 && !neverConnected(failure));
        Effect effect = awsCall.writes() && mayHaveArrived ? Effect.UNKNOWN : Effect.NONE;
        String reason = String.valueOf(failure.getMessage());
        Kind kind = transmissions == 0 && reason.contains("credentials") ? Kind.DENIED : Kind.OUTAGE;
        return new StoreUnavailableException(effect, kind, describe(kind, awsCall, reason), failure);
    }

    private static Kind kind(String code, int status) {
        if (THROTTLED.contains(code)) {
            return Kind.THROTTLED;
        }
        if (MISSING.contains(code)
                || OTHER_REGION.contains(code)
                || status / 100 == 3
                || code.equals("ValidationException")) {
            return Kind.MISSING;
        }
        return DENIED.contains(code) || status == 401 || status == 403 ? Kind.DENIED : Kind.OUTAGE;
    }

    private static String describe(Kind kind, AwsCall awsCall, String reason) {
        return switch (kind) {
            case OUTAGE, DISK, MEMORY -> awsCall + " failed, " + reason;
            case THROTTLED -> awsCall + " was throttled, " + reason;
            case DENIED -> awsCall + " was denied: check the credentials and the role's permissions, " + reason;
            case MISSING ->
                awsCall + " failed: " + awsCall.resource()
                        + " does not exist in this region or was not created for Tidemark, " + reason;
        };
    }

    private static String code(AwsServiceException failure) {
        return Optional.ofNullable(failure.awsErrorDetails())
                .map(AwsErrorDetails::errorCode)
                .orElse("");
    }

    private static String detail(AwsServiceException failure) {
        return Optional.ofNullable(failure.awsErrorDetails())
                .map(AwsErrorDetails::errorMessage)
                .orElse("no message");
    }

    private static boolean neverConnected(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(AwsErrorConverter::isConnectFailure);
    }

    private static boolean isConnectFailure(Throwable cause) {
        if (cause instanceof SocketTimeoutException) {
            return String.valueOf(cause.getMessage()).startsWith("Connect");
        }
        return cause instanceof ConnectException
                || cause instanceof UnknownHostException
                || cause instanceof NoRouteToHostException
                || cause instanceof SSLHandshakeException;
    }
}
