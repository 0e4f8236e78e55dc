package io.tidemark.maintenance;

import io.tidemark.common.Bytes;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchByteRange.BatchSource;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.ObjectStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Function;

/**
 * The batches that a merge copies next: the oldest remaining ones of all partitions in its group. Neighbouring
 * partitions lie side by side in an object, so one ranged get for each object serves them all.
 */
final class MergeWindow {
    /** Limits the requests in flight. Four batch reads get this many small objects. */
    static final int MAX_OBJECTS = 400;

    /** A get passes over the batches of other partitions up to this part of a window: 512 KiB cost as much as a request. */
    private static final int GAPS_PER_WINDOW = 32;

    /** Limits the memory for ranges of tiny batches. */
    private static final int MAX_RANGES = 16_384;

    private final Map<SegmentDraft, List<BatchByteRange>> ranges = new LinkedHashMap<>();

    /** For each object key, the parts of the object that cover all of its ranges. Usually there is one. */
    private final Map<String, List<ObjectRange>> spans = new LinkedHashMap<>();

    private int spanCount;
    private long spanBytes;
    private long batchBytes;
    private int rangeCount;

    /** A reference of a draft, at {@code index} among its remaining ones. */
    private record Candidate(SegmentDraft draft, int index, long timeMs, BatchByteRange range) {
        static final Comparator<Candidate> OLDEST_FIRST = Comparator.comparingLong(Candidate::timeMs)
                .thenComparing(Candidate::objectKey)
                .thenComparingLong(Candidate::position);

        static Optional<Candidate> of(SegmentDraft draft, int index) {
            List<BatchReferenceWithOffset> remaining = draft.remaining();
            if (index == remaining.size()) {
                return Optional.empty();
            }
            BatchReferenceWithOffset next = remaining.get(index);
            return Optional.of(new Candidate(draft, index, next.reference().timeMs(), BatchByteRange.of(next)));
        }

        long position() {
            return range.source() instanceof BatchSource.Stored stored ? stored.position() : 0;
        }

        String objectKey() {
            return range.source() instanceof BatchSource.Stored stored ? stored.objectKey() : "";
        }
    }

    private MergeWindow() {}

    /** Chooses the next batches. A window exceeds {@code maxBytes} only if its first reference does. */
    static MergeWindow next(List<SegmentDraft> drafts, long maxBytes) {
        MergeWindow window = new MergeWindow();
        Queue<Candidate> candidates = new PriorityQueue<>(Candidate.OLDEST_FIRST);
        drafts.forEach(draft -> Candidate.of(draft, 0).ifPresent(candidates::add));
        while (!candidates.isEmpty()) {
            Candidate oldest = candidates.remove();
            if (!window.add(oldest, maxBytes)) {
                break;
            }
            Candidate.of(oldest.draft(), oldest.index() + 1).ifPresent(candidates::add);
        }
        return window;
    }

    private boolean add(Candidate candidate, long maxBytes) {
        BatchByteRange range = candidate.range();
        boolean fits = rangeCount < MAX_RANGES
                && (!(range.source() instanceof BatchSource.Stored stored)
                        || cover(new ObjectRange(stored.objectKey(), stored.position(), range.sizeBytes()), maxBytes));
        if (fits) {
            ranges.computeIfAbsent(candidate.draft(), _ -> new ArrayList<>()).add(range);
            rangeCount++;
            batchBytes += range.sizeBytes();
        }
        return fits;
    }

    /**
     * Extends the span of an object, if the window has room. A new object may only begin in the first half of the
     * window. So the rest of it usually fits too, and the next window need not read it again.
     */
    private boolean cover(ObjectRange part, long maxBytes) {
        List<ObjectRange> ofObject = spans.getOrDefault(part.key(), new ArrayList<>());
        Optional<ObjectRange> known = ofObject.stream()
                .filter(old -> union(old, part).length() - old.length() - part.length() <= maxBytes / GAPS_PER_WINDOW)
                .findFirst();
        ObjectRange span = known.map(old -> union(old, part)).orElse(part);
        long newBytes =
                spanBytes + span.length() - known.map(ObjectRange::length).orElse(0);
        boolean mayBegin = spanCount < MAX_OBJECTS && spanBytes < maxBytes / 2;
        if (!spans.isEmpty() && (newBytes > maxBytes || (ofObject.isEmpty() && !mayBegin))) {
            return false;
        }
        known.ifPresentOrElse(ofObject::remove, () -> spanCount++);
        ofObject.add(span);
        spans.put(span.key(), ofObject);
        spanBytes = newBytes;
        return true;
    }

    private static ObjectRange union(ObjectRange one, ObjectRange other) {
        long from = Math.min(one.position(), other.position());
        long to = Math.max(one.position() + one.length(), other.position() + other.length());
        return new ObjectRange(one.key(), from, Math.toIntExact(to - from));
    }

    /** Returns the drafts that have batches in this window. If there are none, all drafts are complete. */
    List<SegmentDraft> drafts() {
        return List.copyOf(ranges.keySet());
    }

    List<BatchByteRange> rangesOf(SegmentDraft draft) {
        return Objects.requireNonNull(ranges.get(draft));
    }

    long batchBytes() {
        return batchBytes;
    }

    /** Reads each span once. The returned function works like {@link BatchLoader#load}, without any request. */
    Function<List<BatchByteRange>, List<StoredBatch>> download(ObjectStore objects) {
        List<ObjectRange> wanted = spans.values().stream().flatMap(List::stream).toList();
        List<Optional<Bytes>> contents;
        try {
            contents = objects.getAll(wanted);
        } catch (CorruptBatchException _) {
            // A local store refuses a damaged object. Let each partition read alone, so that only its users fail.
            return new BatchLoader(objects)::load;
        }
        Map<ObjectRange, Bytes> found = new HashMap<>();
        for (int i = 0; i < wanted.size(); i++) {
            ObjectRange span = wanted.get(i);
            contents.get(i).ifPresent(content -> found.put(span, content));
        }
        return own -> own.stream()
                .flatMap(range -> BatchLoader.split(range, copyOf(range, found)).stream())
                .toList();
    }

    /** Returns the bytes of the range in a buffer into which the base offsets can be written. */
    private ByteBuffer copyOf(BatchByteRange range, Map<ObjectRange, Bytes> found) {
        Bytes bytes = switch (range.source()) {
            case BatchSource.Stored stored -> {
                ObjectRange span = Objects.requireNonNull(spans.get(stored.objectKey())).stream()
                        .filter(each -> each.position() <= stored.position()
                                && stored.position() + range.sizeBytes() <= each.position() + each.length())
                        .findFirst()
                        .orElseThrow();
                Bytes content = Optional.ofNullable(found.get(span))
                        .orElseThrow(
                                () -> new StalePartitionHeadException("object " + stored.objectKey() + " is missing"));
                yield content.part(stored.position() - span.position(), range.sizeBytes());
            }
            case BatchSource.GeneratedMarker generated -> generated.marker().bytes();
        };
        return ByteBuffer.allocate(bytes.size()).put(bytes.asByteBuffer()).flip();
    }
}
