package io.tidemark.client;

import io.tidemark.client.NewRecord.Encoded;
import io.tidemark.client.NewRecord.Encoding;
import io.tidemark.client.transport.Cluster;
import io.tidemark.client.transport.LineWriter.Line;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes records in the background, many in each request. Thread-safe.
 *
 * <p>It stops at the first record that is not stored. Each later call then throws a {@link WriteException}.
 */
public final class Producer implements AutoCloseable {
    private static final int BUFFER_BYTES = 8 << 20;

    /** What a record needs in the buffer beside its content. */
    private static final int OBJECT_BYTES = 200;

    private static final int FULL_BATCH_BYTES = Writer.BATCH_BYTES + Writer.MAX_RECORDS * OBJECT_BYTES;

    /** The producers that have records in their buffer. */
    private static final Set<Producer> BUSY = ConcurrentHashMap.newKeySet();

    private final Writer writer;
    private final Encoding encoding;
    private final Duration linger;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition due = lock.newCondition();
    private final Condition progressed = lock.newCondition();
    private final Deque<Line> waiting = new ArrayDeque<>();
    private long bufferedBytes;
    private long taken;
    private long finished;
    private long flushUpTo;
    private boolean isSending;
    private boolean isClosed;

    Producer(Writer writer, Encoding encoding, Duration linger) {
        this.writer = writer;
        this.encoding = encoding;
        this.linger = linger;
    }

    /** Adds a value or a {@link NewRecord} to the buffer, and blocks while that is full. It is stored after a flush. */
    public void send(@Nullable Object value) {
        Encoded encoded = NewRecord.of(value).encode(encoding);
        lock.lock();
        try {
            while (bufferedBytes >= BUFFER_BYTES) {
                progressed.awaitUninterruptibly();
            }
            if (writer.cause().isPresent()) {
                flush();
            }
            if (isClosed) {
                throw new TidemarkException("The producer is closed.");
            }
            waiting.add(encoded.numbered(taken++));
            bufferedBytes += encoded.size() + OBJECT_BYTES;
            if (!isSending) {
                // The thread ends when the buffer is empty. It is no daemon, so the end of main drops no records.
                Thread sender = new Thread(this::sendAll, "tidemark-producer");
                sender.setDaemon(false);
                sender.start();
                isSending = true;
                BUSY.add(this);
            } else if (bufferedBytes >= FULL_BATCH_BYTES) {
                due.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    public void send(@Nullable Object value, @Nullable Object key) {
        send(NewRecord.of(value).key(key));
    }

    /** Returns when each record that was sent before is stored. */
    public void flush() {
        lock.lock();
        try {
            long end = taken;
            flushUpTo = end;
            due.signal();
            while (finished < (writer.cause().isPresent() ? taken : end)) {
                progressed.awaitUninterruptibly();
            }
            writer.throwFailure(taken);
        } finally {
            lock.unlock();
        }
    }

    /** Flushes, and refuses further records. */
    @Override
    public void close() {
        lock.lock();
        try {
            isClosed = true;
            flush();
        } finally {
            lock.unlock();
        }
    }

    /** Returns when each producer of these connections has stored or failed what it has now. */
    static void flushAll(Predicate<Cluster> connections) {
        for (Producer producer : List.copyOf(BUSY)) {
            try {
                if (connections.test(producer.writer.api())) {
                    producer.flush();
                }
            } catch (WriteException _) {
                // The producer has logged it.
            }
        }
    }

    private void sendAll() {
        for (List<Line> batch = nextAfter(List.of()); !batch.isEmpty(); batch = nextAfter(batch)) {
            boolean wasSound = writer.cause().isEmpty();
            writer.store(batch);
            if (wasSound) {
                writer.cause()
                        .ifPresent(cause -> Api.LOG.log(Level.WARNING, "The producer has stopped: " + cause.message()));
            }
        }
    }

    /**
     * Frees the buffer space of a finished batch. Returns the next one when it is due, or none if the buffer is empty.
     */
    private List<Line> nextAfter(List<Line> done) {
        lock.lock();
        try {
            finished += done.size();
            bufferedBytes -= Writer.sizeOf(done) + (long) done.size() * OBJECT_BYTES;
            progressed.signalAll();
            if (waiting.isEmpty()) {
                isSending = false;
                BUSY.remove(this);
                return List.of();
            }
            for (long nanos = linger.toNanos();
                    nanos > 0 && flushUpTo <= finished && bufferedBytes < FULL_BATCH_BYTES; ) {
                nanos = due.awaitNanos(nanos);
            }
            return writer.take(waiting);
        } catch (InterruptedException _) {
            // Only the wait ends. The records must still be sent.
            return writer.take(waiting);
        } finally {
            lock.unlock();
        }
    }
}
