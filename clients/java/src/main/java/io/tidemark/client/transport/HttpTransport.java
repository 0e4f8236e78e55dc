package io.tidemark.client.transport;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.apache.hc.client5.http.RouteInfo;
import org.apache.hc.client5.http.auth.CredentialsProvider;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.auth.CredentialsProviderBuilder;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.impl.routing.DefaultProxyRoutePlanner;
import org.apache.hc.client5.http.impl.routing.SystemDefaultRoutePlanner;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.client5.http.routing.HttpRoutePlanner;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.client5.http.ssl.HostnameVerificationPolicy;
import org.apache.hc.client5.http.ssl.TlsSocketStrategy;
import org.apache.hc.client5.http.utils.DateUtils;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.TimeValue;
import org.jspecify.annotations.Nullable;

/**
 * Sends each HTTP request once, in the caller's thread. Thread-safe.
 *
 * <p>Java's own client would double the time of a short command: it sets up TLS for any URL, and its selector thread
 * delays the exit of the JVM by 300 ms.
 */
public final class HttpTransport implements AutoCloseable {
    public static final String CLOCK_ADVICE =
            "The clock of this machine differs from that of AWS by more than five minutes."
                    + " Correct the system time.";
    public static final String PROXY_LOGIN_ADVICE =
            "The proxy rejected the credentials. Check the user and the password in its URL, or in"
                    + " http.proxyUser and http.proxyPassword.";

    /** A proxy may have closed an idle connection. The check takes a millisecond, so a busy one goes without it. */
    static final long CHECK_AFTER_IDLE_MS = 100;

