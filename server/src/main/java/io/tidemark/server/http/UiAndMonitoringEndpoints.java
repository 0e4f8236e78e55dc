package io.tidemark.server.http;

import io.tidemark.record.Bytes;
import io.tidemark.server.lambda.HttpReply;
import io.tidemark.server.lambda.HttpRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Serves the web page with its files, {@code /healthz} and {@code /metrics}. Thread-safe. */
final class UiAndMonitoringEndpoints {
    private static final String START = "/ui/index.html";

    /** The paths of the web page's files, which are resources of this module. */
    private static final Pattern FILE = Pattern.compile("/ui/[a-z-]+\\.(html|css|js|svg)");

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html;charset=UTF-8",
            "css", "text/css;charset=UTF-8",
            "js", "text/javascript;charset=UTF-8",
            "svg", "image/svg+xml");

    /** Content security policy for browsers. It allows the page to use only its own files and this server. */
    private static final String POLICY = "default-src 'self'; frame-ancestors 'none'; base-uri 'none'";

    private final RequestMetrics metrics;

    UiAndMonitoringEndpoints(RequestMetrics metrics) {
        this.metrics = metrics;
    }

    Optional<HttpReply> answer(HttpRequest request) {
        String path = request.target().rawPath();
        Optional<HttpReply> reply = switch (path) {
            case "/healthz" -> Optional.of(HttpReply.json(200, Bytes.utf8("{\"status\":\"ready\"}")));
            case "/metrics" -> Optional.of(metrics.report());
            case "/" -> file(START);
            default -> file(path);
        };
        boolean isRead = request.method().equals("GET") || request.method().equals("HEAD");
        return reply.map(found -> isRead
                ? found
                : HttpReply.error(405, "HTTP 405 Method Not Allowed").with("Allow", "GET, HEAD"));
    }

    private static Optional<HttpReply> file(String path) {
        if (!FILE.matcher(path).matches()) {
            return Optional.empty();
        }
        try (InputStream content = UiAndMonitoringEndpoints.class.getResourceAsStream(path)) {
            if (content == null) {
                return Optional.empty();
            }
            String type = TYPES.getOrDefault(path.substring(path.indexOf('.') + 1), "");
            Map<String, List<String>> headers = Map.of(
                    "Content-Type", List.of(type),
                    "Cache-Control", List.of("no-cache"),
                    "Content-Security-Policy", List.of(POLICY));
            return Optional.of(new HttpReply(200, headers, Bytes.wrap(content.readAllBytes())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
