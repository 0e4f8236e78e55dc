package io.tidemark.maintenance;

import io.tidemark.concurrent.ParallelLoop;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongPredicate;

/** Fills the {@link SegmentDraft}s of a group of partitions, one {@link MergeWindow} after the other. Thread-safe. */
final class BatchCopier {
    private final ObjectStore objects;
    private final BatchLoader loader;
    private final ParallelLoop loop;

    BatchCopier(ObjectStore objects, ParallelLoop loop) {
        this.objects = objects;
        this.loader = new BatchLoader(objects);
        this.loop = loop;
    }

    /**
     * Copies batches until each draft is complete or has failed. If it must stop early, it only finishes the pages that
     * it has begun, so that the work so far can be committed. It also does so if the store throttles or does not
     * answer.
     *
     * @param mustStop gets the number of bytes copied so far
     * @return the number of bytes copied
     */
    long copy(List<SegmentDraft> drafts, long windowBytes, LongPredicate mustStop) {
        long copiedBytes = 0;
        boolean isEnding = false;
        while (true) {
            MergeWindow window = MergeWindow.next(drafts, windowBytes);
            if (window.drafts().isEmpty()) {
                return copiedBytes;
            }
            try {
                Function<List<BatchByteRange>, List<StoredBatch>> load = loaderOf(window);
                loop.forEach(window.drafts(), draft -> draft.copy(window.rangesOf(draft), load));
                copiedBytes += window.batchBytes();
                isEnding |= mustStop.test(copiedBytes);
            } catch (StoreUnavailableException e) {
                for (SegmentDraft draft : drafts) {
                    if (!draft.remaining().isEmpty() && (isEnding || !draft.isBegun())) {
                        draft.fail(e);
                    }
                }
                isEnding = true;
            }
            if (isEnding) {
                drafts.forEach(SegmentDraft::endAfterCurrentPage);
            }
        }
    }

    /**
     * Returns how the drafts get their batches. Each reads its own from a local store, where requests are free. Each
     * also does so if an object cannot be read, so that only the partitions in that object fail.
     */
    private Function<List<BatchByteRange>, List<StoredBatch>> loaderOf(MergeWindow window) {
        if (objects.isLocal()) {
            return loader::load;
        }
        try {
            return window.download(objects);
        } catch (RuntimeException e) {
            if (e instanceof StoreUnavailableException unavailable
                    && (unavailable.kind() == Kind.THROTTLED || unavailable.kind() == Kind.OUTAGE)) {
                throw e;
            }
            return loader::load;
        }
    }
}
