package io.tidemark.server.kafka.network;

import java.net.SocketAddress;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Limits the steps of logins in one poll of the network thread. A TLS handshake takes milliseconds. If a thousand arrive
 * at once, clients that have logged in must not wait for all of them.
 *
 * <p>Connections get their turns in the order in which they ask. First steps have their own line, so that a flood of new
 * connections does not hold up the logins that have begun.
 */
final class LoginTurns {
    private static final int FIRST_STEPS_PER_POLL = 2;
    private static final int LATER_STEPS_PER_POLL = 8;

    private final Line first = new Line(FIRST_STEPS_PER_POLL);
    private final Line later = new Line(LATER_STEPS_PER_POLL);
    private volatile Optional<SocketAddress> exempt = Optional.empty();

    void beforePoll() {
        first.advance();
        later.advance();
    }

    /** Returns whether the client may do a step now. If not, it keeps its place, and must ask again in each poll. */
    boolean take(SocketAddress client, boolean isFirstStep) {
        if (isExempt(client)) {
            return true;
        }
        return (isFirstStep ? first : later).take(client);
    }

    boolean isExempt(SocketAddress client) {
        return exempt.filter(client::equals).isPresent();
    }

    void leave(SocketAddress client) {
        first.waiting.remove(client);
        later.waiting.remove(client);
    }

    /** Lets the connection from this address and port go on at any time. Thread-safe. */
    void exempt(SocketAddress client) {
        exempt = Optional.of(client);
    }

    private static final class Line {
        private final int turnsPerPoll;
        private final Set<SocketAddress> waiting = new LinkedHashSet<>();
        private final Set<SocketAddress> admitted = new HashSet<>();

        Line(int turnsPerPoll) {
            this.turnsPerPoll = turnsPerPoll;
        }

        void advance() {
            admitted.clear();
            waiting.stream().limit(turnsPerPoll).forEach(admitted::add);
            admitted.forEach(waiting::remove);
        }

        boolean take(SocketAddress client) {
            if (admitted.size() < turnsPerPoll) {
                admitted.add(client);
            }
            if (admitted.contains(client)) {
                return true;
            }
            waiting.add(client);
            return false;
        }
    }
}
