package io.tidemark.cli.client;

import static io.tidemark.client.transport.Endpoints.LOCAL_TLS_URL;
import static io.tidemark.client.transport.Endpoints.LOCAL_URL;
import static io.tidemark.client.transport.Endpoints.variable;

import io.tidemark.client.transport.Endpoints;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that say where the API is, and who calls it. A command includes them as a mixin. */
public final class ConnectionOptions {
    @Option(
            names = "--url",
            paramLabel = "URL",
            order = 900,
            scope = ScopeType.INHERIT,
            description = "URL of a server or an API Gateway (default: TIDEMARK_URL, or else " + LOCAL_URL
                    + "). Requests to an API Gateway are signed with your AWS credentials, or use the token"
                    + " in TIDEMARK_TOKEN")
    Optional<String> url = Optional.empty();

    @Option(
            names = "--sign",
            order = 901,
            scope = ScopeType.INHERIT,
            description = "sign requests with your AWS credentials even if the URL is not an AWS address, as"
                    + " with a custom domain")
    boolean sign;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            order = 902,
            scope = ScopeType.INHERIT,
            description = "log in to a server as this user (default: TIDEMARK_USER)."
                    + " The password is read from TIDEMARK_PASSWORD, or from a prompt."
                    + " With --user or --ca, the default URL is " + LOCAL_TLS_URL)
    Optional<String> user = Optional.empty();

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            order = 903,
            scope = ScopeType.INHERIT,
            description = "trust only the certificates in this PEM file (default: TIDEMARK_CA, or else Java's"
                    + " trust store)")
    Optional<Path> ca = Optional.empty();

    private final Map<String, String> variables;

    public ConnectionOptions() {
        this(System.getenv());
    }

    /** @param variables stands for the environment of the process */
    public ConnectionOptions(Map<String, String> variables) {
        this.variables = variables;
    }

    public boolean isGiven() {
        return url.isPresent() || user.isPresent() || ca.isPresent() || sign;
    }

    /** Returns whether an option or a variable shows that the user works with a server. */
    public boolean namesAServer() {
        return isGiven()
                || Stream.of("TIDEMARK_URL", "TIDEMARK_USER", "TIDEMARK_CA", "TIDEMARK_TOKEN")
                        .anyMatch(name -> variable(variables, name).isPresent());
    }

    public ApiClient connect() {
        return connect(variables);
    }

    /** Unlike {@link #connect}, needs no right to list clusters. */
    public RegistryClient connectToRegistry() {
        return new RegistryClient(connect(variables, ApiClient.Peer.REGISTRY));
    }

    ApiClient connect(Map<String, String> environment) {
        return connect(environment, ApiClient.Peer.CLUSTER);
    }

    private ApiClient connect(Map<String, String> environment, ApiClient.Peer peer) {
        Optional<String> login = user.or(() -> variable(environment, "TIDEMARK_USER"));
        ServerTrust trust =
                new ServerTrust(ca.or(() -> variable(environment, "TIDEMARK_CA").map(Path::of)));
        boolean expectsTls = login.isPresent() || trust.authorities().isPresent();
        URI base = Endpoints.choose(url, environment, expectsTls)
                .orElseThrow(() -> new CommandFailure("The URL must look like " + LOCAL_URL
                        + ", without a user name or a query string. Check --url or TIDEMARK_URL."));
        return new ApiClient(base, login(base, login, environment), trust, peer, environment);
    }

    private Login login(URI base, Optional<String> login, Map<String, String> environment) {
        Optional<String> token = variable(environment, "TIDEMARK_TOKEN");
        Optional<String> region = Endpoints.gatewayRegion(base);
        boolean isGateway = sign || region.isPresent();
        if (isGateway && user.isPresent()) {
            throw new CommandFailure("An API Gateway has no users. Remove --user, or specify the URL of a server.");
        }
        if (sign || (isGateway && token.isEmpty())) {
            return Login.signature(region);
        }
        if (!isGateway && login.isPresent()) {
            return password(base, login.get(), environment, "TIDEMARK_PASSWORD");
        }
        return token.map(Login::token).orElse(Login.NONE);
    }

    /** @param variable the name of the environment variable with the password */
    static Login password(URI base, String name, Map<String, String> environment, String variable) {
        if (name.contains(":")) {
            throw new CommandFailure("Specify only the user name. Put the password in " + variable + ".");
        }
        if (!Endpoints.isSafeForPassword(base)) {
            throw new CommandFailure("The password was not sent, because the connection to " + base
                    + " is not encrypted. Begin the URL with https://.");
        }
        String password = SavedPassword.in(environment, variable)
                .or(() -> PasswordPrompt.ask("Password for " + name + ": "))
                .orElseThrow(() -> new CommandFailure(
                        "The password of " + name + " is missing. Set " + variable + ", or type it on a terminal."));
        return Login.password(name, password);
    }
}
