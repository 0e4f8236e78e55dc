package io.tidemark.server.access;

import io.tidemark.server.runtime.HealthLog;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server's certificate, which follows its files. While the files cannot be used, the last good one stays. */
public final class CertificateFiles {
    private static final Duration WARN_BEFORE = Duration.ofDays(30);
    private static final Duration WARNING_INTERVAL = Duration.ofHours(1);
    private static final Logger LOG = LoggerFactory.getLogger(CertificateFiles.class);
    private static final Logger HEALTH = LoggerFactory.getLogger(HealthLog.NAME);

    private final CertificateReader reader;
    private final InstantSource clock;
    private final List<Consumer<Certificate>> listeners = new CopyOnWriteArrayList<>();
    private final List<String> neededHosts = new CopyOnWriteArrayList<>();
    private volatile Certificate current;
    private CertificateReader.Texts loaded;
    private String lastProblem = "";
    private Instant nextWarning = Instant.MIN;

    CertificateFiles(CertificateReader reader, InstantSource clock) throws SecurityOptionException {
        this.reader = reader;
        this.clock = clock;
        this.loaded = reader.texts();
        this.current = reader.read(loaded, clock.instant());
    }

    public Certificate current() {
        return current;
    }

    /** Returns whether clients refuse the current certificate because of its age. */
    public boolean hasExpired() {
        return clock.instant().isAfter(current.expiry());
    }

    /** Adds a listener for each later certificate. It is called on a background thread. */
    public void onChange(Consumer<Certificate> listener) {
        listeners.add(listener);
    }

    /** From now on, accepts only certificates for this host, because Kafka clients are sent there. */
    void needHost(String host) {
        neededHosts.add(host);
    }

    /** Reads the files again, and warns once an hour if the certificate expires soon. Never throws. */
    synchronized void refresh() {
        reload();
        Instant now = clock.instant();
        Instant end = current.chainExpiry();
        if (now.isBefore(nextWarning) || now.isBefore(end.minus(WARN_BEFORE))) {
            return;
        }
        nextWarning = now.plus(WARNING_INTERVAL);
        // An alarm of the Terraform module counts the messages with this beginning.
        HEALTH.warn(
                "renew the certificate: {} valid until {}, after which clients cannot connect",
                end.equals(current.expiry()) ? "it is" : "an issuer certificate in its file is",
                end);
    }

    private void reload() {
        try {
            // To parse a key takes much longer than to read it.
            CertificateReader.Texts texts = reader.texts();
            Certificate next = texts.equals(loaded) ? current : reader.read(texts, clock.instant());
            if (!next.chain().equals(current.chain())) {
                checkHosts(next);
                listeners.forEach(listener -> listener.accept(next));
                current = next;
                LOG.info("loaded a new {}, valid until {}", next, next.expiry());
            }
            loaded = texts;
            lastProblem = "";
        } catch (SecurityOptionException | RuntimeException e) {
            String problem = String.valueOf(e.getMessage());
            if (!problem.equals(lastProblem)) {
                LOG.warn("keeping the certificate that is valid until {}: {}", current.expiry(), problem);
            }
            lastProblem = problem;
        }
    }

    private void checkHosts(Certificate next) throws SecurityOptionException {
        for (String host : neededHosts) {
            if (!next.isFor(host)) {
                throw new SecurityOptionException("the advertised host for Kafka clients is " + host
                        + ", but --tls-cert is now a " + next + ". Use a certificate that also covers " + host
                        + ", or restart with a different address");
            }
        }
    }
}
