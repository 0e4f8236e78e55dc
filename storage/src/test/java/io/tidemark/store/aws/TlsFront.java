package io.tidemark.store.aws;

import io.tidemark.concurrent.DaemonThreadFactory;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Puts TLS and lasting connections before an emulator of AWS, and counts what its clients do. It answers calls of Lambda
 * functions itself, with success. Thread-safe.
 */
public final class TlsFront implements AutoCloseable {
    private static final byte[] INVOKED =
            "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nnull".getBytes(StandardCharsets.UTF_8);

    /** The latencies that docs/reference/benchmarks.md assumes. Without them, requests side by side would share a connection. */
    private static final int TABLE_MS = 6;

    private static final int OTHER_MS = 30;

    /** Lambda's network has 625 Mbit/s. */
    public static final double BYTES_PER_MS = 625_000 / 8.0;

    /** The connections take turns on the network with pieces of this size. */
    private static final int PIECE_BYTES = 64 << 10;

    private final URI emulator;
    private final boolean hasLatency;
    private final ServerSocket server;
    private final ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreadFactory("tls-front"));
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger handshakes = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicReference<Waits> waits = new AtomicReference<>(Waits.NONE);
    private final AtomicInteger gets = new AtomicInteger();
    private final Map<String, byte[]> replayed = new ConcurrentHashMap<>();
    private final AtomicLong networkFreeNanos = new AtomicLong(System.nanoTime());
    private volatile boolean isPaced;

    /** The longest chain of requests in which each began after the reply to the one before, and its assumed time. */
    public record Waits(int count, int ms) {
        static final Waits NONE = new Waits(0, 0);
    }

    /** What the clients have done. The bytes count in both directions. */
    public record Traffic(int handshakes, Waits waits, long bytes, int gets) {}

    public TlsFront(URI emulator, boolean hasLatency) {
        this.hasLatency = hasLatency;
        this.emulator = emulator;
        try {
            this.server = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        threads.execute(this::accept);
    }

    public URI uri() {
        return URI.create("https://127.0.0.1:" + server.getLocalPort());
    }

    /** Returns the traffic since the last call. */
    public Traffic takeTraffic() {
        return new Traffic(handshakes.getAndSet(0), waits.getAndSet(Waits.NONE), bytes.getAndSet(0), gets.getAndSet(0));
    }

    /**
     * Runs reads of data that does not change, with the timing of AWS. All replies share Lambda's network. The emulator
     * is much slower than S3, so it answers each request only once, and later ones get a copy.
     */
    public void runPaced(Runnable reads) {
        isPaced = true;
        try {
            reads.run();
        } finally {
            isPaced = false;
            replayed.clear();
        }
    }

    public void closeConnections() throws IOException {
        for (Socket connection : open) {
            connection.close();
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        closeConnections();
        threads.shutdownNow();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                client.setTcpNoDelay(true);
                open.add(client);
                handshakes.incrementAndGet();
                threads.execute(() -> serve(client));
            }
        } catch (IOException expected) {
            // The front is closed.
        }
    }

    private void serve(Socket client) {
        try (Socket secure = LoopbackCertificate.secure(client)) {

            InputStream in = new BufferedInputStream(secure.getInputStream());
            while (true) {
                send(answer(ProxiedHttpRequest.read(in)), secure.getOutputStream());
            }
        } catch (IOException expected) {
            // Each connection ends like this.
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } finally {
            open.remove(client);
        }
    }

    private void send(byte[] reply, OutputStream out) throws IOException {
        if (!isPaced) {
            out.write(reply);
            return;
        }
        long readyNanos = System.nanoTime();
        for (int from = 0; from < reply.length; from += PIECE_BYTES) {
            int length = Math.min(PIECE_BYTES, reply.length - from);
            long dueNanos = networkFreeNanos.updateAndGet(
                    free -> Math.max(free, readyNanos) + (long) (1e6 * length / BYTES_PER_MS));
            while (System.nanoTime() < dueNanos) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            out.write(reply, from, length);
        }
    }

    private byte[] answer(ProxiedHttpRequest request) throws IOException, InterruptedException {
        int latencyMs = request.isDynamo() ? TABLE_MS : OTHER_MS;
        Waits before = Objects.requireNonNull(waits.get());
        Thread.sleep(hasLatency ? latencyMs : 0);
        byte[] reply = request.head().startsWith("POST /2015-03-31/") ? INVOKED : replyTo(request);
        gets.addAndGet(request.operation().equals("GetObject") ? 1 : 0);
        bytes.addAndGet((long) request.body().size() + reply.length);
        Waits own = new Waits(before.count() + 1, before.ms() + latencyMs);
        waits.updateAndGet(longest -> longest.ms() > own.ms() ? longest : own);
        return reply;
    }

    private byte[] replyTo(ProxiedHttpRequest request) throws IOException {
        if (!isPaced) {
            return forward(request);
        }
        String key = request.head().lines().findFirst()
                + request.operation()
                + request.header("range")
                + request.body().utf8();
        byte[] reply = replayed.get(key);
        if (reply == null) {
            reply = forward(request);
            replayed.put(key, reply);
        }
        return reply;
    }

    private byte[] forward(ProxiedHttpRequest request) throws IOException {
        try (Socket upstream = new Socket(emulator.getHost(), emulator.getPort())) {
            request.writeAsLast(upstream.getOutputStream());
            String[] reply = new String(upstream.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1)
                    .split("\r\n\r\n", 2);
            String head = reply[0].replaceFirst("^HTTP/1.0", "HTTP/1.1").replaceAll("(?i)\r\nconnection:.*", "");
            boolean hasEnd = head.matches("(?is).*\n(content-length|transfer-encoding):.*");
            return (head + (hasEnd ? "" : "\r\nContent-Length: " + reply[1].length()) + "\r\n\r\n" + reply[1])
                    .getBytes(StandardCharsets.ISO_8859_1);
        }
    }
}
