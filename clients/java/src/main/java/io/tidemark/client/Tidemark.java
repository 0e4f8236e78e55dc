package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.client.transport.AwsSignature;
import io.tidemark.client.transport.Credentials;
import io.tidemark.client.transport.Endpoints;
import io.tidemark.client.transport.HttpTransport;
import io.tidemark.client.transport.Proxies;
import io.tidemark.client.transport.Retrier;
import io.tidemark.client.transport.Trust;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;

/**
 * A connection to a server or an API Gateway. Thread-safe. Create one, and reuse it.
 *
 * <p>A call that fails throws a {@link TidemarkException}.
 */
public final class Tidemark implements AutoCloseable {
    /** API Gateway ends a request after 30 seconds. */
    private static final Retrier.Patience PATIENCE =
            new Retrier.Patience(Integer.MAX_VALUE, 5, Duration.ofSeconds(35), Duration.ofMillis(50), true);

    private final HttpTransport transport;
    private final Api api;

    private Tidemark(HttpTransport transport, Api api) {
        this.transport = transport;
        this.api = api;
    }

    /** Takes TIDEMARK_URL, TIDEMARK_TOKEN, TIDEMARK_USER, TIDEMARK_PASSWORD and TIDEMARK_CA. Sends no request. */
    public static Tidemark connect() {
        return builder().connect();
    }

    public static Tidemark connect(String url) {
        return builder().url(url).connect();
    }

    public static Builder builder() {
        return new Builder();
    }

    /**
     * Returns the function for a subscription or a queue. It calls the handler for each record of an event, and reports
     * the records that fail. For a subscription it stops at the first failure, so that the order holds.
     *
     * <p><b>Nothing waits for a future that the handler starts</b>, so its failure would be lost. Wait in the handler, as
     * in {@code record -> sendAsync(record).join()}.
     */
    public static Function<Map<String, Object>, Map<String, Object>> onRecords(RecordHandler handler) {
        return onRecords(handler, Form.AUTO);
    }

    public static Function<Map<String, Object>, Map<String, Object>> onRecords(RecordHandler handler, Form form) {
        return new EventFunction(Objects.requireNonNull(handler), form, false);
    }

    /** Works like {@link #onRecords}, but a {@link RejectException} makes the record a dead letter at once. */
    public static Function<Map<String, Object>, Map<String, Object>> onRecordsWithDeadLetters(
            RecordHandler handler, Form form) {
        return new EventFunction(Objects.requireNonNull(handler), form, true);
    }

    /** Returns a topic, without sending a request. */
    public Topic topic(String name) {
        return new Topic(api, name);
    }

    /** Calls any route below the cluster, such as {@code /topics}, and returns its JSON. */
    public JsonNode request(String method, String path, @Nullable Object body) {
        return requestAtRoot(method, api.cluster() + checked(path), body);
    }

    /** Works like {@link #request} for routes that are not below the cluster, such as those of schemas. */
    public JsonNode requestAtRoot(String method, String path, @Nullable Object body) {
        String name = method.toUpperCase(Locale.ROOT);
        return api.json(name, checked(path), body, name.equals("GET") || name.equals("PUT"));
    }

    private static String checked(String path) {
        if (!path.startsWith("/")) {
            throw new IllegalArgumentException("The path must begin with a slash, such as /topics.");
        }
        return path;
    }

    /**
     * Flushes the producers, and closes the connections. Close the producers first, because only that throws their
     * errors.
     */
    @Override
    public void close() {
        Producer.flushAll(api::equals);
        transport.close();
    }

    /** Each setting overrides the environment variables. Suppliers are called for each request. */
    public static final class Builder {
        private final Map<String, String> environment = System.getenv();
        private Optional<String> url = Optional.empty();
        private Optional<Supplier<String>> token = Optional.empty();
        private Optional<String> user = Optional.empty();
        private Optional<Supplier<String>> password = Optional.empty();
        private Optional<Path> ca = variable("TIDEMARK_CA").map(Path::of);
        private Optional<Function<Optional<String>, Credentials>> signer = Optional.empty();
        private Duration timeout = Duration.ofSeconds(60);

        private record Login(Credentials credentials, String advice) {}

        private Builder() {}

        public Builder url(String value) {
            url = Optional.of(value);
            return this;
        }

        public Builder token(Supplier<String> value) {
            token = Optional.of(value);
            return this;
        }

