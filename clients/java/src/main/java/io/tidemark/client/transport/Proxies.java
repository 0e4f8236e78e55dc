package io.tidemark.client.transport;

import java.net.URI;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the proxy that the environment and the system properties give for a URL. */
public final class Proxies {
    private Proxies() {}

    /**
     * Follows HTTPS_PROXY, HTTP_PROXY and NO_PROXY, which give way to Java's system properties, as in the AWS SDK.
     * Loopback never goes through a proxy.
     *
     * @throws IllegalArgumentException if the variable has no URL
     */
    public static Optional<URI> forUrl(URI url, Map<String, String> environment) {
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
            return login.filter(any -> !named.isBlank())
                    .map(user -> parse("The proxy of " + prefix + "Host", "http://" + user + named + ":" + port));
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

    private static URI parse(String name, String text) {
        // The message leaves out the text, which may have a password.
        if (!text.matches("https?://([\\w.~%!$&'()*+,;=:-]+@)?([a-zA-Z\\d.-]+|\\[[\\da-fA-F:.]+])(:\\d{1,5})?/?")
                || text.matches(".*%(?!\\p{XDigit}{2}).*")
                || Endpoints.parse(text.replaceFirst("//.*@", "//"), "http").isEmpty()) {
            throw new IllegalArgumentException(
                    name + " must look like http://proxy:3128. To connect directly, put the host into NO_PROXY.");
        }
        return URI.create(text);
    }
}
