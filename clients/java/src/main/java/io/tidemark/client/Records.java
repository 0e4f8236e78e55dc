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
     * Returns a string with which {@code read} or {@code follow} resumes after the last record of the latest loop. It
     * also advances while no record matches. A parallel stream, {@code takeWhile} and {@code sorted} take records that
     * they may not pass on; with them, use {@link TopicRecord#cursor}. The cursor of a newest-first read is only valid
     * for another newest-first read.
     */
    public String cursor() {
        return Cursor.textOf(latest.resumable());
    }

    /**
     * Returns for each partition how many offsets the latest loop omits because a transaction is open. It includes only
     * partitions whose omitted records may be in the time range, and is empty until the loop has begun.
     */
    public Map<Integer, Long> heldBack() {
        return latest.heldBack();
    }

    /** Returns how many records the latest loop has skipped so far, because it could not parse or compare them. */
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
