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
            description = "certificate chain in PEM format. It enables TLS, authentication and ACLs on both"
                    + " ports, and is reloaded when it changes. If there are no users yet, the user admin is"
                    + " created with the password in " + ADMIN_PASSWORD)
    Optional<Path> certificate = Optional.empty();

    @Option(names = "--tls-key", paramLabel = "FILE", description = "the certificate's private key in PEM format")
    Optional<Path> key = Optional.empty();

    @Option(
            names = "--oidc-issuer",
            paramLabel = "ISSUER",
            description = "also accept tokens with this iss claim, which authenticate as the user jwt:SUBJECT")
    Optional<String> issuer = Optional.empty();

    @Option(
            names = "--oidc-audience",
            paramLabel = "NAME",
            description = "the value that a token's aud claim must contain, or that its client_id must equal if"
                    + " it has no aud claim")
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
            description = "the claim that identifies a token's user, as jwt:VALUE (default: sub)")
    Optional<String> userClaim = Optional.empty();

    @Option(
            names = "--no-logins",
            description = "accept connections from other machines without TLS or authentication."
                    + " Anyone who can reach the ports can then read and delete all records")
    boolean noLogins;

    /** @throws ParameterException if the options do not fit together */
    ServerOptions applyTo(ServerOptions options, Map<String, String> environment) {
        Optional<SecurityOptions.Issuer> tokens = tokens();
        if (certificate.isPresent() != key.isPresent()) {
            throw wrong("--tls-cert and --tls-key must be given together");
        }
        if (certificate.isEmpty()) {
            if (tokens.isPresent()) {
                throw wrong("--oidc-issuer also needs --tls-cert and --tls-key, because authentication requires TLS");
            }
            return options.withOpenToAll(noLogins);
        }
        if (noLogins) {
            throw wrong("--no-logins cannot be combined with --tls-cert, because TLS always enables authentication");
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
