package io.tidemark.client.transport;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the proxy that the environment and the system properties give for a URL. */
public final class Proxies {
    /** The login ends at the last "@", so the user and the password can have one too. A path is ignored, as by curl. */
    private static final Pattern URL = Pattern.compile(
            "(?<scheme>https?)://(?:(?<user>[^:]*)(?::(?<password>.*))?@)?"
                    + "(?<host>[\\w-]+(?:\\.[\\w-]+)*\\.?|\\[[\\da-f:.]+])(?::(?<port>\\d{1,5}))?(?:/[^@]*)?",
            Pattern.CASE_INSENSITIVE);

    /**
     * An HTTP proxy. A {@link URI} cannot stand for it, because that takes no host with an underscore.
     *
     * @param port -1 for the default of the scheme
     * @param user empty without a login
     */
    public record Proxy(String scheme, String host, int port, String user, String password) {
        /** Leaves out the login. */
        @Override
        public String toString() {
            return scheme + "://" + host + (port < 0 ? "" : ":" + port);
        }
    }

    private Proxies() {}

    /**
     * Follows HTTPS_PROXY, HTTP_PROXY and NO_PROXY, which give way to Java's system properties, as in the AWS SDK.
     * Loopback never goes through a proxy.
     *
     * @throws IllegalArgumentException if the variable has no URL
     */
    public static Optional<Proxy> forUrl(URI url, Map<String, String> environment) {
        String host = String.valueOf(url.getHost()).toLowerCase(Locale.ROOT);
        if (Endpoints.isThisMachine(url)
                || entries(property("http.nonProxyHosts")).anyMatch(entry -> host.matches(pattern(entry)))) {
            return Optional.empty();
        }
        String prefix = url.getScheme() + ".proxy";
        Optional<String> login = login(prefix).or(() -> login("http.proxy"));
        String named = System.getProperty(prefix + "Host");
        if (named != null) {
            // Without a login, Java's own selector finds this proxy.
            String port = property(prefix + "Port").orElse(url.getScheme().equals("https") ? "443" : "80");
            if (named.isBlank()) {
                return Optional.empty();
            }
            return login.map(user -> parse("The proxy of " + prefix + "Host", "http://" + user + named + ":" + port));
        }
        if (entries(variable(environment, "no_proxy"))
                .anyMatch(entry -> covers(entry, host) || covers(entry, host + ":" + url.getPort()))) {
            return Optional.empty();
        }
        String name = url.getScheme() + "_proxy";
        return variable(environment, name)
                .map(text -> text.contains("://") ? text : "http://" + text)
                .map(text -> text.contains("@") ? text : text.replace("://", "://" + login.orElse("")))
                .map(text -> parse(name.toUpperCase(Locale.ROOT), text));
    }

    /** Returns the login in the system properties, as it stands in a URL before the host. */
    private static Optional<String> login(String prefix) {
        String password = System.getProperty(prefix + "Password", "");
        return property(prefix + "User").map(user -> Endpoints.encode(user) + ":" + Endpoints.encode(password) + "@");
    }

    private static Optional<String> property(String name) {
        return Optional.ofNullable(System.getProperty(name)).filter(value -> !value.isBlank());
    }

    private static Stream<String> entries(Optional<String> list) {
        return Arrays.stream(list.orElse("").split("[,|\\s]+"));
    }

    private static Optional<String> variable(Map<String, String> environment, String name) {
        return Endpoints.variable(environment, name.toUpperCase(Locale.ROOT))
                .or(() -> Endpoints.variable(environment, name));
    }

    /** An entry is a host or its domain, and can have stars. */
    private static boolean covers(String entry, String host) {
        return !entry.isEmpty() && host.matches("(.*\\.)?" + pattern(entry.replaceFirst("^\\.", "")));
    }

    private static String pattern(String withStars) {
        return Arrays.stream(withStars.toLowerCase(Locale.ROOT).split("\\*", -1))
                .map(Pattern::quote)
                .collect(Collectors.joining(".*"));
    }

    private static Proxy parse(String name, String text) {
        Matcher url = URL.matcher(text);
        if (url.matches()) {
            int port = Integer.parseInt(Objects.requireNonNullElse(url.group("port"), "-1"));
            if (port <= 65_535) {
                String scheme = url.group("scheme").toLowerCase(Locale.ROOT);
                return new Proxy(
                        scheme, url.group("host"), port, decode(url.group("user")), decode(url.group("password")));
            }
        }
        // The message leaves out the text, which may have a password.
        throw new IllegalArgumentException(
                name + " must look like http://proxy:3128. To connect directly, put the host into NO_PROXY.");
    }

    /** A plus sign stands for itself, and so does a percent sign that begins no escape. */
    private static String decode(@Nullable String part) {
        if (part == null) {
            return "";
        }
        String escaped = part.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B");
        return URLDecoder.decode(escaped, StandardCharsets.UTF_8);
    }
}
