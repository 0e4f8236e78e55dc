package io.tidemark.client;

import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The records of a read. Each loop or stream reads them anew, page by page.
 *
 * <p>A long read fetches one page ahead. If you leave its loop early, that request ends by itself, or with {@link #close}.
 */
public final class Records implements Iterable<TopicRecord>, AutoCloseable {
    private final Supplier<Reader> readers;
    private volatile Reader latest;

    /** The loops since the last success or conflict share this. */
    private volatile AtomicReference<Optional<Witness>> firstLoop = new AtomicReference<>(Optional.empty());

    Records(Supplier<Reader> readers) {
        this.readers = readers;
        this.latest = readers.get();
    }

    @Override
    public Iterator<TopicRecord> iterator() {
        return newReader();
    }

    public Stream<TopicRecord> stream() {
        Reader reader = newReader();
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(reader, Spliterator.ORDERED), false)
                .onClose(reader::close);
    }

    /**
     * Returns a text with which {@code read} or {@code follow} goes on after the last record of the latest loop. It also
     * moves while no record matches. A parallel stream, {@code takeWhile} and {@code sorted} take records that they may not
     * pass on; with them, use {@link TopicRecord#cursor}. If this read is newest first, only another such read takes it.
     */
    public String cursor() {
        return Cursor.textOf(latest.resumable());
    }

    /**
     * Returns for each partition how many offsets the latest loop leaves out, because a transaction is open. It has only
     * those whose records may have times in the range, and is empty until the loop has begun.
     */
    public Map<Integer, Long> heldBack() {
        return latest.heldBack();
    }

    /** Returns how many records the latest loop has left out so far, because it could not parse or compare them. */
    public long uncompared() {
        return latest.uncompared();
    }

    /** Ends the latest loop, and its request. Any thread may call it. */
    @Override
    public void close() {
        latest.close();
    }

    Condition.Basis asBasis() {
        return new Condition.Basis() {
            @Override
            public Condition conditionFor(Condition.Target target) {
                return latest.witness().conditionFor(target);
            }

            @Override
            public void settle() {
                firstLoop = new AtomicReference<>(Optional.empty());
            }
        };
    }

    private Reader newReader() {
        Reader reader = readers.get();
        reader.witness().firstLoop = firstLoop;
        latest = reader;
        return reader;
    }
}