        public Builder login(String name, Supplier<String> currentPassword) {
            user = Optional.of(name);
            password = Optional.of(currentPassword);
            return this;
        }

        /** Trusts only the certificates in this PEM file. */
        public Builder ca(Path file) {
            ca = Optional.of(file);
            return this;
        }

        /** Signs requests with the usual AWS credentials, although the URL is not one of AWS, as for a custom domain. */
        public Builder sign() {
            signer = Optional.of(AwsSignature::in);
            return this;
        }

        /** Signs requests with these credentials. */
        public Builder credentials(AwsCredentialsProvider provider) {
            signer = Optional.of(region -> AwsSignature.in(region, provider));
            return this;
        }

        /** Sets the timeout for a request, including all its retries; 60 seconds by default. */
        public Builder timeout(Duration value) {
            timeout = value;
            return this;
        }

        public Tidemark connect() {
            boolean expectsTls =
                    ca.isPresent() || user.or(() -> variable("TIDEMARK_USER")).isPresent();
            // The message leaves out the URL, which may have a password.
            URI base = Endpoints.choose(url, environment, expectsTls)
                    .orElseThrow(() -> new TidemarkException(
                            "The URL must look like " + Endpoints.LOCAL_URL + ", without a user or a query."));
            Login login = chooseLogin(base);
            HttpTransport transport = new HttpTransport(ca.map(Builder::trusting), Proxies.forUrl(base, environment));
            Retrier retrier = new Retrier(transport, login.credentials(), PATIENCE);
            return new Tidemark(transport, new Api(retrier, base, login.advice(), timeout));
        }

        private Login chooseLogin(URI base) {
            Optional<String> region = Endpoints.gatewayRegion(base);
            if (user.isPresent() && (signer.isPresent() || region.isPresent())) {
                throw new TidemarkException("API Gateway does not support a user and a password."
                        + " Omit the user, or use the URL of a server.");
            }
            Optional<Supplier<String>> bearer =
                    token.or(() -> variable("TIDEMARK_TOKEN").map(text -> () -> text));
            if (signer.isPresent() || (region.isPresent() && bearer.isEmpty())) {
                return new Login(
                        signer.orElse(AwsSignature::in).apply(region),
                        "Your AWS identity needs the IAM permission execute-api:Invoke for this"
                                + " call, and credentials that have not expired.");
            }
            Optional<String> userName = user;
            if (user.isEmpty() && token.isEmpty() && region.isEmpty()) {
                userName = variable("TIDEMARK_USER");
            }
            return userName.map(name -> withPassword(base, name))
                    .or(() -> bearer.map(supplier -> new Login(
                            token.isPresent() ? Credentials.token(supplier).renewable() : Credentials.token(supplier),
                            "The token has expired, is not valid, or lacks the scope for this call.")))
                    .orElse(new Login(
                            Credentials.NONE,
                            "Authentication is required. Set TIDEMARK_USER and TIDEMARK_PASSWORD,"
                                    + " or TIDEMARK_TOKEN. For an API Gateway with a custom domain, call"
                                    + " sign() on the builder."));
        }

        private Login withPassword(URI base, String name) {
            if (!Endpoints.isSafeForPassword(base)) {
                throw new TidemarkException(
                        "The password would be sent unencrypted to " + base + ". Use a URL that starts with https://.");
            }
            // Editors add a byte order mark and line ends to the file that fills the variable.
            String saved = environment.getOrDefault("TIDEMARK_PASSWORD", "").replaceAll("^\\uFEFF|[\\r\\n]+\\z", "");
            if (name.contains(":") || (password.isEmpty() && saved.isEmpty())) {
                throw new TidemarkException(
                        "Set TIDEMARK_USER to the user name only, and TIDEMARK_PASSWORD to the password.");
            }
            return new Login(
                    Credentials.password(name, password.orElse(() -> saved)),
                    "The name or the password of " + name + " is wrong.");
        }

        private Optional<String> variable(String name) {
            return Endpoints.variable(environment, name);
        }

        private static SSLContext trusting(Path file) {
            try (InputStream pem = Files.newInputStream(file)) {
                return Trust.only(CertificateFactory.getInstance("X.509").generateCertificates(pem));
            } catch (IOException | CertificateException _) {
                throw new TidemarkException(
                        "The file " + file + " cannot be read as certificates. Correct TIDEMARK_CA.");
            }
        }
    }
}
