package io.tidemark.server.kafka.network;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Reads a Produce request piece by piece, and keeps everything but its records. Kafka's parser cannot do that: it needs
 * the whole request in memory.
 */
final class ProduceOutlineReader {
    /** The limit for what is kept. It is enough for 2,000 partitions. */
    private static final int MAX_OUTLINE_BYTES = 16 << 10;

    /** After this many reads, the other connections get their turn. */
    private static final int MAX_READS = 64;

    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 13;
    private static final int TOPIC_ID_BYTES = 16;

    private final ByteArrayOutputStream outline = new ByteArrayOutputStream();

    /** The parts of the request that come next. A step may add further steps at the front. */
    private final Deque<Runnable> steps = new ArrayDeque<>();

    private int unread;
    private short version;
    private boolean isFlexible;

    // What the current step waits for.
    private int wanted;
    private boolean isKept;

    /** The last four bytes that were read, as a big-endian number. */
    private int last;

    ProduceOutlineReader(int sizeBytes) {
        this.unread = sizeBytes;
        next(() -> keep(Short.BYTES), this::checkKey, () -> keep(Short.BYTES), this::request);
    }

    /**
     * Reads what the socket has. Returns the request with empty records once all of it was read.
     *
     * @throws InvalidReceiveException if the request is no valid Produce request
     */
    Optional<ByteBuffer> read(ReadableByteChannel socket, ByteBuffer scratch) throws IOException {
        for (int reads = 0; ; reads++) {
            while (wanted == 0 && !steps.isEmpty()) {
                steps.removeFirst().run();
            }
            if (wanted == 0) {
                require(unread == 0);
                return Optional.of(ByteBuffer.wrap(outline.toByteArray()));
            }
            require(wanted > 0 && wanted <= unread && outline.size() <= MAX_OUTLINE_BYTES);
            int count =
                    reads < MAX_READS ? socket.read(scratch.clear().limit(Math.min(wanted, scratch.capacity()))) : 0;
            if (count < 0) {
                throw new EOFException();
            }
            if (count == 0) {
                return Optional.empty();
            }
            consume(scratch.flip());
        }
    }

    private void consume(ByteBuffer bytes) {
        wanted -= bytes.remaining();
        unread -= bytes.remaining();
        if (!isKept) {
            bytes.position(Math.max(0, bytes.limit() - Integer.BYTES));
        }
        while (bytes.hasRemaining()) {
            byte next = bytes.get();
            last = (last << Byte.SIZE) | Byte.toUnsignedInt(next);
            if (isKept) {
                outline.write(next);
            }
        }
    }

    private void checkKey() {
        require((short) last == ApiKeys.PRODUCE.id);
    }

    private void request() {
        version = (short) last;
        require(ApiKeys.PRODUCE.isVersionSupported(version));
        isFlexible = ApiKeys.PRODUCE.requestHeaderVersion(version) > 1;
        Runnable correlationId = () -> keep(Integer.BYTES);
        Runnable acksAndTimeout = () -> keep(Short.BYTES + Integer.BYTES);
        next(
                correlationId,
                this::plainString,
                this::tags,
                this::string,
                acksAndTimeout,
                () -> array(this::topic),
                this::tags);
    }

    private void topic() {
        Runnable nameOrId = version >= FIRST_VERSION_WITH_TOPIC_IDS ? () -> keep(TOPIC_ID_BYTES) : this::string;
        next(nameOrId, () -> array(this::partition), this::tags);
    }

    private void partition() {
        next(() -> keep(Integer.BYTES), this::records, this::tags);
    }

    private void records() {
        // The length 0. A flexible version adds 1 to each length.
        outline.writeBytes(isFlexible ? new byte[] {1} : new byte[Integer.BYTES]);
        length(false, length -> take(Math.max(0, length), false));
    }

    private void string() {
        if (isFlexible) {
            length(true, length -> keep(Math.max(0, length)));
        } else {
            plainString();
        }
    }

    private void plainString() {
        next(() -> keep(Short.BYTES), () -> keep(Math.max(0, (short) last)));
    }

    private void tags() {
        if (isFlexible) {
            Runnable tag = () -> next(() -> varint(true, 0, 0, _ -> {}), () -> varint(true, 0, 0, this::keep));
            varint(true, 0, 0, count -> repeat(count, tag));
        }
    }

    private void array(Runnable element) {
        length(true, count -> repeat(count, element));
    }

    private void repeat(int count, Runnable element) {
        if (count > 0) {
            next(element, () -> repeat(count - 1, element));
        }
    }

    private void length(boolean keeps, IntConsumer then) {
        if (isFlexible) {
            varint(keeps, 0, 0, value -> then.accept(value - 1));
        } else {
            next(() -> take(Integer.BYTES, keeps), () -> then.accept(last));
        }
    }

    private void varint(boolean keeps, int before, int shift, IntConsumer then) {
        require(shift < Integer.SIZE);
        next(() -> take(1, keeps), () -> {
            int value = before | ((last & 0x7F) << shift);
            if ((last & 0x80) == 0) {
                then.accept(value);
            } else {
                varint(keeps, value, shift + 7, then);
            }
        });
    }

    private void keep(int count) {
        require(count <= MAX_OUTLINE_BYTES);
        take(count, true);
    }

    private void take(int count, boolean keeps) {
        wanted = count;
        isKept = keeps;
    }

    private void next(Runnable... inOrder) {
        for (int i = inOrder.length - 1; i >= 0; i--) {
            steps.addFirst(inOrder[i]);
        }
    }

    private static void require(boolean isValid) {
        if (!isValid) {
            throw new InvalidReceiveException(
                    "the request is too large, and is not a Produce request that can be rejected" + " with an error");
        }
    }
}
