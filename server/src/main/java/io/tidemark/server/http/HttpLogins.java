package io.tidemark.server.http;

import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.invocation.Caller;
import io.tidemark.common.Sha256;
import io.tidemark.concurrent.LruCache;
import io.tidemark.server.access.AccessLog;
import io.tidemark.server.access.Login;
import io.tidemark.server.access.LoginNotCheckedException;
import io.tidemark.server.access.LoginRefusedException;
import io.tidemark.server.access.Security;
import io.tidemark.server.access.TokenValidator;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Finds the user of a request from its header {@code Authorization}: Basic or Bearer. Thread-safe. */
final class HttpLogins implements AutoCloseable {
    private static final Map<String, String> ASK_FOR_PASSWORD =
            Map.of("www-authenticate", "Basic realm=\"Tidemark\", charset=\"UTF-8\"");
    private static final Map<String, String> ASK_FOR_TOKEN =
            Map.of("www-authenticate", "Bearer realm=\"Tidemark\", error=\"invalid_token\"");

    static final HttpError LOGIN_ENDED =
            unauthorized("The credentials are no longer valid. Log in again.", ASK_FOR_PASSWORD);

    /** Each waiting check holds a header of up to 10 KB. */
    private static final int MAX_WAITING_CHECKS = 256;

    private static final int TOKEN_CACHE_BYTES = 1 << 20;
    private static final int CACHED_TOKEN_BYTES = 512;

    private final Security security;

    /** The tokens that were valid, by their hash. */
    private final LruCache<String, Login> tokens = new LruCache<>(
            TOKEN_CACHE_BYTES, login -> CACHED_TOKEN_BYTES + 2 * login.user().length());

    /** One thread, so that wrong passwords and tokens can take at most one core. */
    private final ExecutorService checks;

    HttpLogins(Security security, ThreadFactory threads) {
        this.security = security;
        this.checks = new ThreadPoolExecutor(
                1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_WAITING_CHECKS), threads);
    }

    /**
     * Checks the credentials of a request. The future is complete at once if they were right before, so known clients
     * never wait behind wrong passwords. It fails with an {@link HttpErrorException}.
     */
    CompletableFuture<Login> check(Optional<String> authorization, InetAddress from) {
        if (!security.rules().isCurrent()) {
            return failed(HttpError.unavailable("The server cannot read its users now. Send the request again."));
        }
        if (authorization.isEmpty()) {
            // This is no failed login: browsers and many libraries wait for this answer before they send a password.
            return failed(unauthorized(
                    "This server requires authentication. Send a user name and password (Basic),"
                            + " or a token (Bearer).",
                    ASK_FOR_PASSWORD));
        }
        String[] words = authorization.get().strip().split(" +", 2);
        if (words.length == 2 && words[0].equalsIgnoreCase("Basic")) {
            return checkPassword(words[1], from);
        }
        if (words.length == 2 && words[0].equalsIgnoreCase("Bearer")) {
            return checkToken(words[1], from);
        }
        return failed(refuse("the Authorization header is neither Basic nor Bearer", from, ASK_FOR_PASSWORD));
    }

    private CompletableFuture<Login> checkPassword(String base64, InetAddress from) {
        String[] pair = decode(base64).split(":", 2);
        if (pair.length < 2) {
            return failed(refuse("Basic authentication requires USER:PASSWORD in base64", from, ASK_FOR_PASSWORD));
        }
        return knownOrElse(security.users().remembered(pair[0], pair[1], from), () -> {
            try {
                return security.users().check(pair[0], pair[1], from);
            } catch (LoginRefusedException e) {
                security.passwordRefused(AccessLog.Port.HTTP, pair[0], from);
                throw new HttpErrorException(loginFailed(String.valueOf(e.getMessage()), ASK_FOR_PASSWORD));
            } catch (LoginNotCheckedException e) {
                security.loginNotChecked(AccessLog.Port.HTTP, Optional.of(pair[0]), from, e);
                throw tryAgain(42900, e);
            }
        });
    }

    private static String decode(String base64) {
        try {
            return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            return "";
        }
    }

    private CompletableFuture<Login> checkToken(String token, InetAddress from) {
        Optional<TokenValidator> validator = security.tokens();
        if (validator.isEmpty()) {
            return failed(refuse(
                    "the server does not accept tokens, because it was started without --oidc-issuer",
                    from,
                    ASK_FOR_PASSWORD));
        }
        String hash = hash(token);
        return knownOrElse(tokens.get(hash).filter(Login::isValid), () -> {
            try {
                Login login = validator.get().check(token);
                tokens.put(hash, login);
                return login;
            } catch (LoginRefusedException e) {
                throw new HttpErrorException(refuse(String.valueOf(e.getMessage()), from, ASK_FOR_TOKEN));
            } catch (LoginNotCheckedException e) {
                security.loginNotChecked(AccessLog.Port.HTTP, Optional.empty(), from, e);
                throw tryAgain(50300, e);
            }
        });
    }

    private static String hash(String token) {
        return HexFormat.of().formatHex(Sha256.newDigest().digest(token.getBytes(StandardCharsets.UTF_8)));
    }

    private CompletableFuture<Login> knownOrElse(Optional<Login> known, Supplier<Login> slowCheck) {
        try {
            return known.map(CompletableFuture::completedFuture)
                    .orElseGet(() -> CompletableFuture.supplyAsync(slowCheck, checks));
        } catch (RejectedExecutionException _) {
            return failed(
                    HttpError.unavailable("The server is busy authenticating other clients. Send the request again."));
        }
    }

    /** Reports a failed login, and returns the error for the client. */
    private HttpError refuse(String reason, InetAddress from, Map<String, String> challenge) {
        security.log().loginFailed(AccessLog.Port.HTTP, Optional.empty(), from, reason);
        return loginFailed(reason, challenge);
    }

    private static HttpErrorException tryAgain(int errorCode, LoginNotCheckedException reason) {
        return new HttpErrorException(new HttpError(
                errorCode,
                "Send the request again: " + reason.getMessage() + ".",
                Optional.empty(),
                Map.of("retry-after", "1")));
    }

    private static HttpError loginFailed(String reason, Map<String, String> challenge) {
        return unauthorized("Authentication failed: " + reason + ".", challenge);
    }

    private static HttpError unauthorized(String message, Map<String, String> challenge) {
        return new HttpError(40101, message, Optional.empty(), challenge);
    }

    private static CompletableFuture<Login> failed(HttpError error) {
        return CompletableFuture.failedFuture(new HttpErrorException(error));
    }

    Caller callerOf(Login login, InetAddress from) {
        return new Caller(
                login.user(),
                from.getHostAddress(),
                /* hasLogin= */ true,
                security.rules().of(login.user(), from));
    }

    @Override
    public void close() {
        checks.shutdownNow();
    }
}
