package io.tidemark.server.access;

import com.fasterxml.jackson.databind.node.TextNode;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.net.InetAddress;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts each failed login and each denied request, and logs a limited number of them. Thread-safe. */
public final class AccessLog {
    /** The limit for each of the two kinds, so that a flood of one does not hide the other. */
    static final int MAX_LINES_PER_SECOND = 10;

    private static final int MAX_QUOTED_CHARS = 255;
    private static final Logger LOG = LoggerFactory.getLogger(AccessLog.class);

    private final Events failedLogins;
    private final Events denials;

    /** Where a client has connected. */
    public enum Port {
        KAFKA,
        HTTP;

        private String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    AccessLog(InstantSource clock) {
        this.failedLogins = new Events("tidemark_failed_logins_total", "Failed authentication attempts", clock);
        this.denials = new Events("tidemark_denied_requests_total", "Operations denied by ACLs", clock);
    }

    /**
     * Reports a failed login.
     *
     * @param user the name of an existing user. Any other name is left out: it may be a password in the wrong field.
     * @param reason must not have anything that the client has sent
     */
    public void loginFailed(Port port, Optional<String> user, InetAddress from, String reason) {
        failedLogins.report(
                port,
                () -> "failed login%s from %s on the %s port: %s"
                        .formatted(
                                user.map(name -> " of " + quoted(name)).orElse(""),
                                from.getHostAddress(),
                                port.label(),
                                reason));
    }

    void denied(Port port, String user, InetAddress from, AclOperation operation, ResourceType type, String name) {
        denials.report(
                port,
                () -> "denied %s on %s %s to %s from %s on the %s port"
                        .formatted(operation, type, quoted(name), quoted(user), from.getHostAddress(), port.label()));
    }

    /** Keeps a client's text short, and on one line. */
    private static String quoted(String text) {
        return new TextNode(text.length() > MAX_QUOTED_CHARS ? text.substring(0, MAX_QUOTED_CHARS) + "..." : text)
                .toString();
    }

    void addMetricsTo(PrometheusRegistry registry) {
        registry.register(failedLogins.counter);
        registry.register(denials.counter);
    }

    private static final class Events {
        private final Counter counter;
        private final EventsPerSecond lines;
        private long leftOut;

        Events(String metric, String help, InstantSource clock) {
            this.counter =
                    Counter.builder().name(metric).help(help).labelNames("port").build();
            this.lines = new EventsPerSecond(clock);
            for (Port port : Port.values()) {
                counter.initLabelValues(port.label());
            }
        }

        synchronized void report(Port port, Supplier<String> line) {
            counter.labelValues(port.label()).inc();
            if (lines.add(this) > MAX_LINES_PER_SECOND) {
                leftOut++;
                return;
            }
            LOG.warn("{}{}", line.get(), leftOut == 0 ? "" : " (" + leftOut + " similar lines were suppressed)");
            leftOut = 0;
        }
    }
}