    /** A connection can die without a sign while Lambda freezes the process. A request on it would wait until it times out. */
    private static final int MAX_IDLE_SECONDS = 10;

    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);
    private static final Pattern CLOCK_MESSAGE =
            Pattern.compile("\"[Mm]essage\"\\s*:\\s*\"Signature (expired|not yet current)");
    private static final int CONNECT_SECONDS = 10;
    private static final int ANSWER_SECONDS = 60;

    /** More than a command has threads, so that no request waits for a connection. */
    private static final int MAX_CONNECTIONS = 1_000;

    /** An answer of Tidemark has at most 6 MB. Another registry's list of subjects can be longer. */
    private static final int MAX_ANSWER_BYTES = 64 << 20;

    private final CloseableHttpClient client;

    /** There is no connection to a proxy. The message is for the user. */
    public static final class ProxyException extends ConnectException {
        private static final long serialVersionUID = 1L;

        ProxyException(HttpHost proxy) {
            super("Cannot connect through the proxy " + proxy + ". Check HTTPS_PROXY, HTTP_PROXY and NO_PROXY.");
        }
    }

    /** @param blamesClock whether AWS would refuse a signature, because the clock of this machine is wrong */
    @SuppressWarnings("ArrayRecordComponent") // a page of records is too large to copy
    public record Response(int status, byte[] body, Optional<String> user, Duration retryAfter, boolean blamesClock) {
        public boolean isSuccess() {
            return status / 100 == 2;
        }

        /**
         * Returns whether a write has a report for each record, as it has under the status of an error if none is stored.
         * An error of the whole request looks like one report, but lacks Kafka's error, or is a denial or an outage.
         *
         * @param lines the number of records, or 0 for the route with lists
         */
        public boolean hasReports(int lines) {
            String text = new String(body, StandardCharsets.UTF_8);
            boolean isReport = text.contains("\"kafka_error\":") || text.startsWith("{\"error_code\":200,");
            return !Set.of(401, 403, 429, 503).contains(status)
                    && (text.startsWith("{\"successes\":")
                            || (isReport && text.lines().count() == lines));
        }
    }

    /** @param trust absent for the authorities that Java trusts */
    public HttpTransport(Optional<SSLContext> trust) {
        this(trust, Optional.empty());
    }

    /** @param proxy absent for the one of Java's system properties, if there is any */
    public HttpTransport(Optional<SSLContext> trust, Optional<Proxies.Proxy> proxy) {
        Optional<HttpHost> through = proxy.map(url -> new HttpHost(url.scheme(), url.host(), url.port()));
        Optional<CredentialsProvider> proxyLogin = proxy.filter(
                        url -> !url.user().isEmpty())
                .map(login -> CredentialsProviderBuilder.create()
                        .add(
                                through.orElseThrow(),
                                login.user(),
                                login.password().toCharArray())
                        .build());
        this.client = HttpClients.custom()
                .setConnectionManager(PoolingHttpClientConnectionManagerBuilder.create()
                        .setTlsSocketStrategy(tls(trust))
                        .setMaxConnTotal(MAX_CONNECTIONS)
                        .setMaxConnPerRoute(MAX_CONNECTIONS)
                        .setDefaultConnectionConfig(ConnectionConfig.custom()
                                .setConnectTimeout(CONNECT_SECONDS, TimeUnit.SECONDS)
                                .setSocketTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
                                .setValidateAfterInactivity(CHECK_AFTER_IDLE_MS, TimeUnit.MILLISECONDS)
                                .build())
                        .build())
                .setKeepAliveStrategy((_, _) -> TimeValue.ofSeconds(MAX_IDLE_SECONDS))
                .setRoutePlanner(through.<HttpRoutePlanner>map(DefaultProxyRoutePlanner::new)
                        .orElseGet(() -> new SystemDefaultRoutePlanner(null)))
                .setDefaultCredentialsProvider(proxyLogin.orElse(null))
                .setDefaultRequestConfig(RequestConfig.custom()
                        .setAuthenticationEnabled(proxyLogin.isPresent())
                        .setProtocolUpgradeEnabled(false)
                        .build())
                .setUserAgent("tidemark")
                .setDefaultCookieSpecRegistry(_ -> null)
                .disableCookieManagement()
                .disableAutomaticRetries()
                .disableRedirectHandling()
                .disableContentCompression()
                .build();
    }

    /** Java's own authorities are loaded only for a connection with TLS. */
    private static TlsSocketStrategy tls(Optional<SSLContext> trust) {
        return (socket, host, port, attachment, context) -> new DefaultClientTlsStrategy(
                        trust.orElseGet(HttpTransport::javasTrust), HostnameVerificationPolicy.BUILTIN, null)
                .upgrade(socket, host, port, attachment, context);
    }

    /** What the library's own method returns depends on its version, which a user's build can choose. */
    private static SSLContext javasTrust() {
        try {
            return SSLContext.getDefault();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Java cannot load its settings for TLS", e);
        }
    }

    /** @throws ConnectException for each reason that there is no connection, unless TLS is the reason */
    Response send(
            String method,
            URI uri,
            Map<String, String> headers,
            byte[] body,
            Duration time,
            Optional<BooleanSupplier> isAbandoned)
            throws IOException {
        HttpUriRequestBase request = new HttpUriRequestBase(method, uri);
        headers.forEach(request::setHeader);
        if (body.length > 0) {
            request.setEntity(new ByteArrayEntity(body, null));
        }
        // The timeout of a socket does not end a write to a server that has stopped reading.
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        var _ = answered.orTimeout(time.toMillis(), TimeUnit.MILLISECONDS).exceptionally(_ -> request.cancel());
        isAbandoned.ifPresent(check -> cancelIf(check, request, answered));
        HttpClientContext context = HttpClientContext.create();
        try {
            return client.execute(request, context, response -> {
                answered.complete(true);
                Optional<String> seconds = header(response, "Retry-After").filter(text -> text.matches("\\d{1,6}"));
                byte[] content = read(response.getEntity());
                return new Response(
                        response.getCode(),
                        content,
                        header(response, "Tidemark-User"),
                        Duration.ofSeconds(Long.parseLong(seconds.orElse("0"))),
                        blamesClock(response, headers, content));
            });
        } catch (IOException | RuntimeException e) {
            // If the time ends while the client takes a connection, it can throw anything.
            if (e instanceof RuntimeException && !request.isCancelled()) {
                throw e;
            }
            if (context.getEndpointDetails() == null && !(e instanceof SSLException)) {
                throw (ConnectException) Optional.ofNullable(context.getHttpRoute())
                        .map(RouteInfo::getProxyHost)
                        .<ConnectException>map(ProxyException::new)
                        .orElseGet(() -> new ConnectException(e.getMessage()))
                        .initCause(e);
            }
            if (request.isCancelled() || e instanceof SocketTimeoutException) {
                long seconds = request.isCancelled() ? time.plusMillis(500).toSeconds() : ANSWER_SECONDS;
                throw (IOException)
                        new SocketTimeoutException("no response within the timeout of " + seconds + " seconds")
                                .initCause(e);
            }
            throw e;
        } finally {
            answered.complete(true);
        }
    }

    /** Returns whether a refusal blames the time of the signature, or has a date that is too far from the local clock. */
    private static boolean blamesClock(HttpResponse response, Map<String, String> sent, byte[] body) {
        boolean isDenied = response.getCode() == 401 || response.getCode() == 403;
        if (isDenied
                && CLOCK_MESSAGE
                        .matcher(new String(body, StandardCharsets.UTF_8))
                        .find()) {
            return true;
        }
        // A token and a password work with any clock.
        return response.getCode() == 403
                && !sent.getOrDefault("Authorization", "").matches("(Bearer|Basic) .*")
                && header(response, "Date")
                        .map(DateUtils::parseStandardDate)
                        .filter(date ->
                                Duration.between(date, Instant.now()).abs().compareTo(MAX_CLOCK_SKEW) > 0)
                        .isPresent();
    }

    /** An interrupt does not end a read from a socket. An answer that is on its way gets at least a second. */
    private static void cancelIf(BooleanSupplier check, HttpUriRequestBase request, CompletableFuture<?> answered) {
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run).execute(() -> {
            if (answered.isDone()) {
                return;
            }
            if (check.getAsBoolean()) {
                request.cancel();
            } else {
                cancelIf(check, request, answered);
            }
        });
    }

    @Override
    public void close() {
        client.close(CloseMode.GRACEFUL);
    }

    private static Optional<String> header(HttpResponse response, String name) {
        return Optional.ofNullable(response.getFirstHeader(name)).map(Header::getValue);
    }

    private static byte[] read(@Nullable HttpEntity entity) throws IOException {
        if (entity == null) {
            return new byte[0];
        }
        long length = entity.getContentLength();
        if (length >= 0 && length <= MAX_ANSWER_BYTES) {
            byte[] body = new byte[(int) length];
            // The stream throws if the connection ends too early.
            entity.getContent().readNBytes(body, 0, body.length);
            return body;
        }
        byte[] body = entity.getContent().readNBytes(MAX_ANSWER_BYTES + 1);
        if (body.length > MAX_ANSWER_BYTES) {
            throw new IOException("the response has more than " + (MAX_ANSWER_BYTES >> 20) + " MiB");
        }
        return body;
    }
}
