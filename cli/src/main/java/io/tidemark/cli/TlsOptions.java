package io.tidemark.cli;

import io.tidemark.cli.client.SavedPassword;
import io.tidemark.cli.storage.StorageOptions;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.access.SecurityOptions;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The server's options for TLS, logins and tokens. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class TlsOptions {
    private static final String ADMIN_PASSWORD = "TIDEMARK_ADMIN_PASSWORD";

    @Spec(Spec.Target.MIXEE)
    CommandSpec command;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "certificate chain in PEM format. It turns on TLS, logins and ACLs for both ports, and is"
                    + " loaded again when it changes. If there is no user yet, " + ADMIN_PASSWORD
                    + " makes the user admin")
    Optional<Path> certificate = Optional.empty();

    @Option(names = "--tls-key", paramLabel = "FILE", description = "the certificate's key in PEM format")
    Optional<Path> key = Optional.empty();

    @Option(
            names = "--oidc-issuer",
            paramLabel = "ISSUER",
            description = "also accept tokens whose claim iss is this; their user is jwt:SUBJECT")
    Optional<String> issuer = Optional.empty();

    @Option(
            names = "--oidc-audience",
            paramLabel = "NAME",
            description = "what the claim aud of a token must contain; without that claim, what client_id must be")
    Optional<String> audience = Optional.empty();

    @Option(
            names = "--oidc-jwks",
            paramLabel = "URL",
            converter = Keys.class,
            description = "the issuer's public keys: an https URL or a file")
    Optional<URI> issuerKeys = Optional.empty();

    @Option(
            names = "--oidc-user-claim",
            paramLabel = "CLAIM",
            description = "the claim of a token that names its user, jwt:VALUE (default: sub)")
    Optional<String> userClaim = Optional.empty();

    @Option(
            names = "--no-logins",
            description = "serve other machines without TLS and logins: everybody who can reach the ports can read and"
                    + " delete all records")
    boolean noLogins;

    /** @throws ParameterException if the options do not fit together */
    ServerOptions applyTo(ServerOptions options, Map<String, String> environment) {
        Optional<SecurityOptions.Issuer> tokens = tokens();
        if (certificate.isPresent() != key.isPresent()) {
            throw wrong("--tls-cert and --tls-key must be given together");
        }
        if (certificate.isEmpty()) {
            if (tokens.isPresent()) {
                throw wrong("--oidc-issuer also needs --tls-cert and --tls-key, because logins need TLS");
            }
            return options.withOpenToAll(noLogins);
        }
        if (noLogins) {
            throw wrong("--no-logins cannot be combined with --tls-cert: TLS always comes with logins");
        }
        Optional<String> adminPassword = SavedPassword.in(environment, ADMIN_PASSWORD);
        return options.withSecurity(new SecurityOptions(certificate.get(), key.orElseThrow(), tokens, adminPassword));
    }

    private Optional<SecurityOptions.Issuer> tokens() {
        if (issuer.isEmpty() && audience.isEmpty() && issuerKeys.isEmpty() && userClaim.isEmpty()) {
            return Optional.empty();
        }
        if (issuer.orElse("").isBlank() || audience.orElse("").isBlank() || issuerKeys.isEmpty()) {
            throw wrong("--oidc-issuer, --oidc-audience and --oidc-jwks must be given together, and none can be empty");
        }
        String claim = userClaim.orElse(SecurityOptions.Issuer.USUAL_USER_CLAIM);
        return Optional.of(
                new SecurityOptions.Issuer(issuer.orElseThrow(), audience.orElseThrow(), issuerKeys.get(), claim));
    }

    private ParameterException wrong(String message) {
        return new ParameterException(command.commandLine(), message);
    }

    /** Reads a URL or a path. Whoever can change the keys on their way can log in, so http is only for this machine. */
    static final class Keys implements ITypeConverter<URI> {
        private static final Set<String> THIS_MACHINE = Set.of("localhost", "127.0.0.1", "[::1]");

        @Override
        public URI convert(String text) {
            if (text.startsWith("file:/")) {
                return URI.create(text);
            }
            if (!text.contains("://")) {
                return Path.of(text).toAbsolutePath().toUri();
            }
            URI url = new StorageOptions.Url().convert(text);
            if (url.getScheme().equals("https")
                    || (url.getScheme().equals("http") && THIS_MACHINE.contains(url.getHost()))) {
                return url;
            }
            throw new TypeConversionException(text + " is neither an https URL nor a file");
        }
    }
}
