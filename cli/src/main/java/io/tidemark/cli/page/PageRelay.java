package io.tidemark.cli.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.RouteMatch;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.common.Bytes;
import io.tidemark.server.http.PageFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Serves the web page on loopback, and passes its calls on to an API with the user's login. Thread-safe.
 *
 * <p>Other sites and other users of this machine can reach the port. So each call needs a random token, which the page
 * takes from its first address. It is no cookie, because a browser sends a cookie to every port of a host.
 */
public final class PageRelay implements AutoCloseable {
    /** A browser opens six connections. Each thread holds at most one body and one answer. */
    private static final int THREADS = 16;

    private static final int TOKEN_BYTES = 16;
    private static final String IDEMPOTENCY_KEY = "Idempotency-Key";
    private static final Pattern LOOPBACK_HOST = Pattern.compile("(127\\.0\\.0\\.1|localhost|\\[::1])(:\\d{1,5})?");

    private final ApiClient api;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private final String token = newToken();

    private PageRelay(ApiClient api, HttpServer server) {
        this.api = api;
        this.server = server;
    }

    /** @param port 0 for a free one */
    public static PageRelay start(ApiClient api, int port) throws IOException {
        // Without it, each answer on a reused connection waits 40 ms.
        System.getProperties().putIfAbsent("sun.net.httpserver.nodelay", "true");
        InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        PageRelay relay = new PageRelay(api, HttpServer.create(new InetSocketAddress(loopback, port), 0));
        relay.server.createContext("/", relay::handle);
        relay.server.setExecutor(relay.threads);
        relay.server.start();
        return relay;
    }

    private static String newToken() {
        byte[] random = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    /** Returns the address for the browser, with the token. */
    public URI address() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/?token=" + token);
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            ApiReply reply;
            try {
                reply = answer(exchange);
            } catch (HttpErrorException e) {
                reply = e.problem().toReply();
            }
            reply.with(Map.of("referrer-policy", "no-referrer", "x-content-type-options", "nosniff"))
                    .headers()
                    .forEach(exchange.getResponseHeaders()::set);
            boolean isEmpty =
                    reply.body().size() == 0 || exchange.getRequestMethod().equals("HEAD");
            exchange.sendResponseHeaders(
                    reply.status(), isEmpty ? -1 : reply.body().size());
            if (!isEmpty) {
                exchange.getResponseBody().write(reply.body().toByteArray());
            }
        }
    }

    private ApiReply answer(HttpExchange exchange) throws IOException {
        Headers headers = exchange.getRequestHeaders();
        requireOwnSite(headers);
        URI target = exchange.getRequestURI();
        String path = Objects.requireNonNullElse(target.getRawPath(), "");
        if (path.startsWith("/ui/")) {
            return PageFiles.file(path.substring("/ui/".length()));
        }
        if (path.equals("/")) {
            // The page has moved the token out of its address, and sends it with each call.
            if (!"token".equals(target.getRawQuery())) {
                requireToken("token=", target.getRawQuery());
            }
            return PageFiles.start();
        }
        requireToken("Bearer ", headers.getFirst("Authorization"));
        // The user's signature goes only to Tidemark's routes, and not to others of the same gateway.
        if (!(RouteMatch.of(RouteTable.ALL, exchange.getRequestMethod(), path) instanceof RouteMatch.Found found)
                || List.of(target.getPath().split("/")).contains("..")) {
            return HttpError.NOTHING_AT_PATH.toReply();
        }
        byte[] body = exchange.getRequestBody().readNBytes(HttpLimits.MAX_CARRIED_BYTES + 1);
        if (body.length > HttpLimits.MAX_CARRIED_BYTES) {
            return HttpError.BODY_TOO_LARGE.toReply();
        }
        ApiCall call = new ApiCall(
                exchange.getRequestMethod(),
                target.getRawQuery() == null ? path : path + "?" + target.getRawQuery(),
                body.length == 0 ? Map.of() : Map.of("Content-Type", "application/json"),
                Bytes.wrap(body),
                false);
        String key = headers.getFirst(IDEMPOTENCY_KEY);
        return pass(found.route(), key == null ? call : call.withHeader(IDEMPOTENCY_KEY, key));
    }

    /**
     * Another host name shows DNS rebinding. Another origin shows the script or form of another site or port. The port
     * of the host can be any, because the user may have forwarded this one.
     */
    private static void requireOwnSite(Headers headers) {
        String host = String.valueOf(headers.getFirst("Host"));
        if (!LOOPBACK_HOST.matcher(host).matches()) {
            throw new HttpErrorException(new HttpError(42100, "The host must be 127.0.0.1 or localhost."));
        }
        if (!Optional.ofNullable(headers.getFirst("Origin"))
                .orElse("http://" + host)
                .equals("http://" + host)) {
            throw new HttpErrorException(new HttpError(40300, "Requests from other origins are not allowed."));
        }
    }

    private void requireToken(String prefix, @Nullable String given) {
        if (given == null || !MessageDigest.isEqual((prefix + token).getBytes(UTF_8), given.getBytes(UTF_8))) {
            throw new HttpErrorException(new HttpError(
                    40300, "The token is missing or no longer valid. Open the URL that \"tidemark page\" printed."));
        }
    }

    private ApiReply pass(Route route, ApiCall call) {
        try {
            return api.relay(call);
        } catch (ApiRefusal e) {
            // A gateway answers 403 or 404 for a route that it lacks. The page hides a part after 404.
            boolean isMissing = route.isServerOnly() && e.status() == 403;
            // The page repeats a read after a gateway's 500, but would take this answer for Tidemark's own.
            int status = e.status() == 500 ? 502 : e.status();
            return new HttpError((isMissing ? 404 : status) * 100, String.valueOf(e.getMessage())).toReply();
        } catch (CommandFailure e) {
            return new HttpError(50200, String.valueOf(e.getMessage())).toReply();
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
