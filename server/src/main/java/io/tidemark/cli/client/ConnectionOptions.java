package io.tidemark.cli.client;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that say where the API is. A command includes them as a mixin. */
public final class ConnectionOptions {
    static final String LOCAL_URL = "http://127.0.0.1:8080";

    private static final Pattern API_GATEWAY =
            Pattern.compile(".*\\.execute-api\\.([a-z0-9-]+)\\.amazonaws\\.com(\\.cn)?");

    @Option(
            names = "--url",
            paramLabel = "URL",
            order = 900,
            scope = ScopeType.INHERIT,
            description = "a server or an API Gateway (default: TIDEMARK_URL, or else " + LOCAL_URL + "). Requests to"
                    + " an API Gateway are signed with your AWS credentials, or carry the token in TIDEMARK_TOKEN")
    Optional<String> url = Optional.empty();

    @Option(
            names = "--sign",
            order = 901,
            scope = ScopeType.INHERIT,
            description = "sign requests although the URL is not one of AWS, as for a custom domain")
    boolean sign;

    public ApiClient connect() {
        return connect(System.getenv());
    }

    ApiClient connect(Map<String, String> environment) {
        URI base = parse(url.or(() -> variable(environment, "TIDEMARK_URL")).orElse(LOCAL_URL));
        Optional<String> token = variable(environment, "TIDEMARK_TOKEN");
        Matcher gateway = API_GATEWAY.matcher(base.getHost());
        Optional<String> region = gateway.matches() ? Optional.of(gateway.group(1)) : Optional.empty();
        if (sign || (token.isEmpty() && region.isPresent())) {
            return new ApiClient(base, AwsSignature.in(region));
        }
        if (token.filter(text -> !text.matches("\\p{Graph}+")).isPresent()) {
            throw new CommandFailure("TIDEMARK_TOKEN must be only the token, without \"Bearer\" and without spaces.");
        }
        Map<String, String> headers =
                token.map(text -> Map.of("Authorization", "Bearer " + text)).orElse(Map.of());
        return new ApiClient(base, (method, uri, body) -> headers);
    }

    private static Optional<String> variable(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    private static URI parse(String text) {
        CommandFailure wrong = new CommandFailure(
                "The URL must look like " + LOCAL_URL + ", without a user or a query. Correct --url or TIDEMARK_URL.");
        try {
            URI uri = new URI((text.contains("://") ? text : "http://" + text).replaceAll("/+$", ""));
            if (uri.getHost() == null
                    || !uri.getScheme().matches("https?")
                    || uri.getUserInfo() != null
                    || uri.getQuery() != null) {
                throw wrong;
            }
            return uri;
        } catch (URISyntaxException e) {
            throw wrong;
        }
    }
}
