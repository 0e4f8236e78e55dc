package io.tidemark.server.access;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.concurrent.LruCache;
import java.net.InetAddress;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;

/** Checks passwords. Reads only memory, because Kafka's network thread calls it. Thread-safe. */
public final class Users {
    /** The user of the servers' own admin clients, who may do everything. No stored name has a colon. */
    public static final String SUPER_USER = "tidemark:server";

    /** A name with this prefix is a server's. It logs in as {@link #SUPER_USER}. */
    public static final String SERVER_PREFIX = "server:";

    static final int MAX_FAILURES_PER_USER = 3;
    static final int MAX_FAILURES_PER_ADDRESS = 10;

    private static final String WRONG = "wrong user or password";
    private static final int VERIFIED_BYTES = 1_024;
    private static final int MAX_REFUSED = 256;

    private final Function<String, Optional<ScramCredential>> stored;
    private volatile Function<String, Optional<ScramCredential>> servers = _ -> Optional.empty();
    private final byte[] hashKey = Scram.formatter().secureRandomBytes();
    private final EventsPerSecond failures;

    /**
     * The passwords that were right. They are kept for each address: otherwise a hit would confirm a guess from
     * anywhere, without a limit.
     */
    private final LruCache<Client, Verified> verified =
            new LruCache<>(HeapShare.SMALL_CACHE.bytes(), _ -> VERIFIED_BYTES);

    /**
     * The hashes of attempts that were wrong. Clients with an old password repeat it. That is no new guess, and must not
     * use up the checks that clients with the new password need.
     */
    private final LruCache<Bytes, Boolean> refused = new LruCache<>(MAX_REFUSED);

    private record Client(String name, InetAddress address) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared as a whole
    private record Verified(byte[] keyedHash, Login login) {}

    Users(Function<String, Optional<ScramCredential>> stored, InstantSource clock) {
        this.stored = stored;
        this.failures = new EventsPerSecond(clock);
    }

    /** Sets where the credentials for names with {@link #SERVER_PREFIX} come from. It must read only memory. */
    public void trustServers(Function<String, Optional<ScramCredential>> credentials) {
        servers = credentials;
    }

    public Optional<ScramCredential> credential(String name) {
        return name.startsWith(SERVER_PREFIX) ? servers.apply(name) : stored.apply(name);
    }

    /** Returns the login of a client that has proved that it knows the password of this credential. */
    public Login loggedIn(String name, ScramCredential proved) {
        return new Login(
                name.startsWith(SERVER_PREFIX) ? SUPER_USER : name,
                () -> credential(name).filter(now -> Scram.isSame(now, proved)).isPresent());
    }

    /** Returns the login if {@link #check} has accepted this password from this address. Takes microseconds. */
    public Optional<Login> remembered(String name, String password, InetAddress from) {
        return verified.get(new Client(name, from))
                .filter(known -> MessageDigest.isEqual(known.keyedHash(), keyedHash(password)))
                .map(Verified::login)
                .filter(Login::isValid);
    }

    /**
     * Checks a password. The first check takes some milliseconds. The caller reports a failure to the {@link AccessLog}.
     * An unknown name is treated like a wrong password, so that the answers do not show who exists.
     *
     * @throws LoginNotCheckedException after a few wrong passwords from this address, until the second ends
     */
    public Login check(String name, String password, InetAddress from)
            throws LoginRefusedException, LoginNotCheckedException {
        Optional<Login> known = remembered(name, password, from);
        return known.isPresent() ? known.get() : checkSlowly(new Client(name, from), password);
    }

    private synchronized Login checkSlowly(Client client, String password)
            throws LoginRefusedException, LoginNotCheckedException {
        Optional<Login> meanwhile = remembered(client.name(), password, client.address());
        if (meanwhile.isPresent()) {
            return meanwhile.get();
        }
        Optional<ScramCredential> credential = credential(client.name());
        Bytes attempt = hashOfAttempt(client, password, credential);
        if (refused.get(attempt).isPresent()) {
            throw new LoginRefusedException(WRONG);
        }
        if (failures.count(client) >= MAX_FAILURES_PER_USER
                || failures.count(client.address()) >= MAX_FAILURES_PER_ADDRESS) {
            throw new LoginNotCheckedException(
                    "the password was not checked, because this address has sent too many wrong"
                            + " passwords in the last second");
        }
        if (credential.isEmpty() || !Scram.matches(credential.get(), password)) {
            failures.add(client);
            failures.add(client.address());
            refused.put(attempt, true);
            throw new LoginRefusedException(WRONG);
        }
        Login login = loggedIn(client.name(), credential.get());
        verified.put(client, new Verified(keyedHash(password), login));
        return login;
    }

    /** Includes the credential, because a wrong password can become the right one. */
    private Bytes hashOfAttempt(Client client, String password, Optional<ScramCredential> credential) {
        String expected = credential
                .map(known -> HexFormat.of().formatHex(known.storedKey()))
                .orElse("");
        return Bytes.wrap(
                keyedHash(String.join(" ", expected, client.address().getHostAddress(), client.name(), password)));
    }

    private byte[] keyedHash(String password) {
        try {
            return Scram.formatter().hmac(hashKey, ScramFormatter.toBytes(password));
        } catch (InvalidKeyException e) {
            throw new IllegalStateException("HMAC accepts every key that is not empty", e);
        }
    }
}
