package io.tidemark.server.kafka.network;

/** What a quota has decided about one request. Thread-safe. */
public final class RequestThrottle {
    private volatile int timeMs;
    private volatile boolean isRecent;

    /**
     * @param timeMs the throttle time of the response. If it is above 0, the server starts no further request of the
     *     connection until this time has passed after the response.
     * @param isRecent whether the client is throttled now, or has been lately
     */
    public void set(int timeMs, boolean isRecent) {
        this.timeMs = timeMs;
        this.isRecent = isRecent;
    }

    int timeMs() {
        return timeMs;
    }

    public boolean isRecent() {
        return isRecent;
    }
}
