package io.tidemark.server.kafka.network;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.network.InvalidReceiveException;

/**
 * Passes on the requests of one connection, but drops the records of a Produce request that is too large for the
 * memory. What is left names its partitions, so the server can refuse them. A Kafka broker closes the connection
 * instead, and the producer then sends the same request until it times out.
 *
 * <p>Such a request is passed on as {@link #MARK}, its original size, and then the request without records.
 */
final class OversizedProduceFilter {
    /** Stands where a request has its API key. No API has a negative key. */
    private static final short MARK = Short.MIN_VALUE;

    private static final int SKIP_BUFFER_BYTES = 64 << 10;

    /** Receives the dropped bytes, which nobody reads. */
    private static final ByteBuffer SKIPPED = ByteBuffer.allocateDirect(SKIP_BUFFER_BYTES);

    private final int maxRequestBytes;
    private final ByteBuffer size = ByteBuffer.allocate(Integer.BYTES);

    /** Bytes that are passed on before any further byte of the socket. */
    private ByteBuffer ready = ByteBuffer.allocate(0);

    /** How many bytes of the current request are still in the socket. */
    private int unread;

    private Optional<ProduceOutlineReader> oversized = Optional.empty();

    OversizedProduceFilter(int maxRequestBytes) {
        this.maxRequestBytes = maxRequestBytes;
    }

    /** If this filter has dropped the records of a request, reads the mark and returns the request's original size. */
    static OptionalInt readOriginalSize(ByteBuffer request) {
        if (request.getShort(0) != MARK) {
            return OptionalInt.empty();
        }
        request.position(Short.BYTES);
        return OptionalInt.of(request.getInt());
    }

    /** Returns whether {@link #read} has bytes although the socket may have none. */
    boolean hasBytesReady() {
        return ready.hasRemaining();
    }

    /** Works like {@link ReadableByteChannel#read} on a socket that does not block. */
    int read(ReadableByteChannel socket, ByteBuffer target) throws IOException {
        if (!ready.hasRemaining() && unread == 0 && oversized.isEmpty()) {
            if (socket.read(size) < 0) {
                return -1;
            }
            if (size.hasRemaining()) {
                return 0;
            }
            startRequest();
        }
        if (oversized.isPresent() && !readOversized(socket, oversized.get())) {
            return 0;
        }
        if (ready.hasRemaining()) {
            return move(ready, target);
        }
        // Kafka's selector asks for exactly the rest of the request.
        int count = socket.read(target);
        unread -= Math.max(0, count);
        return count;
    }

    /** Moves as many bytes as fit, and returns their number. */
    static int move(ByteBuffer source, ByteBuffer target) {
        int count = Math.min(source.remaining(), target.remaining());
        target.put(source.slice(source.position(), count));
        source.position(source.position() + count);
        return count;
    }

    private void startRequest() {
        unread = size.getInt(0);
        size.clear();
        if (unread <= 0) {
            throw new InvalidReceiveException("a request cannot have " + unread + " bytes");
        }
        if (unread > maxRequestBytes) {
            oversized = Optional.of(new ProduceOutlineReader(unread));
        } else {
            ready = size.duplicate();
        }
    }

    /** Reads what the socket has of the request, and returns whether that was all of it. */
    private boolean readOversized(ReadableByteChannel socket, ProduceOutlineReader request) throws IOException {
        Optional<ByteBuffer> outline = request.read(socket, SKIPPED.duplicate());
        outline.ifPresent(bytes -> {
            int length = Short.BYTES + Integer.BYTES + bytes.remaining();
            ready = ByteBuffer.allocate(Integer.BYTES + length)
                    .putInt(length)
                    .putShort(MARK)
                    .putInt(unread)
                    .put(bytes)
                    .flip();
            unread = 0;
            oversized = Optional.empty();
        });
        return outline.isPresent();
    }
}
