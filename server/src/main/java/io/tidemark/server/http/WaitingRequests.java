package io.tidemark.server.http;

import java.util.HashMap;
import java.util.Map;

/**
 * Counts the event streams, or the long polls. If all permits are taken, a user who has only a few still gets one. So
 * one user cannot lock out the others. Thread-safe.
 */
final class WaitingRequests {
    private final int permits;
    private final Map<String, Integer> byUser = new HashMap<>();
    private int count;

    WaitingRequests(int permits) {
        this.permits = permits;
    }

    synchronized boolean tryAdd(String user) {
        boolean fits = count < permits || (count < 2 * permits && byUser.getOrDefault(user, 0) < permits / 8);
        if (fits) {
            count++;
            byUser.merge(user, 1, Integer::sum);
        }
        return fits;
    }

    synchronized void remove(String user) {
        count--;
        byUser.merge(user, -1, Integer::sum);
        byUser.remove(user, 0);
    }

    synchronized int count() {
        return count;
    }
}
