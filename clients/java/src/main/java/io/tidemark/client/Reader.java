package io.tidemark.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.page.Page;
import io.tidemark.client.page.ReadRecord;
import io.tidemark.client.page.UncomparedSum;
import io.tidemark.wire.LostOffsets;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Reads a time range page by page, or follows a topic. Other threads may only close it, or ask for its position. */
final class Reader implements Iterator<TopicRecord> {
    private static final int PAUSE_MS = 1000;

    private final Pages pages;
    private final Form form;
    private final Query query;
    private final boolean follows;
    private final boolean canResume;
    private final Witness witness;
    private volatile Supplier<Cursor> position;
    private Optional<Current> page = Optional.empty();
    /** How many records of the page are done. */
    private int done;

    private long left;
    private boolean knowsTheEnd;
    /** How many records were not new. Backwards, only those since the last new one count. */
    private long skipped;

    private int pagesWithRecords;
    private volatile Map<Integer, Long> heldBack = Map.of();
    private final AtomicLong uncompared = new AtomicLong();

    private record Current(Cursor start, Page page, PageCursors cursors) {}

    Reader(Pages pages, Cursor start, Form form, Query query, boolean follows) {
        this.pages = pages;
        this.form = form;
        this.query = query;
        this.follows = follows;
        this.canResume = follows || (start.canResume() && !query.isSplit());
        this.witness = new Witness(start, query.isSplit());
        this.position = () -> start;
        this.left = start.hasEnded() ? 0 : query.maxRecords();
    }

    /** Gives the cursor after the last record that {@link #next} has given. */
    Optional<Supplier<Cursor>> resumable() {
        return canResume ? Optional.of(position) : Optional.empty();
    }

    /** Returns the start, with "latest" replaced by the present end. The page there is always empty. */
    Cursor fixedStart() {
        Cursor start = position.get();
        return start.isLatest()
                ? pages.fetch(request(start, Long.MAX_VALUE), /* mayWait= */ false, /* mayBeBinary= */ false)
                        .map(end -> start.at(end.nextToken(), true))
                        .orElse(start)
                : start;
    }

    Map<Integer, Long> heldBack() {
        return heldBack;
    }

    long uncompared() {
        return uncompared.get();
    }

    Witness witness() {
        return witness;
    }

    void close() {
        pages.close();
    }

    @Override
    public boolean hasNext() {
        while (left > 0 && !pages.isClosed()) {
            if (advanceInPage()) {
                return true;
            }
            if (!turnPage()) {
                break;
            }
        }
        pages.close();
        return false;
    }

    @Override
    public TopicRecord next() {
        // A close from another thread must not take back what hasNext has promised.
        boolean isOnRecord = false;
        if (left > 0) {
            isOnRecord = advanceInPage();
        }
        if (!isOnRecord && !hasNext()) {
            throw new NoSuchElementException();
        }
        Current current = page.orElseThrow();
        ReadRecord fields = current.page().records().get(done);
        moveTo(current.cursors(), done + 1);
        left--;
        if (current.start().isBackward()) {
            skipped = 0;
        }
        witness.hasGivenARecord = true;
        return new TopicRecord(current.start().topic(), fields, form, resumable());
    }

    private void moveTo(PageCursors cursors, int count) {
        done = count;
        position = () -> cursors.after(count);
    }

    /** Skips the records that were already returned. Returns false at the end of the page, or if there is none. */
    private boolean advanceInPage() {
        if (page.isEmpty()) {
            return false;
        }
        Current current = page.get();
        for (; done < current.page().records().size(); moveTo(current.cursors(), done + 1)) {
            ReadRecord fields = current.page().records().get(done);
            int partition = fields.partition();
            long offset = fields.offset();
            if (offset < current.start().unseenFrom(partition)
                    || offset >= current.start().unseenTo(partition)) {
                skipped++;
            } else if (fields.isTooLarge()) {
                lose(
                        current.start(),
                        partition,
                        offset,
                        offset + 1,
                        "are too large for HTTP, and only a Kafka client can read them");
            } else {
                return true;
            }
        }
        return false;
    }

    /** Returns false at the end. An empty page is not the end. */
    private boolean turnPage() {
        Cursor start = position.get();
        if (page.isPresent()) {
            if (start.token().isEmpty() || start.hasEnded() || (start.isCaughtUp() && knowsTheEnd && !follows)) {
                witness.hasEnded = true;
                return false;
            }
            if (start.isCaughtUp() && follows) {
                pages.pause(Duration.ofMillis(
                        page.get().page().fields().retryAfterMs().orElse(PAUSE_MS)));
            }
        }
        knowsTheEnd |= start.isCaughtUp();
        ObjectNode request = request(start, left);
        page.ifPresent(
                last -> pages.splits().offer(last.page(), request, start.seen(), skipped > 0 ? Long.MAX_VALUE : left));
        boolean mayWait = start.token().isPresent() && !start.isLatest();
        boolean mayBeBinary = pagesWithRecords > 0 && !start.isCaughtUp();
        Optional<Page> fetched =
                pages.splits().isRunning() ? pages.merge(request, left) : pages.fetch(request, mayWait, mayBeBinary);
        fetched.ifPresent(next -> begin(start, next));
        return fetched.isPresent();
    }

    /** The cursor moves into a page only when the program knows what was lost before it. */
    private void begin(Cursor start, Page fetched) {
        for (LostOffsets lost : fetched.fields().lost()) {
            int partition = lost.partitionId();
            long from = Math.max(lost.fromOffset(), start.unseenFrom(partition));
            long to = Math.min(lost.toOffset(), start.unseenTo(partition));
            lose(start, partition, from, to, "were deleted before the read reached them");
        }
        uncompared.addAndGet(UncomparedSum.of(fetched.fields()).count());
        Warnings.ifUncompared(start, UncomparedSum.of(fetched.fields()));
        if (fetched.fields().endOffsets().isPresent()) {
            heldBack = fetched.heldBack();
        }
        witness.see(fetched);
        PageCursors cursors = new PageCursors(start, fetched);
        page = Optional.of(new Current(start, fetched, cursors));
        moveTo(cursors, 0);
        // It begins when the program has gone on to a second page, so a small read costs no further request.
        int size = fetched.records().size();
        if (size > 0) {
            pagesWithRecords++;
        }
        boolean hasMore = fetched.nextToken().isPresent() && !fetched.isCaughtUp() && left > size;
        if (pagesWithRecords > 1 && size > 0 && hasMore && !pages.splits().takesOver(fetched, Long.MAX_VALUE)) {
            pages.fetchAhead(request(start.at(fetched.nextToken(), false), left - size));
        }
    }

    private ObjectNode request(Cursor start, long wanted) {
        ObjectNode request = start.query().deepCopy().put("follow", follows || (canResume && !start.isBackward()));
        start.token().ifPresent(token -> request.put("page_token", token));
        // Small pages would take long to pass what an earlier run has seen. Backwards they only double, because
        // each later step of a scroll would fetch a full page again.
        boolean hasLimit = (skipped == 0 || start.isBackward()) && wanted <= Integer.MAX_VALUE;
        return hasLimit ? request.put("limit", Math.max(wanted, skipped)) : request;
    }

    private void lose(Cursor start, int partition, long from, long to, String reason) {
        if (from < to) {
            witness.hasLost = true;
            query.report(new RecordsLostException(start.topic(), partition, from, to, reason));
        }
    }
}
