package io.tidemark.api.delivery;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hc.core5.http.HttpHost;

/**
 * The URL of a function.
 *
 * @param target the path and the query, as they are sent
 * @param login the user, a colon and the password
 */
record FunctionUrl(HttpHost host, String target, Optional<String> login) {
    /** {@link URI} finds no host in a name with an underscore, which Docker Compose allows. */
    private static final Pattern AUTHORITY = Pattern.compile("([^@]*@)?([\\w.-]+|\\[[^]]+])(?::(\\d{1,5})?)?");

    private static final int MAX_PORT = 65_535;

    /** Returns empty unless the text is an HTTP URL that can be called. */
    static Optional<FunctionUrl> parse(String text) {
        URI url;
        try {
            url = new URI(new URI(text).toASCIIString());
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
        Matcher authority = AUTHORITY.matcher(Objects.toString(url.getRawAuthority(), ""));
        if (!authority.matches() || !List.of("http", "https").contains(String.valueOf(url.getScheme()))) {
            return Optional.empty();
        }
        int port = authority.group(3) == null ? -1 : Integer.parseInt(authority.group(3));
        if (port == 0 || port > MAX_PORT) {
            return Optional.empty();
        }
        String path = url.getRawPath().isEmpty() ? "/" : url.getRawPath();
        return Optional.of(new FunctionUrl(
                new HttpHost(url.getScheme(), authority.group(2), port),
                url.getRawQuery() == null ? path : path + "?" + url.getRawQuery(),
                Optional.ofNullable(authority.group(1))
                        .map(_ -> url.getAuthority()
                                .substring(0, url.getAuthority().lastIndexOf('@')))
                        .map(login -> login.contains(":") ? login : login + ":")));
    }
}
