package io.tidemark.server.kafka.network;

import io.tidemark.server.access.AccessLog;
import io.tidemark.server.access.Login;
import io.tidemark.server.access.LoginNotCheckedException;
import io.tidemark.server.access.LoginRefusedException;
import io.tidemark.server.access.Security;
import io.tidemark.server.access.TokenValidator;
import io.tidemark.server.access.Users;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCredentialCallback;

/**
 * Checks what one connection sends to log in, when Kafka's SASL servers ask, and remembers the user. Reads only memory,
 * because it runs on the network thread.
 */
final class LoginCallbacks implements AuthenticateCallbackHandler {
    private final Security security;
    private final InetAddress client;
    private Optional<String> name = Optional.empty();

    /** With SCRAM, this is set before the client has proved anything. It counts only when {@link SaslLogin} is complete. */
    private Optional<Login> login = Optional.empty();

    private boolean hasToken;
    private boolean isUnknownServer;
    private boolean isUnchecked;
    private boolean isFailureReported;

    LoginCallbacks(Security security, InetAddress client) {
        this.security = security;
        this.client = client;
    }

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            switch (callback) {
                case NameCallback user -> name = Optional.of(user.getDefaultName());
                case PlainAuthenticateCallback plain ->
                    plain.authenticated(checkPassword(new String(plain.password())));
                case ScramCredentialCallback scram
                when !(scram instanceof DelegationTokenCredentialCallback) ->
                    findCredential().ifPresent(scram::scramCredential);
                case OAuthBearerValidatorCallback bearer ->
                    checkToken(bearer, security.tokens().orElseThrow());
                default -> throw new UnsupportedCallbackException(callback);
            }
        }
    }

    private boolean checkPassword(String password) {
        try {
            login = Optional.of(security.users().check(name.orElseThrow(), password, client));
            return true;
        } catch (LoginRefusedException _) {
            return false;
        } catch (LoginNotCheckedException e) {
            throw unchecked(e);
        }
    }

    private Optional<ScramCredential> findCredential() {
        Optional<ScramCredential> credential = security.users().credential(name.orElseThrow());
        login = credential.map(found -> security.users().loggedIn(name.orElseThrow(), found));
        isUnknownServer = credential.isEmpty() && name.orElseThrow().startsWith(Users.SERVER_PREFIX);
        return credential;
    }

    private void checkToken(OAuthBearerValidatorCallback callback, TokenValidator tokens) {
        if (isFailureReported) {
            // SASL lets a client answer a refusal with another token. That would avoid the delay after a failure.
            throw new SaslAuthenticationException("Authentication failed: connect again to try another token");
        }
        try {
            OAuthBearerToken token = tokens.validate(callback.tokenValue());
            login = Optional.of(tokens.loggedIn(token));
            hasToken = true;
            callback.token(token);
        } catch (LoginRefusedException e) {
            reportFailure(String.valueOf(e.getMessage()));
            callback.error("invalid_token", null, null);
        } catch (LoginNotCheckedException e) {
            throw unchecked(e);
        }
    }

    /** Returns the exception that ends the login. The client never sees it: {@link SaslLogin} closes the connection. */
    private SaslAuthenticationException unchecked(LoginNotCheckedException reason) {
        isUnchecked = true;
        security.loginNotChecked(AccessLog.Port.KAFKA, name, client, reason);
        return new SaslAuthenticationException(reason.getMessage());
    }

    /**
     * Returns whether a login that has failed may still be right. The server has not checked it, has not read the users
     * for too long, or has not read the registration of the server that logs in.
     */
    boolean isUndecided() {
        return isUnchecked || isUnknownServer || !security.rules().isCurrent();
    }

    KafkaPrincipal principal() {
        return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, login.orElseThrow().user());
    }

    boolean isValid() {
        return login.filter(Login::isValid).isPresent();
    }

    /** Returns whether the client has logged in with a token. Only such a login expires. */
    boolean hasToken() {
        return hasToken;
    }

    /** Reports that the login has failed, once for the connection. If the client has named a user, its password was wrong. */
    void reportFailure(String otherReason) {
        if (isFailureReported) {
            return;
        }
        isFailureReported = true;
        name.ifPresentOrElse(
                user -> security.passwordRefused(AccessLog.Port.KAFKA, user, client),
                () -> security.log().loginFailed(AccessLog.Port.KAFKA, Optional.empty(), client, otherReason));
    }

    @Override
    public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> jaas) {}

    @Override
    public void close() {}
}
