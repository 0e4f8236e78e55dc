package io.tidemark.client.transport;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The rules for the URL of an API. */
public final class Endpoints {
    public static final String LOCAL_URL = "http://127.0.0.1:8080";
    public static final String LOCAL_TLS_URL = "https://localhost:8080";
    public static final String CLUSTERS = "/v3/clusters";

    private static final Pattern THIS_MACHINE = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[::1]");
    private static final Pattern API_GATEWAY =
            Pattern.compile(".*\\.execute-api\\.([a-z0-9-]+)\\.amazonaws\\.com(\\.cn)?");

    private Endpoints() {}

    /** Returns the given URL, or else TIDEMARK_URL, or else the local server; empty if it is not valid. */
    public static Optional<URI> choose(Optional<String> given, Map<String, String> environment, boolean expectsTls) {
        return parse(
                given.or(() -> variable(environment, "TIDEMARK_URL")).orElse(expectsTls ? LOCAL_TLS_URL : LOCAL_URL),
                expectsTls ? "https" : "http");
    }

    /** Returns empty unless the text is a URL of HTTP, without a user or a query. */
    public static Optional<URI> parse(String text, String usualScheme) {
        try {
            return Optional.of(
                            new URI((text.contains("://") ? text : usualScheme + "://" + text).replaceAll("/+$", "")))
                    .filter(uri -> uri.getHost() != null
                            && uri.getPort() <= 65_535
                            && uri.getScheme().matches("https?")
                            && uri.getUserInfo() == null
                            && uri.getQuery() == null);
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    /** Returns the URL without the cluster with which it may end. */
    public static String root(URI url) {
        return url.toString().replaceFirst(CLUSTERS + "/[^/]+$", "");
    }

    /** Returns the region if the host is an API Gateway. */
    public static Optional<String> gatewayRegion(URI url) {
        Matcher gateway = API_GATEWAY.matcher(url.getHost());
        return gateway.matches() ? Optional.of(gateway.group(1)) : Optional.empty();
    }

    public static boolean isSafeForPassword(URI url) {
        return url.getScheme().equals("https") || isThisMachine(url);
    }

    static boolean isThisMachine(URI url) {
        return THIS_MACHINE.matcher(url.getHost()).matches();
    }

    public static Optional<String> variable(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    /** Encodes a part of a path, or a value of a query. */
    public static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A");
    }
}
