package io.tidemark.server.lambda;

import io.tidemark.record.Bytes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Local emulation of Lambda's Invoke API, for clients such as {@code aws lambda invoke}. The path is
 * {@code /2015-03-31/functions/{function}/invocations}, and the body is the event.
 *
 * <p>If the function throws an exception, the response has status 200 and the header {@code X-Amz-Function-Error}, as
 * on Lambda. Thread-safe.
 */
public final class LambdaInvokeApi {
    private static final Logger LOG = LoggerFactory.getLogger(LambdaInvokeApi.class);

    /** The paths of all functions in Lambda's Invoke API begin with this text. */
    public static final String PREFIX = "/2015-03-31/functions/";

    private static final Pattern PATH = Pattern.compile(PREFIX + "([^/]+)/invocations");
    private static final Bytes EMPTY_EVENT = Bytes.utf8("{}");
    private static final int MAX_STACK_LINES = 20;

    private final Map<String, LocalLambdaFunction<?, ?>> functions;
    private final Clock clock;
    private final RandomGenerator random;

    public LambdaInvokeApi(List<LocalLambdaFunction<?, ?>> functions, Clock clock, RandomGenerator random) {
        this.functions = functions.stream().collect(Collectors.toMap(LocalLambdaFunction::name, Function.identity()));
        this.clock = clock;
        this.random = random;
    }

    /** Invokes the function and returns its response. Returns empty if the request is not for the Invoke API. */
    public Optional<HttpReply> answer(HttpRequest request) {
        Matcher path = PATH.matcher(request.target().rawPath());
        if (!path.matches()) {
            return Optional.empty();
        }
        // Only web pages send this header. Without this check, any web page could call functions and delete topics.
        if (request.header("origin").isPresent()) {
            return Optional.of(error(403, "AccessDeniedException", "Web pages must not call the Invoke API."));
        }
        if (!request.method().equals("POST")) {
            return Optional.of(
                    HttpReply.error(405, "HTTP 405 Method Not Allowed").with("Allow", "POST"));
        }
        String requestId = LocalLambdaContext.newRequestId(random);
        return Optional.of(invoke(path.group(1), request, requestId).with("X-Amzn-RequestId", requestId));
    }

    private HttpReply invoke(String name, HttpRequest request, String requestId) {
        LocalLambdaFunction<?, ?> function = functions.get(name);
        if (function == null) {
            return error(404, "ResourceNotFoundException", "Function not found: " + name);
        }
        String type = request.header("x-amz-invocation-type").orElse("RequestResponse");
        return switch (type) {
            case "DryRun" -> HttpReply.empty(204);
            case "RequestResponse" -> run(function, request.body(), requestId);
            // Lambda runs Event invocations asynchronously. For simplicity, the local server runs them synchronously.
            case "Event" -> {
                run(function, request.body(), requestId);
                yield HttpReply.empty(202);
            }
            default -> error(400, "InvalidParameterValueException", "Unknown invocation type: " + type);
        };
    }

    private HttpReply run(LocalLambdaFunction<?, ?> function, Bytes body, String requestId) {
        LocalLambdaContext context = new LocalLambdaContext(function.name(), requestId, clock);
        try {
            Bytes answer = function.handleJson(body.isEmpty() ? EMPTY_EVENT : body, context);
            return HttpReply.json(200, answer).with("X-Amz-Executed-Version", context.getFunctionVersion());
        } catch (IOException e) {
            return error(400, "InvalidRequestContentException", "Could not parse request body into json");
        } catch (RuntimeException | Error e) {
            LOG.error("function failed function={} request={}", function.name(), requestId, e);
            return HttpReply.json(200, LambdaPayloadCodec.write(describe(e)))
                    .with("X-Amz-Function-Error", "Unhandled")
                    .with("X-Amz-Executed-Version", context.getFunctionVersion());
        }
    }

    private static Map<String, Object> describe(Throwable thrown) {
        StringWriter trace = new StringWriter();
        thrown.printStackTrace(new PrintWriter(trace));
        Map<String, Object> error = new LinkedHashMap<>();
        error.put("errorMessage", Optional.ofNullable(thrown.getMessage()).orElse(""));
        error.put("errorType", thrown.getClass().getName());
        error.put(
                "stackTrace",
                trace.toString()
                        .lines()
                        .skip(1)
                        .map(String::strip)
                        .limit(MAX_STACK_LINES)
                        .toList());
        return error;
    }

    /** Returns an error in the format of Lambda's API. Clients of AWS read the error's type from the header. */
    private static HttpReply error(int status, String type, String message) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("Type", "User");
        body.put("Message", message);
        return HttpReply.json(status, LambdaPayloadCodec.write(body)).with("X-Amzn-ErrorType", type);
    }
}
