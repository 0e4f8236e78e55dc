package io.tidemark.store.aws;

import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * HTTP proxy between the AWS SDK and S3 or DynamoDB. Tests use it to make requests fail, and to see which requests the
 * SDK has sent. Each connection serves one request. Thread-safe.
 */
public final class FaultProxy implements AutoCloseable {
    private final URI store;
    private final ServerSocket server;
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "fault-proxy");
        thread.setDaemon(true);
        return thread;
    });
    private final AtomicReference<Function<String, AwsConnectionFault>> faults =
            new AtomicReference<>(_ -> AwsConnectionFault.NONE);
    private final List<ProxiedHttpRequest> sent = new CopyOnWriteArrayList<>();
    private final List<String> reached = new CopyOnWriteArrayList<>();
    private final AtomicInteger running = new AtomicInteger();
    private volatile Predicate<String> holdsNext = _ -> false;
    private final AtomicReference<CountDownLatch> release = new AtomicReference<>(new CountDownLatch(1));

    public FaultProxy(URI store) {
        this.store = store;
        try {
            this.server = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        threads.execute(this::accept);
    }

    public URI uri() {
        return URI.create((AwsTestEndpoint.USES_TLS ? "https" : "http") + "://127.0.0.1:" + server.getLocalPort());
    }

    /**
     * Injects faults into all later requests. The function gets the name of the requested operation, such as
     * {@code PutObject}, and returns the fault for this request.
     */
    void inject(Function<String, AwsConnectionFault> faultOfOperation) {
        faults.set(faultOfOperation);
        holdsNext = _ -> false;
    }

    /**
     * Injects the fault into the next request of this operation, such as {@code PutObject}. All other requests work
     * normally.
     */
    void injectOnce(String operation, AwsConnectionFault fault) {
        AtomicReference<AwsConnectionFault> next = new AtomicReference<>(fault);
        inject(asked -> asked.equals(operation) ? next.getAndSet(AwsConnectionFault.NONE) : AwsConnectionFault.NONE);
        holdsNext = asked -> asked.equals(operation) && next.get().isLate();
    }

    /** Denies each request of this operation, as AWS does without a permission. */
    public void deny(String operation) {
        inject(asked -> asked.equals(operation) ? AwsConnectionFault.DENIED : AwsConnectionFault.NONE);
    }

    /**
     * Has the effect of a kill: one request is executed without a reply, and no later one gets through.
     *
     * @param number which of the selected requests is the last; 1 for the first one
     * @return says whether that request has come
     */
    public BooleanSupplier denyAllAfter(Predicate<String> selected, int number) {
        AtomicInteger count = new AtomicInteger();
        inject(operation -> {
            if (count.get() >= number) {
                return AwsConnectionFault.DENIED;
            }
            return selected.test(operation) && count.incrementAndGet() == number
                    ? AwsConnectionFault.DROPPED_REPLY
                    : AwsConnectionFault.NONE;
        });
        return () -> count.get() >= number;
    }

    /** Returns whether {@link #injectOnce} will delay the next request of this operation. */
    boolean holdsNext(String operation) {
        return holdsNext.test(operation);
    }

    /** Returns how many requests the SDK has sent for this operation, including retries. */
    int sent(String operation) {
        return requests(operation).size();
    }

    /** Returns the requests that the SDK has sent for this operation, in order and including retries. */
    List<ProxiedHttpRequest> requests(String operation) {
        return sent.stream()
                .filter(request -> request.operation().equals(operation))
                .toList();
    }

    /** Returns how many requests of this operation have passed the proxy and were executed by the store. */
    int reached(String operation) {
        return (int) reached.stream().filter(operation::equals).count();
    }

    /**
     * Sends the requests and replies that the proxy has held back to simulate delays. Then waits until the proxy has
     * handled all requests.
     */
    void releaseLate() {
        awaitAccepted();
        release.getAndSet(new CountDownLatch(1)).countDown();
        ConditionWaiter.holds("no request is running", () -> running.get() == 0);
    }

    /**
     * Waits until the proxy has accepted all pending connections. Opens one more connection, and waits until the proxy
     * closes it. The proxy accepts connections in order, so it has then accepted all earlier ones.
     */
    private void awaitAccepted() {
        try (Socket last = new Socket(server.getInetAddress(), server.getLocalPort())) {
            last.shutdownOutput();
            last.getInputStream().readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops injecting faults, and deletes the list of recorded requests. */
    public void reset() {
        inject(_ -> AwsConnectionFault.NONE);
        sent.clear();
        reached.clear();
    }

    @Override
    public void close() {
        try {
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            threads.shutdownNow();
        }
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                Socket client = server.accept();
                running.incrementAndGet();
                CountDownLatch released = release.get();
                threads.execute(() -> serve(client, released));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void serve(Socket accepted, CountDownLatch released) {
        try (accepted) {
            Socket client = AwsTestEndpoint.USES_TLS ? LoopbackCertificate.secure(accepted) : accepted;
            ProxiedHttpRequest request = ProxiedHttpRequest.read(client.getInputStream());
            String operation = request.operation();
            sent.add(request);
            AwsConnectionFault fault = faults.get().apply(operation);
            if (fault == AwsConnectionFault.LATE_REQUEST) {
                released.await();
            }
            byte[] reply = fault.reachesStore() ? forward(request) : new byte[0];
            if (fault == AwsConnectionFault.LATE_REPLY) {
                released.await();
            }
            reply(client, request, fault, reply);
        } catch (IOException disconnected) {
            // Expected: an injected fault made the client time out and close the connection.
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } finally {
            running.decrementAndGet();
        }
    }

    private byte[] forward(ProxiedHttpRequest request) throws IOException {
        try (Socket upstream = new Socket(store.getHost(), store.getPort())) {
            request.writeAsLast(upstream.getOutputStream());
            byte[] reply = upstream.getInputStream().readAllBytes();
            reached.add(request.operation());
            return reply;
        }
    }

    private static void reply(Socket client, ProxiedHttpRequest request, AwsConnectionFault fault, byte[] reply)
            throws IOException {
        switch (fault) {
            case RESET -> client.setSoLinger(true, 0);
            case DROPPED_REPLY, LATE_REQUEST -> client.shutdownOutput();
            case CUT_REPLY -> {
                send(client, Arrays.copyOf(reply, middle(reply)));
                client.setSoLinger(true, 0);
            }
            case NONE, LATE_REPLY -> send(client, reply);
            default -> send(client, error(request, fault));
        }
    }

    /** Returns the middle of the reply's body. If it has no body, returns the middle of its headers. */
    private static int middle(byte[] reply) {
        int body = new String(reply, StandardCharsets.ISO_8859_1).indexOf("\r\n\r\n") + 4;
        return body < reply.length ? (body + reply.length) / 2 : reply.length / 2;
    }

    private static void send(Socket client, byte[] reply) throws IOException {
        client.getOutputStream().write(reply);
        client.getOutputStream().flush();
    }

    private static byte[] error(ProxiedHttpRequest request, AwsConnectionFault fault) {
        boolean dynamo = request.isDynamo();
        return switch (fault) {
            case ERROR_500, ERROR_500_AFTER_EFFECT ->
                dynamo ? error(request, 500, "InternalServerError") : error(request, 500, "InternalError");
            case ERROR_503 -> error(request, 503, "ServiceUnavailable");
            case THROTTLED ->
                dynamo
                        ? error(request, 400, "ProvisionedThroughputExceededException")
                        : error(request, 503, "SlowDown");
            case DENIED -> dynamo ? error(request, 400, "AccessDeniedException") : error(request, 403, "AccessDenied");
            case MISSING ->
                dynamo ? error(request, 400, "ResourceNotFoundException") : error(request, 404, "NoSuchBucket");
            case OTHER_REGION ->
                dynamo ? error(request, 400, "ResourceNotFoundException") : error(request, 301, "PermanentRedirect");
            default -> throw new IllegalArgumentException(fault + " is not an error reply");
        };
    }

    private static byte[] error(ProxiedHttpRequest request, int status, String code) {
        String body = request.isDynamo()
                ? "{\"__type\":\"com.amazonaws.dynamodb.v20120810#" + code + "\",\"message\":\"injected\"}"
                : "<?xml version=\"1.0\"?><Error><Code>" + code + "</Code><Message>injected</Message></Error>";
        String head = "HTTP/1.1 " + status + " Injected\r\nContent-Type: "
                + (request.isDynamo() ? "application/x-amz-json-1.0" : "application/xml")
                + "\r\nContent-Length: " + body.length() + "\r\nConnection: close\r\n\r\n";
        String reply = request.operation().equals("HeadObject") ? head : head + body;
        return reply.getBytes(StandardCharsets.UTF_8);
    }
}
