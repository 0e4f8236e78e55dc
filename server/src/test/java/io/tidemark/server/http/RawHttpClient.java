package io.tidemark.server.http;

import io.tidemark.store.ConditionWaiter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * HTTP client that writes raw bytes to a socket, so that tests can send invalid HTTP. Reads the response until the
 * server closes the connection.
 */
public final class RawHttpClient {
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3}) ");
    private static final int TIMEOUT_MS = (int) ConditionWaiter.PATIENCE.toMillis();
    private static final int SILENCE_MS = 100;
    private static final int READ_BYTES = 8192;

    private final URI url;

    public RawHttpClient(URI url) {
        this.url = url;
    }

    /** Sends a complete request and reads the response. The request must ask the server to close the connection. */
    public RawResponse send(String latin1) throws IOException {
        return send(latin1, TIMEOUT_MS, false);
    }

    /** Sends a part of a request, and then closes the sending side of the connection. */
    RawResponse sendPart(String latin1) throws IOException {
        return send(latin1, TIMEOUT_MS, true);
    }

    /**
     * Sends a request that may be invalid or incomplete. The server may never answer such a request, so this method
     * waits only briefly for a response.
     */
    public RawResponse sendDamaged(String latin1) throws IOException {
        return send(latin1, SILENCE_MS, false);
    }

    private RawResponse send(String latin1, int timeoutMs, boolean end) throws IOException {
        byte[] bytes = latin1.getBytes(StandardCharsets.ISO_8859_1);
        try (Socket socket = new Socket(InetAddress.getByName(url.getHost()), url.getPort())) {
            socket.setSoTimeout(timeoutMs);
            try {
                OutputStream out = socket.getOutputStream();
                out.write(bytes);
                out.flush();
                if (end) {
                    socket.shutdownOutput();
                }
            } catch (SocketException _) {
                // The server closed the connection before it had read all bytes. It may still have sent a response,
                // which is read below.
            }
            return new RawResponse(read(socket));
        }
    }

    private static String read(Socket socket) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        byte[] buffer = new byte[READ_BYTES];
        try {
            int count = socket.getInputStream().read(buffer);
            while (count >= 0) {
                all.write(buffer, 0, count);
                count = socket.getInputStream().read(buffer);
            }
        } catch (SocketTimeoutException e) {
            if (socket.getSoTimeout() == TIMEOUT_MS) {
                throw e;
            }
        } catch (SocketException _) {
            // The server reset the connection. Use the bytes received so far as the response.
        }
        return all.toString(StandardCharsets.ISO_8859_1);
    }

    /** All bytes that the server sent; empty if it closed the connection without a response. */
    public record RawResponse(String text) {
        /** Returns the HTTP status, skipping {@code 100 Continue}. Returns empty if there is no response. */
        public OptionalInt status() {
            Matcher status = STATUS.matcher(text);
            OptionalInt last = OptionalInt.empty();
            while (status.find() && last.orElse(100) == 100) {
                last = OptionalInt.of(Integer.parseInt(status.group(1)));
            }
            return last;
        }

        public Optional<String> body() {
            int end = text.indexOf("\r\n\r\n");
            return end < 0 ? Optional.empty() : Optional.of(text.substring(end + "\r\n\r\n".length()));
        }
    }
}
