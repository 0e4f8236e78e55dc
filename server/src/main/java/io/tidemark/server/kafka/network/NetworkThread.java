package io.tidemark.server.kafka.network;

import io.tidemark.concurrent.MemoryBudget;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The network thread: receives requests, gives them to their handlers, and sends the responses. After an invalid
 * request, closes only the connection that has sent it. {@link #add} and {@link #close} are thread-safe.
 */
public final class NetworkThread implements Runnable, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NetworkThread.class);
    private static final long POLL_MS = 300;

    /** How long a stopping server tries to send the answers to Produce requests. */
    private static final long MAX_LAST_ANSWERS_MS = 2_000;

    /** A client learns only after this time that its login has failed. That slows down a client that retries at once. */
    private static final int FAILED_LOGIN_DELAY_MS = 100;

    private final RequestHandlerRegistry served;
    private final Optional<SecureChannels> tls;
    private final NetworkLimits limits;
    private final Time time;
    private final Metrics metrics = unrecordedMetrics();
    private final NetworkMemory budgets;
    private final RequestMemoryPool memory;
    private final Selector selector;
    private final RequestParser parser;
    private final Map<String, ConnectionRequestQueue> connections = new HashMap<>();
    private final Set<String> muted = new HashSet<>();

    /** When the throttle time of a connection ends. */
    private final Map<String, Long> throttled = new HashMap<>();

    /** Connections that have not sent a whole request yet, oldest first. See {@link #closeAboveLimit}. */
    private final Set<String> withoutRequest = new LinkedHashSet<>();

    private final Queue<SocketChannel> accepted = new ConcurrentLinkedQueue<>();
    private final Queue<String> done = new ConcurrentLinkedQueue<>();
    private volatile boolean isClosing;
    private long lastId;
    private long lastCheckMs;

    /** @param tls empty for a port without TLS and logins */
    public NetworkThread(RequestHandlerRegistry served, NetworkLimits limits, Optional<SecureChannels> tls, Time time) {
        this.tls = tls;
        this.time = time;
        this.served = served;
        this.limits = limits;
        this.budgets = NetworkMemory.of(limits);
        this.parser = new RequestParser(
                tls.isPresent() ? SecurityProtocol.SASL_SSL : SecurityProtocol.PLAINTEXT,
                budgets,
                limits.maxRequestBytes());
        this.memory = new RequestMemoryPool(budgets.smallRequests(), budgets.largeRequests());
        this.selector = new Selector(
                limits.maxRequestBytes(),
                limits.maxIdle().toMillis(),
                FAILED_LOGIN_DELAY_MS,
                metrics,
                time,
                "tidemark",
                Map.of(),
                false,
                false,
                tls.isPresent() ? tls.get() : PlaintextChannels.create(limits),
                memory,
                new LogContext());
    }

    /** Nobody reads the metrics of Kafka's selector. It finds its busiest sensors here, at a level that records nothing. */
    static Metrics unrecordedMetrics() {
        Metrics metrics = new Metrics();
        for (String name : List.of("select-time:", "io-time:", "bytes-received:", "responses-received:")) {
            metrics.sensor(name, Sensor.RecordingLevel.DEBUG);
        }
        return metrics;
    }

    /** Returns the memory that requests and responses hold. */
    public List<MemoryBudget> memory() {
        return budgets.all();
    }

    /** Adds a new connection, which this thread then serves. After {@link #close}, closes it instead. */
    public void add(SocketChannel channel) {
        accepted.add(channel);
        if (isClosing) {
            closeAccepted();
        } else {
            selector.wakeup();
        }
    }

    /** Closes the connections that the selector does not have yet. Their clients would wait for an answer. */
    private void closeAccepted() {
        for (SocketChannel next = accepted.poll(); next != null; next = accepted.poll()) {
            closeQuietly(next);
        }
    }

    @Override
    public void run() {
        runWhile(() -> !isClosing);
        // Kafka's selector cannot mute a connection during its TLS handshake.
        selector.channels().stream().filter(channel -> !channel.ready()).forEach(channel -> close(channel.id()));
        // A producer that gets no answer sends its records again. Without idempotence, they would be stored twice.
        selector.muteAll();
        muted.clear();
        long endMs = time.milliseconds() + MAX_LAST_ANSWERS_MS;
        runWhile(() -> time.milliseconds() < endMs
                && connections.values().stream().anyMatch(ConnectionRequestQueue::hasUnansweredProduce));
        List.copyOf(connections.keySet()).forEach(this::forget);
        selector.close();
        metrics.close();
    }

    private void runWhile(BooleanSupplier condition) {
        while (condition.getAsBoolean()) {
            try {
                runOnce();
            } catch (IOException | RuntimeException | Error e) {
                LOG.error("unexpected failure in the network thread; the thread keeps running", e);
            }
        }
    }

    private void runOnce() throws IOException {
        registerAccepted();
        for (String id = done.poll(); id != null; id = done.poll()) {
            sendNext(id);
        }
        long pollMs = throttled.isEmpty() || isClosing ? POLL_MS : resumeThrottled();
        tls.ifPresent(SecureChannels::beforePoll);
        try {
            selector.poll(done.isEmpty() ? pollMs : 0);
        } finally {
            // The next poll discards these results, and the memory that they hold would never be released.
            handlePollResults();
        }
        closeAboveLimit();
        checkConnections();
    }

    /** Serves the connections whose throttle time has ended. Returns how long the next poll may wait. */
    private long resumeThrottled() {
        long nowMs = time.milliseconds();
        List<String> ended = throttled.entrySet().stream()
                .filter(entry -> entry.getValue() <= nowMs)
                .map(Map.Entry::getKey)
                .toList();
        for (String id : ended) {
            throttled.remove(id);
            closeOnFailure(id, () -> {
                Optional.ofNullable(connections.get(id)).ifPresent(ConnectionRequestQueue::resume);
                sendNext(id);
            });
        }
        return throttled.values().stream().mapToLong(endMs -> endMs - nowMs).reduce(POLL_MS, Math::min);
    }

    private void handlePollResults() {

        for (NetworkReceive receive : selector.completedReceives()) {
            closeOnFailure(receive.source(), () -> receive(receive));
        }
        for (NetworkSend send : selector.completedSends()) {
            String id = send.destinationId();
            closeOnFailure(id, () -> {
                Optional.ofNullable(connections.get(id)).ifPresent(ConnectionRequestQueue::sent);
                sendNext(id);
            });
        }
        selector.disconnected().keySet().forEach(this::forget);
    }

    private void closeOnFailure(String id, Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error e) {
            LOG.error("closing a connection after an unexpected failure", e);
            close(id);
        }
    }

    private void registerAccepted() {
        for (SocketChannel next = accepted.poll(); next != null; next = accepted.poll()) {
            String id = Long.toString(++lastId);
            try {
                selector.register(id, next);
                Thread self = Thread.currentThread();
                Runnable whenDone = () -> {
                    done.add(id);
                    if (!Thread.currentThread().equals(self)) {
                        selector.wakeup();
                    }
                };
                connections.put(id, new ConnectionRequestQueue(served, whenDone, time.milliseconds()));
                withoutRequest.add(id);
            } catch (IOException e) {
                LOG.debug("cannot register a new connection; closing it", e);
                closeQuietly(next);
            } catch (RuntimeException e) {
                LOG.error("closing a new connection after an unexpected failure", e);
                closeQuietly(next);
            }
        }
    }

    private static void closeQuietly(Closeable resource) {
        try {
            resource.close();
        } catch (IOException e) {
            LOG.debug("closing failed", e);
        }
    }

    /** Gives a request to its connection, which releases it later. Releases a request that no connection takes. */
    private void receive(NetworkReceive receive) {
        String id = receive.source();
        ConnectionRequestQueue connection = connections.get(id);
        if (secureChannel(id).filter(channel -> channel.keepIfRenewal(receive)).isPresent()) {
            closeQuietly(receive);
            sendNext(id);
            return;
        }
        Optional<PendingRequest> request = Optional.empty();
        try {
            // One poll can complete a request and then find its connection broken. The channel is gone then.
            request = channel(id)
                    .filter(channel -> connection != null && acceptsRequests(channel))
                    .flatMap(channel -> parse(receive, channel));
        } finally {
            if (request.isEmpty()) {
                closeQuietly(receive);
                close(id);
            }
        }
        if (connection != null && request.isPresent()) {
            withoutRequest.remove(id);
            connection.received(request.get());
            setMuted(id, connection.isFull());
        }
    }

    private static boolean acceptsRequests(KafkaChannel channel) {
        return !(channel instanceof SecureChannel secure) || secure.acceptsRequests();
    }

    private Optional<PendingRequest> parse(NetworkReceive receive, KafkaChannel channel) {
        try {
            return Optional.of(parser.parse(receive, channel));
        } catch (RuntimeException e) {
            LOG.warn(
                    "closing the connection after an invalid request, client={} reason={}",
                    channel.socketDescription(),
                    e.toString());
            return Optional.empty();
        }
    }

    /** Returns the channel of a connection. Also finds a closing channel that still has buffered requests. */
    private Optional<KafkaChannel> channel(String id) {
        return Optional.ofNullable(selector.channel(id)).or(() -> Optional.ofNullable(selector.closingChannel(id)));
    }

    private Optional<SecureChannel> secureChannel(String id) {
        return channel(id).filter(SecureChannel.class::isInstance).map(SecureChannel.class::cast);
    }

    private void setMuted(String id, boolean isMuted) {
        if (isMuted == muted.contains(id)) {
            return;
        }
        if (isMuted) {
            muted.add(id);
            selector.mute(id);
        } else {
            muted.remove(id);
            selector.unmute(id);
        }
    }

    private void sendNext(String id) {
        ConnectionRequestQueue connection = connections.get(id);
        if (connection == null || channel(id).isEmpty()) {
            return;
        }
        try {
            Optional<Send> next = connection.nextToSend(time.milliseconds());
            while (next.isPresent()) {
                boolean isSent = send(id, next.get());
                if (!isSent) {
                    break;
                }
                connection.sent();
                next = connection.nextToSend(time.milliseconds());
            }
            connection.resumeMs().ifPresent(endMs -> throttled.put(id, endMs));
            Optional<SecureChannel> renewing = secureChannel(id).filter(SecureChannel::waitsForRenewal);
            setMuted(id, renewing.isPresent() ? !connection.isEmpty() : connection.isFull());
            if (renewing.isPresent() && connection.isEmpty()) {
                renewing.get().renewLogin();
            }
        } catch (IOException e) {
            LOG.debug("closing a connection", e);
            close(id);
        }
    }

    /** Begins to send a response, and returns whether it is sent. A small one usually is, which saves a poll. */
    private boolean send(String id, Send response) throws IOException {
        selector.send(new NetworkSend(id, response));
        KafkaChannel channel = selector.channel(id);
        if (channel == null || !channel.ready() || response.size() > RequestMemoryPool.SMALL_BYTES) {
            return false;
        }
        channel.write();
        return channel.maybeCompleteSend() != null;
    }

    /**
     * Closes connections while too many are open, normally the least recently used one first.
     *
     * <p>Connections that never sent a request must not push out working clients. So if they take more than a tenth of
     * the limit, the oldest of them is closed first.
     */
    private void closeAboveLimit() {
        for (int open = selector.channels().size(); open > limits.maxConnections(); open--) {
            if (withoutRequest.size() > limits.maxConnections() / 10) {
                close(withoutRequest.iterator().next());
            } else {
                close(selector.lowestPriorityChannel().id());
            }
        }
    }

    private void checkConnections() {
        long nowMs = time.milliseconds();
        if (nowMs - lastCheckMs < POLL_MS) {
            return;
        }
        lastCheckMs = nowMs;
        for (KafkaChannel channel : selector.channels()) {
            if (channel instanceof SecureChannel secure && secure.mustClose()) {
                close(channel.id());
            } else if (isMutedByMistake(channel)) {
                selector.unmute(channel.id());
            }
        }
        closeStalled(nowMs);
    }

    /**
     * Kafka's selector mutes a connection that waits for memory, but still reads the bytes that TLS has buffered. If
     * the request gets its memory in that way, the selector never unmutes the connection.
     */
    private boolean isMutedByMistake(KafkaChannel channel) {
        return channel.isMuted() && !channel.isInMutableState() && !muted.contains(channel.id()) && !isClosing;
    }

    private void closeStalled(long nowMs) {
        long timeoutMs = limits.maxStall().toMillis() / (isMemoryLow() ? 10 : 1);
        for (KafkaChannel channel : selector.channels()) {
            ConnectionRequestQueue connection = connections.get(channel.id());
            Optional<NetworkReceive> receiving = Optional.ofNullable(channel.currentReceive());
            if (connection != null && connection.isStalled(receiving, nowMs, timeoutMs)) {
                LOG.warn(
                        "closing a connection that stopped in the middle of a request or response, client={}",
                        channel.socketDescription());
                close(channel.id());
            }
        }
    }

    /** Returns whether requests or unsent responses use so much memory that other clients may have to wait. */
    private boolean isMemoryLow() {
        long sendingBytes = connections.values().stream()
                .mapToLong(ConnectionRequestQueue::sendingBytes)
                .sum();
        return memory.isOutOfMemory() || budgets.responses().hasWaiting() || sendingBytes >= limits.maxReceivedBytes();
    }

    private void close(String id) {
        selector.close(id);
        forget(id);
    }

    private void forget(String id) {
        throttled.remove(id);
        muted.remove(id);
        withoutRequest.remove(id);
        Optional.ofNullable(connections.remove(id))
                .ifPresent(requests -> requests.closed(() -> served.disconnected(id)));
    }

    /** Closes all connections, but does not wait until they are closed. */
    @Override
    public void close() {
        isClosing = true;
        closeAccepted();
        selector.wakeup();
    }
}
