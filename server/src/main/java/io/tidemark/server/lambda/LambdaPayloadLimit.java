package io.tidemark.server.lambda;

import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPResponse;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.JsonStringSizeEstimator;

/**
 * Checks whether a body is too large for Lambda. Lambda limits the encoded size: text is escaped as a JSON string, and
 * binary data is encoded as base64.
 */
public final class LambdaPayloadLimit {
    /** Maximum size of a request or response body, after it is encoded for Lambda as base64 or as a JSON string. */
    public static final int LIMIT_BYTES = HttpLimits.MAX_CARRIED_BYTES;

    /**
     * A body up to this size always fits into {@link #LIMIT_BYTES}, because JSON escaping makes it at most six times
     * longer.
     */
    private static final int ALWAYS_ADMITTED_BYTES = LIMIT_BYTES / 6;

    public static final String TOO_LARGE = "The body is larger than Lambda's limit of 6 MB ("
            + HttpLimits.MAX_BINARY_BYTES + " bytes if it is binary): send it in several requests.";

    private LambdaPayloadLimit() {}

    /**
     * Returns whether a request body is within Lambda's size limit. For a text body, Lambda also counts the bytes that
     * JSON escaping adds. This method does not, so it can accept a body that Lambda would reject.
     */
    public static boolean admits(HttpRequest request) {
        if (request.body().size() <= ALWAYS_ADMITTED_BYTES) {
            return true;
        }
        int limit = GatewayEventConverter.text(request).isPresent() ? LIMIT_BYTES : HttpLimits.MAX_BINARY_BYTES;
        return request.body().size() <= limit;
    }

    /**
     * Returns whether the response of a function is small enough for Lambda.
     *
     * @param reply the decoded form of {@code response}
     */
    static boolean admits(APIGatewayV2HTTPResponse response, HttpReply reply) {
        int bytes = reply.body().size();
        if (response.getIsBase64Encoded()) {
            return bytes <= HttpLimits.MAX_BINARY_BYTES;
        }
        return bytes <= ALWAYS_ADMITTED_BYTES
                || JsonStringSizeEstimator.sizeOf(reply.body().toByteArray()) <= LIMIT_BYTES;
    }
}
