package io.tidemark.client.transport;

import java.net.URI;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the proxy that the variables of the environment give for a URL. */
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
                || System.getProperty(url.getScheme() + ".proxyHost") != null
                || Arrays.stream(variable(environment, "no_proxy").orElse("").split("[,|\\s]+"))
                        .anyMatch(entry -> covers(entry, host) || covers(entry, host + ":" + url.getPort()))) {
            return Optional.empty();
        }
        String name = url.getScheme() + "_proxy";
        return variable(environment, name).map(text -> parse(name, text.contains("://") ? text : "http://" + text));
    }

    private static Optional<String> variable(Map<String, String> environment, String name) {
        return Endpoints.variable(environment, name.toUpperCase(Locale.ROOT))
                .or(() -> Endpoints.variable(environment, name));
    }

    /** An entry is a host or its domain, and can have stars. */
    private static boolean covers(String entry, String host) {
        String pattern = Arrays.stream(
                        entry.toLowerCase(Locale.ROOT).replaceFirst("^\\.", "").split("\\*", -1))
                .map(Pattern::quote)
                .collect(Collectors.joining(".*"));
        return !entry.isEmpty() && host.matches("(.*\\.)?" + pattern);
    }

    private static URI parse(String name, String text) {
        // The message leaves out the text, which may have a password.
        if (!text.matches("https?://([\\w.~%!$&'()*+,;=:-]+@)?([a-zA-Z\\d.-]+|\\[[\\da-fA-F:.]+])(:\\d{1,5})?/?")) {
            throw new IllegalArgumentException(name.toUpperCase(Locale.ROOT) + " must look like http://proxy:3128.");
        }
        return URI.create(text);
    }
}
