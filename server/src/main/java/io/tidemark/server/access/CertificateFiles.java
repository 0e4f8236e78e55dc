package io.tidemark.server.access;

import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server's certificate, which follows its files. While the files cannot be used, the last good one stays. */
public final class CertificateFiles {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateFiles.class);

    private final CertificateReader reader;
    private final InstantSource clock;
    private final List<Consumer<Certificate>> listeners = new CopyOnWriteArrayList<>();
    private final List<String> neededHosts = new CopyOnWriteArrayList<>();
    private volatile Certificate current;
    private String lastProblem = "";

    CertificateFiles(CertificateReader reader, InstantSource clock) throws SecurityOptionException {
        this.reader = reader;
        this.clock = clock;
        this.current = reader.read(clock.instant());
    }

    public Certificate current() {
        return current;
    }

    /** Adds a listener for each later certificate. It is called on a background thread. */
    public void onChange(Consumer<Certificate> listener) {
        listeners.add(listener);
    }

    /** From now on, accepts only certificates for this host, because Kafka clients are sent there. */
    void needHost(String host) {
        neededHosts.add(host);
    }

    /** Reads the files again. Never throws. */
    synchronized void refresh() {
        try {
            Certificate next = reader.read(clock.instant());
            if (!next.chain().equals(current.chain())) {
                checkHosts(next);
                listeners.forEach(listener -> listener.accept(next));
                current = next;
                LOG.info("loaded a new {}, valid until {}", next, next.expiry());
            }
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
                throw new SecurityOptionException("Kafka clients are sent to " + host + ", but --tls-cert is now a "
                        + next + ". Use a certificate that also names " + host + ", or restart with another address");
            }
        }
    }
}
